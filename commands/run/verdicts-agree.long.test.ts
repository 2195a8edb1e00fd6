import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { inProcess } from '../../cli/testing/in-process.ts';
import { rngOf } from '../../core/math/rng.ts';
import type { Run } from '../../core/run/run.ts';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import type { Validity } from '../../core/verdict/verdict.ts';
import { startStagingCluster } from '../../worlds/existing/testing/staging-cluster.ts';
import { createSimulatedWorld } from '../../worlds/simulator/world.ts';
import { run } from '../../index.ts';
import { getBundledParts } from '../../plan/registry/parts.ts';
import { expectVerdictsToAgree } from '../testing/verdict-agreement.ts';
import { planWorkload, simulatedWorkloads } from '../testing/workload-systems.ts';
import { recordRun } from '../shared/runs/saved-run.ts';
import { skipReportsInFile } from '../../reports/testing/skip-reports.ts';

skipReportsInFile();

const store = createSuiteDirectory();

const maxSeeds = 40;

/** Saves the first of a seeded sequence of simulated runs that has the wanted verdict. */
async function saveRun(workload: string, wanted: Validity): Promise<Run> {
  const rng = rngOf(2024, workload);
  for (let attempt = 0; attempt < maxSeeds; attempt++) {
    const seed = rng.int(0, 2 ** 30);
    const plan = planWorkload(workload, wanted === 'valid' ? 'correct' : 'broken', seed);
    const parts = getBundledParts(workload, plan.system);
    const saved = await recordRun(
      { plan, parts, world: createSimulatedWorld(), store, keep: false },
      {},
    );
    if (saved.run.results.valid === wanted) return saved.run;
  }
  throw new Error(`expected a seed for which ${workload} is ${wanted}, found none`);
}

it.for(simulatedWorkloads)('run, check and report agree on %s', async (workload) => {
  const valid = await expectVerdictsToAgree(await saveRun(workload, 'valid'));
  const invalid = await expectVerdictsToAgree(await saveRun(workload, 'invalid'));
  expect([valid.valid, invalid.valid]).toEqual(['valid', 'invalid']);
});

it.for([
  [undefined, 'valid'],
  ['exactly-once', 'invalid'],
] as const)(
  'they agree on a queue that delivers twice, with delivery %s',
  async ([delivery, expected]) => {
    await using staging = await startStagingCluster();
    const system = join(store, `queue-${expected}.system.mts`);
    writeFileSync(
      system,
      `const queues = new Map();
export default {
  name: 'duplicating-queue',
  addresses: ${JSON.stringify(staging.addresses)},
  client: {
    enqueue: ({ key, value }) => void queues.set(key, [...(queues.get(key) ?? []), value, value]),
    dequeue: ({ key }) => queues.get(key)?.shift() ?? null,
  },
};`,
    );
    const finished = await run({
      system,
      workload: 'queue',
      nemesis: 'none',
      ops: 60,
      delivery,
      store,
    });
    expect((await expectVerdictsToAgree(finished.run)).valid).toBe(expected);
  },
);

it('check returns the verdict of a run that was worse than its history', async () => {
  const { path, reason } = await run({
    world: 'sim',
    time: '1s',
    nemesisInterval: '1h',
    seed: 1,
    store,
  });
  const { exitCode, stdout } = await inProcess(store, ['check', path, '--quiet']);
  expect(exitCode).toBe(2);
  expect(stdout).toContain(`the run was UNKNOWN: ${reason}; its history alone is valid`);
  expect((await inProcess(store, ['check', path, '--stale-reads', 'allow'])).exitCode).toBe(2);
});

it('a weaker guarantee replaces the verdict that a run gave its history', async () => {
  const { path, valid } = await run({
    world: 'sim',
    time: '2s',
    reads: 'local',
    nemesis: 'none',
    invariants: 'off',
    seed: 1,
    store,
  });
  expect(valid).toBe('invalid');
  expect((await inProcess(store, ['check', path, '--stale-reads', 'allow'])).exitCode).toBe(0);
});
