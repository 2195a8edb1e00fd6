import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { inProcess } from '../cli/testing/in-process.ts';
import { fence, joinPage } from '../scripts/docs/markdown.ts';
import { expectGenerated } from '../scripts/docs/testing/expect-generated.ts';
import { checkers, sectionOf } from './index.ts';
import { violations } from './testing/violations.ts';

const directory = mkdtempSync(join(tmpdir(), 'dtest-pages-'));
afterAll(() => rmSync(directory, { recursive: true }));

const sessions = new Map<string, { readonly command: string; readonly output: string }>();

beforeAll(async () => {
  for (const [checker, { lines, flags = [] }] of Object.entries(violations)) {
    writeFileSync(join(directory, 'history.jsonl'), `${lines.join('\n')}\n`);
    const words = ['check', 'history.jsonl', '--checker', checker, ...flags];
    const { stdout, stderr } = await inProcess(directory, words);
    // The advice is the same for every example. The other two lines repeat the headline and the command.
    const output = (stdout + stderr)
      .replaceAll(/^ +(next: .*|note: levels that hold.*|checker .* ms)\n/gm, '')
      .trimEnd();
    sessions.set(checker, { command: `$ dtest ${words.join(' ')}`, output });
  }
});

it('every checker has an example', () => {
  expect(new Set(Object.keys(violations))).toEqual(new Set(Object.values(checkers).map(sectionOf)));
});

it.each(Object.keys(violations))('the example of %s fails, in at most 30 words', (checker) => {
  // Counts, and the levels that still hold, follow the sentence.
  const headline = /^(?:INVALID|UNKNOWN) \S+: (.*?)(?: \([^()]+: \d+\).*)?$/mu;
  const [, sentence = ''] = headline.exec(sessions.get(checker)?.output ?? '') ?? [];
  expect(sentence).not.toBe('');
  expect(sentence.split(' ').length).toBeLessThanOrEqual(30);
});

it('docs/reference/violations.md shows the current output (npm run docs rewrites it)', () => {
  const page = joinPage('Example violations', 'checkers/testing/violations.ts', [
    'This page has a short history for each [checker](checkers.md), and the evidence that `dtest check` prints for it. `✗` marks the operations at which the violation shows. The histories of `log-patterns` and `stats` are `UNKNOWN`, because a history alone cannot violate those checkers.',
    ...[...sessions].flatMap(([checker, { command, output }]) => [
      `## ${checker}`,
      fence('jsonl', violations[checker]?.lines ?? []),
      fence('console', [command, output]),
    ]),
  ]);
  return expectGenerated('docs/reference/violations.md', page);
});
