// How old the cluster of a simulated program is when the workload begins. It depends only on the seed and
// the faults, so that the command that reproduces a run needs no flag for it.
import { rngOf } from '../core/math/rng.ts';
import type { Plan } from '../core/run/run.ts';
import type { SimulatedEnvironment } from '../core/simulation/environment.ts';
import { type Topology, listRoles } from '../core/system/roles.ts';

/**
 * Linux saves every file within 30 s, so a file that a first start does not sync is a minor bug. If no
 * seed had saved it, that bug would end most runs with a power loss before they found another. So only
 * one in this many seeds leaves those files unsaved.
 */
const seedsPerYoungCluster = 3;
/** One in this many seeds with crashes has one in the first start too. */
const seedsPerCrash = 4;
/** Consecutive such seeds go through this many kinds of calls, which takes about the default 100 seeds. */
const maxKindsOfCalls = 24;

type Age = Pick<SimulatedEnvironment, 'isStartSaved' | 'firstStartCrash'>;

/** The first start crashes only in a way in which the seed's faults may crash that node later. */
export function planAge(plan: Pick<Plan, 'seed' | 'faults'> & Topology): Age {
  const { seed } = plan;
  const saved = seed % seedsPerYoungCluster === 1 ? {} : ({ isStartSaved: true } as const);
  const ownRole = listRoles(plan).find(({ nodes }) => nodes.includes('n1'));
  const faults = plan.faults.filter(
    ({ isScheduled, role = ownRole?.name, nodes = ['n1'] }) =>
      isScheduled !== true && role === ownRole?.name && nodes.includes('n1'),
  );
  const ways = (['kill', 'power'] as const).filter((way) =>
    faults.some(({ kind, variant }) => (kind === 'ambush' ? variant : kind) === way),
  );
  const isSpared = ownRole?.hasFaults === false;
  if (seed % seedsPerCrash !== 0 || ways.length === 0 || isSpared) return saved;
  const kindOfCall = (seed / seedsPerCrash) % maxKindsOfCalls || maxKindsOfCalls;
  const losesPower = rngOf(seed, 'age').pick(ways) === 'power';
  return { ...saved, firstStartCrash: { kindOfCall, losesPower } };
}
