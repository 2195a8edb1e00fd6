import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { outputReplay } from '../../cli/replay/output.ts';
import { findSeed } from '../../core/testing/find-seed.ts';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { replay, run } from '../../index.ts';

const store = createSuiteDirectory();

it('a failure whose seed now gives another run is unknown, even within one version', async () => {
  const options = {
    world: 'sim',
    nodes: 3,
    rate: 100,
    time: '2s',
    nemesis: 'none',
    reads: 'local',
    store,
  } as const;
  const { path } = await findSeed(
    (seed) => run({ ...options, seed }),
    ({ valid }) => valid === 'invalid',
  );
  // Stands for a change of the protocol.
  const file = join(path, 'test.json');
  writeFileSync(file, readFileSync(file, 'utf8').replace('"reads": "local"', '"reads": "index"'));

  const { text, json, exitCode } = outputReplay(await replay({ run: path, store }), {
    verbose: false,
  });
  expect(exitCode).toBe(2);
  expect(json).toMatchObject({ valid: 'unknown', failures: 0, runs: [{ valid: 'valid' }] });
  expect(text).toMatch(/^. UNKNOWN .*does not show a fix.*a different history from line \d+/su);
});
