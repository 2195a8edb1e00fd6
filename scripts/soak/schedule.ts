import type { RunFlags } from '../../plan/options.ts';
import { isAvailableIn } from '../../core/faults/mechanisms.ts';
import type { WorldName } from '../../core/cluster/cluster.ts';
import { rngOf } from '../../core/math/rng.ts';
import type { Plan } from '../../core/run/run.ts';
import { nemeses } from '../../nemesis/index.ts';

export interface Trial {
  readonly world: WorldName;
  readonly seed: number;
  /** Whether dtest receives SIGKILL during the run. */
  readonly isKilled: boolean;
}

/**
 * Silent data loss breaks any consensus protocol, so these faults are used only in runs that are
 * not checked.
 */
const dataLossFaults = /^wipe:|^corrupt:truncate$/;

const faultsPerRun = 3;

/**
 * Returns the plan with only its first `faultsPerRun` faults, each lengthened by one second so that
 * it overlaps with the next.
 */
export function shortenPlan(plan: Plan): Plan {
  const faults = plan.faults.slice(0, faultsPerRun);
  return {
    ...plan,
    faults: faults.map((fault) => ({ ...fault, durationMs: 1000 + fault.durationMs })),
  };
}

/**
 * Chooses the options of a soak run from its seed, including a few random faults with one variant
 * each. Only five nodes can tolerate two faults that disable nodes.
 */
export function chooseOptions({
  world,
  seed,
  isKilled,
}: Trial): RunFlags & { readonly system: string } {
  const rng = rngOf(seed, `soak/${world}`);
  // The bundled systems call no database or service.
  const applicable = Object.values(nemeses).filter(({ requires }) => !requires.intercepts);
  const kinds = applicable.map((nemesis) =>
    nemesis.variants
      .filter((variant) => isAvailableIn(world, nemesis, variant))
      .map((variant) => `${nemesis.name}:${variant}`)
      .filter((faultName) => isKilled || !dataLossFaults.test(faultName)),
  );
  const chosen = rng
    .shuffle(kinds.filter((faultNames) => faultNames.length > 0))
    .slice(0, faultsPerRun);
  const nemesis = chosen.map((faultNames) => rng.pick(faultNames)).join(',');
  return {
    system: rng.pick(['raft', 'paxos']),
    world,
    seed,
    nemesis,
    time: '3m',
    nemesisInterval: '800ms',
    nodes: seed % 13 === 0 ? 5 : 3,
    concurrency: 3,
    keys: 1,
    rate: 10,
    set: ['heartbeatMs=150', 'electionMs=600'],
    ...(nemesis.includes('upgrade') ? { upgradeTo: ['snapshotEntries=20'] } : {}),
  };
}
