import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { inProcess } from '../../cli/testing/in-process.ts';
import { rngOf } from '../../core/rng.ts';
import type { Run } from '../../core/run.ts';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import type { Validity } from '../../core/verdict.ts';
import { startStagingCluster } from '../../worlds/existing/testing/staging-cluster.ts';
import { createSimulatedWorld } from '../../worlds/simulator/world.ts';
import { workloads } from '../../workloads/index.ts';
import { run } from '../../index.ts';
import { parseArguments } from '../options/arguments.ts';
import { getBundledParts } from '../registry/parts.ts';
import { expectVerdictsToAgree } from '../testing/verdict-agreement.ts';
import { runOptions } from './options.ts';
import { createPlan } from './plan.ts';
import { recordRun } from './saved-run.ts';

const store = createSuiteDirectory();

const small = '--world sim --nodes 3 --rate 60 --time 4s --nemesis-interval 1s --invariants off';
const losesWrites =
  '--system primary-backup --set replication=async --nemesis partition:isolate-leader';
const readsStale = '--system raft --reads local --nemesis partition';

/** A correct system for a workload, and one that violates it on some seeds. */
type Systems = readonly [correct: string, broken: string];

const defaultSystems: Systems = ['--system raft', losesWrites];
const systems: Readonly<Record<string, Systems>> = {
  register: ['--system raft', readsStale],
  kv: ['--system paxos', readsStale],
  rw: [
    '--system raft --reads local --stale-reads allow',
    `${losesWrites} --stale-reads allow --ops-per-key 10`,
  ],
  'kv-cas': ['--system raft', readsStale],
  append: ['--system chain', losesWrites],
  set: ['--system raft --reads local --stale-reads allow', losesWrites],
  bank: ['--system raft --keys 3', '--system raft --bug client-txn-in-steps'],
  placement: [
    '--system ring --nodes 5',
    '--system ring --nodes 5 --bug ring-modulo --nemesis membership',
  ],
  dht: ['--system chord --nodes 8', '--system chord --nodes 8 --bug chord-no-handover'],
  'txn-list-append': ['--system raft --consistency serializable', losesWrites],
  'write-skew': ['--system raft --consistency snapshot-isolation', losesWrites],
};

const maxSeeds = 40;

/** Saves the first of a seeded sequence of simulated runs that has the wanted verdict. */
async function saveRun(workload: string, words: string, wanted: Validity): Promise<Run> {
  const options = parseArguments(runOptions, `${small} ${words}`.split(' '));
  const parts = getBundledParts(workload, options.system);
  const rng = rngOf(2024, workload);
  for (let attempt = 0; attempt < maxSeeds; attempt++) {
    const seed = rng.int(0, 2 ** 30);
    const plan = createPlan(parts, 'sim', { ...options, seed });
    const saved = await recordRun(
      { plan, parts, world: createSimulatedWorld(), store, keep: false },
      {},
    );
    if (saved.run.results.valid === wanted) return saved.run;
  }
  throw new Error(`expected a seed for which ${workload} ${words} is ${wanted}, found none`);
}

// No bundled system has a queue or the operation `leader`; maelstrom.long.test.ts has Maelstrom's workloads.
const simulated = Object.values(workloads).filter(
  ({ name, dialect }) => dialect !== 'maelstrom' && !['queue', 'leader', 'kafka'].includes(name),
);

it.for(simulated.map(({ name }) => name))('run, check and report agree on %s', async (workload) => {
  const [correct, broken] = systems[workload] ?? defaultSystems;
  const valid = await expectVerdictsToAgree(await saveRun(workload, correct, 'valid'));
  const invalid = await expectVerdictsToAgree(await saveRun(workload, broken, 'invalid'));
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
  at: ${JSON.stringify(staging.addresses)},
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

it('check says so if the run was worse than its history', async () => {
  const { path, reason } = await run({
    world: 'sim',
    time: '1s',
    nemesisInterval: '1h',
    seed: 1,
    store,
  });
  const { exitCode, stdout } = await inProcess(store, ['check', path, '--quiet']);
  expect(exitCode).toBe(0);
  expect(stdout).toMatch(/^VALID /);
  expect(stdout).toContain(`but the run itself was UNKNOWN: ${reason}`);
});
