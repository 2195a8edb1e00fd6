import type { Plan } from '../../core/run/run.ts';
import { workloads } from '../../plan/registry/workloads.ts';
import { planCommand } from './plans.ts';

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

/** No bundled system has an `api`, a queue, ordered keys or the operation `leader`, and Maelstrom's workloads have their own tests. */
export const simulatedWorkloads: readonly string[] = Object.values(workloads)
  .filter(
    ({ name, dialect }) =>
      dialect !== 'maelstrom' &&
      !['api', 'queue', 'leader', 'kafka', 'kv-scan', 'kv-txn'].includes(name),
  )
  .map(({ name }) => name);

/** Plans a short simulated run of a workload on its correct or its broken system. */
export function planWorkload(workload: string, kind: 'correct' | 'broken', seed: number): Plan {
  const [correct, broken] = systems[workload] ?? defaultSystems;
  return planCommand(
    `${workload} ${small} ${kind === 'correct' ? correct : broken} --seed ${seed}`,
  );
}

/** Whether a workload tolerates lost writes, so that only a planted bug violates it. */
export function needsPlantedBug(workload: string): boolean {
  return systems[workload]?.[1].includes('--bug') ?? false;
}
