import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { playScenario } from '../testing/scenario.ts';
import { raftText } from './testing/transcript-text.ts';

const directory = join(import.meta.dirname, 'scenarios');

describe('a scenario matches its transcript (DTEST_UPDATE=1 rewrites it)', () => {
  it.each(readdirSync(directory))('%s', (name) => {
    const path = join(directory, name);
    const written = readFileSync(path, 'utf8');
    const played = playScenario(written, raftText);
    if (process.env.DTEST_UPDATE === '1') writeFileSync(path, played);
    else expect(played).toBe(written);
  });
});
