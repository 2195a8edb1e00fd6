// Which seeds sweep the kinds of storage calls. It depends only on the seed and the faults, so that the
// runs of a campaign complement each other without knowing of each other, in whichever shard they are.
import type { Plan } from '../core/run/run.ts';
import type { SimulatedEnvironment } from '../core/simulation/environment.ts';

/** It has no factor in common with the periods of plan-age.ts, so sweeps meet clusters of every age. */
const seedsPerSweep = 7;
/**
 * The default 100 seeds then have two rounds. With fewer shares, a run would end before it has been
 * through its kinds. With more, a kind that does not occur in its one run would get no second chance.
 */
const shares = 7;

export function isSweepSeed(seed: number): boolean {
  return seed % seedsPerSweep === 0;
}

export function planSweep({
  seed,
  faults,
}: Pick<Plan, 'seed' | 'faults'>): Pick<SimulatedEnvironment, 'sweep'> {
  const cutsPower = faults.some(({ kind, variant }) => kind === 'ambush' && variant === 'power');
  if (!isSweepSeed(seed) || !cutsPower) return {};
  const earlier = Math.max(0, seed / seedsPerSweep - 1);
  return { sweep: { round: Math.floor(earlier / shares), share: earlier % shares, shares } };
}
