// A correct and a broken system for each workload.
import type { History } from '../../core/history/history.ts';
import type { Plan, Results } from '../../core/run/run.ts';
import { workloads } from '../../plan/registry/workloads.ts';
import { runScript } from '../../runner/testing/scripted-cluster.ts';
import { defineTickets } from '../../whole-api/testing/tickets.system.ts';
import { createRunRequest } from '../run/run.ts';
import { simulate } from '../shared/evaluate/simulate.ts';
import { planCommand } from './plans.ts';
import { scriptedServices } from './scripted-services.ts';

const small = '--world sim --nodes 3 --rate 60 --time 4s --nemesis-interval 1s --invariants off';
const losesWrites =
  '--system primary-backup --set replication=async --nemesis partition:isolate-leader';
const readsStale = '--system raft --reads local --nemesis partition';

const scriptedLoad = { nemesis: 'none', time: '4s', rate: 60, settle: '2s' };

export type SystemKind = 'correct' | 'broken';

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

export interface JudgedRun {
  readonly plan: Plan;
  readonly results: Results;
  readonly history: History;
}

type Runner = (workload: string, kind: SystemKind, seed: number) => Promise<JudgedRun>;

/** How the workloads run whose operations no bundled system has. */
const otherRunners: Readonly<Record<string, Runner>> = {
  ...Object.fromEntries(Object.keys(scriptedServices).map((name) => [name, runScripted])),
  api: runTickets,
};

/** The workloads that run on a bundled system. That is the default, so a new workload is never left out. */
export const simulatedWorkloads: readonly string[] = Object.keys(workloads).filter(
  (name) => !Object.hasOwn(otherRunners, name),
);

/** Runs any workload of the registry for a short time, on its correct or its broken system. */
export function runWorkload(workload: string, kind: SystemKind, seed: number): Promise<JudgedRun> {
  return (otherRunners[workload] ?? runBundled)(workload, kind, seed);
}

async function runBundled(workload: string, kind: SystemKind, seed: number): Promise<JudgedRun> {
  const plan = planWorkload(workload, kind, seed);
  const { results, execution } = await simulate(plan);
  return { plan, results, history: execution.history };
}

async function runScripted(workload: string, kind: SystemKind, seed: number): Promise<JudgedRun> {
  const script = scriptedServices[workload]!(kind === 'broken');
  // A script has no wire protocol, so the dialect of the workload does not concern it.
  const anyDialect = { ...workloads[workload]!, dialect: 'any' } as const;
  const { plan, execution, ...results } = await runScript(
    { ...script, workload: anyDialect },
    { ...scriptedLoad, workload, seed },
  );
  return { plan, results, history: execution.history };
}

/** Simulates the workload `api` on a Python program. The broken one forgets a field when it restarts. */
async function runTickets(workload: string, kind: SystemKind, seed: number): Promise<JudgedRun> {
  const { plan, parts } = await createRunRequest({
    workload,
    system: defineTickets([kind === 'correct' ? 'none' : 'flag']),
    world: 'sim',
    nemesis: 'kill:all',
    time: '16s',
    date: '2027-01-15',
    seed,
  });
  const { results, execution } = await simulate(plan, { parts });
  return { plan, results, history: execution.history };
}

/** Plans a short simulated run of a workload on its correct or its broken system. */
export function planWorkload(workload: string, kind: SystemKind, seed: number): Plan {
  const [correct, broken] = systems[workload] ?? defaultSystems;
  return planCommand(
    `${workload} ${small} ${kind === 'correct' ? correct : broken} --seed ${seed}`,
  );
}

/** Whether a workload tolerates lost writes, so that only a planted bug violates it. */
export function needsPlantedBug(workload: string): boolean {
  return systems[workload]?.[1].includes('--bug') ?? false;
}
