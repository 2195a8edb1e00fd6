import { plural } from '../../reports/format.ts';
import { UsageError } from '../../core/failure.ts';
import { getNodeKind } from '../../core/cluster/world-traits.ts';
import type { ProgressOptions } from '../../plan/options/progress-options.ts';
import { findTermination } from '../../core/concurrent/termination.ts';
import { type SeedCoverage, selectParents } from './breeding.ts';
import { parseCombinationFlags } from './campaign-plan.ts';
import { type Planner, createPlanner } from './combinations.ts';
import { type RunPool, createSimulatorPool } from './pool.ts';

export interface ExplorationOptions extends Pick<ProgressOptions, 'signal' | 'onNote'> {
  readonly seeds: readonly number[];
  readonly workers: number;
}

const generationSize = 25;

/**
 * Runs the initial seeds of a coverage-guided search, and records in each combination of options
 * the seeds from which later ones are derived. The plan then contains everything that the search
 * learned, so shards, queue workers and resumed campaigns derive the same run from a seed without
 * sharing results.
 */
export async function exploreSeeds(
  planners: readonly Planner[],
  options: ExplorationOptions,
): Promise<readonly Planner[]> {
  if (!planners.some(canBreed)) {
    throw new UsageError(
      'expected --breed with --world sim, a swarm, and a system with coverage points, such as raft; got no such combination, so leave it out',
    );
  }
  await using pool = createSimulatorPool(options.workers, options.signal);
  const bred: Planner[] = [];
  for (const each of planners)
    bred.push(canBreed(each) ? await exploreCombination(each, pool, options) : each);
  return bred;
}

function canBreed(planner: Planner): boolean {
  const { simulation: { coveragePoints = [] } = {} } = planner.parts.system;
  const hasSwarm = parseCombinationFlags(planner.combination).get('swarm') !== 'off';
  return getNodeKind(planner.planFor(0)) === 'protocol' && hasSwarm && coveragePoints.length > 0;
}

async function exploreCombination(
  first: Planner,
  pool: RunPool,
  { seeds, signal, onNote }: ExplorationOptions,
): Promise<Planner> {
  const left = seeds.toSorted((one, other) => one - other);
  const earlier: SeedCoverage[] = [];
  let planner = first;
  while (left.length > 0) {
    const jobs = left.splice(0, generationSize).map((seed) => ({ plan: planner.planFor(seed) }));
    const generation: SeedCoverage[] = [];
    await pool.simulateAll(jobs, {
      ...(signal && { signal }),
      onResult: ({ plan: { seed } }, { reached = [] }) => void generation.push({ seed, reached }),
    });
    if (signal?.aborted === true)
      throw (
        findTermination(signal) ??
        new UsageError('ended by the user before the campaign began; nothing is saved')
      );
    const { combination, parts } = planner;
    const parents = [...(combination.parents ?? []), ...selectParents(generation, earlier)];
    earlier.push(...generation);
    planner = await createPlanner({ ...combination, parents });
    onNote?.(
      `breeding ${combination.workload} on ${parts.system.name} · ${earlier.length} of ${plural(seeds.length, 'seed')} · ${plural(parents.length, 'parent')}`,
    );
  }
  return planner;
}
