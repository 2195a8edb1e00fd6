import { existsSync } from 'node:fs';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { Run } from '../../../core/run/run.ts';
import { createSuiteDirectory } from '../../../core/testing/temporary-directory.ts';
import { saveFileCopies } from './node-data.ts';

const temporary = createSuiteDirectory();

it('replays remove the data of old runs, but not of the one that they repeat', async () => {
  vi.stubEnv('TMPDIR', temporary);
  onTestFinished(() => void vi.unstubAllEnvs());
  const getTime = (second: number): string => new Date(1000 * second).toISOString();
  const save = (second: number, facts = {}): Promise<string> =>
    saveFileCopies({ name: 'rw', startedAt: getTime(second), facts } as Run, new Map([['n1', []]]));
  const paths = [await save(1), await save(2)];
  for (const second of [3, 4, 5, 6])
    paths.push(await save(second, { originalStartedAt: getTime(2) }));
  expect(paths.map((path) => existsSync(path))).toEqual([false, true, false, true, true, true]);
});
