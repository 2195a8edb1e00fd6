// @module-tag gate
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { smallPlan } from '../../campaign/testing/small-plan.ts';
import type { Plan } from '../../../core/run/run.ts';
import { createSuiteDirectory } from '../../../core/testing/temporary-directory.ts';
import { createRunRequest } from '../../run/run.ts';
import { planSeeds } from './pool.ts';
import { createSimulatingPool } from './simulating-pool.ts';

const directory = createSuiteDirectory();

it('a search has the same results with any number of workers, whatever they began early', async () => {
  const planFor = (seed: number): Plan => smallPlan(seed, '--reads', 'local');
  const search = async (workers: number) => {
    await using pool = createSimulatingPool({ workers });
    const results = [];
    for (const seed of [1, 2, 7, 8])
      results.push(await pool.attempt(planFor(seed), planSeeds(planFor, seed + 1)));
    return results;
  };
  const alone = await search(1);
  expect(new Set(alone.map((result) => result?.reason)).size).toBe(4);
  expect(await search(3)).toEqual(alone);
});

it('a seed that loops is aborted, and the next one runs', async () => {
  const root = join(import.meta.dirname, '../../..');
  const source = readFileSync(join(root, 'examples/protocol/register.protocol.ts'), 'utf8');
  const system = join(directory, 'looping.protocol.mts');
  const loop = "import { isMainThread } from 'node:worker_threads';\nwhile (!isMainThread);\n";
  writeFileSync(system, loop + source.replace("'dtest'", JSON.stringify(join(root, 'index.ts'))));
  const { plan } = await createRunRequest({ system, world: 'sim', time: '100ms' });
  await using pool = createSimulatingPool({ workers: 1, budgetMs: 6000 });
  expect(await pool.attempt(plan)).toMatchObject({
    isAborted: true,
    reason: expect.stringContaining('did not end within 6 s') as string,
  });
  expect(await pool.attempt(smallPlan(1))).toMatchObject({ valid: 'valid' });
});
