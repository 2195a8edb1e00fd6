import { appendFile, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { lastLines, logLimitBytes, readLogEnd } from './log-file.ts';

let directory: string;
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'dtest-log-test-'));
});
afterAll(() => rm(directory, { recursive: true, force: true }));

describe('the tail of a log', () => {
  it('is the whole of a short log', async () => {
    const path = join(directory, 'short');
    await appendFile(path, 'first\nlast');
    expect(await readLogEnd(path)).toBe('first\nlast');
    expect(await readLogEnd(path, 6)).toBe('last');
  });

  it('is at most 1 MiB of a long log, starting at a line boundary', async () => {
    const path = join(directory, 'long');
    await appendFile(path, '0123456789abcde\n'.repeat(200_000));
    const end = await readLogEnd(path);
    expect(end.length).toBeLessThanOrEqual(logLimitBytes);
    expect(end.length).toBeGreaterThan(logLimitBytes - 20);
    expect(end.startsWith('0123')).toBe(true);
  });

  it('is empty if there is no log', async () => {
    expect(await readLogEnd(join(directory, 'none'))).toBe('');
  });

  it('gives its last lines', () => {
    expect(lastLines('a\nb\nc\n', 2)).toBe('b\nc');
  });
});
