import type { GoroutineBehavior } from '../../../core/simulation/environment.ts';
import type { Rng } from '../../../core/math/rng.ts';
import type { Simulation } from '../virtual-time.ts';

/** The nth call of a kind stalls with a probability of this over n, which favors rare ones. */
const eagerCalls = 30;
/** A stall is followed by this many times its length without one, so that the program still works. */
const restFactor = 3;

/** Creates a function that draws how long a change or a read of a file takes. They stall in the seeds in which locks do. */
export function createStalls(
  time: Simulation,
  conditions: GoroutineBehavior | undefined,
  rng: Rng,
): (kind: string) => number {
  if (conditions === undefined || conditions.stallingLocks === 0) return () => 0;
  const counts = new Map<string, number>();
  let nextStallNs = 0;
  return (kind) => {
    const count = (counts.get(kind) ?? 0) + 1;
    counts.set(kind, count);
    if (time.nowNs() < nextStallNs || rng.float() * count >= eagerCalls) return 0;
    const stallMs = rng.float() * conditions.maxStallMs;
    nextStallNs = time.nowNs() + 1e6 * (1 + restFactor) * stallMs;
    return stallMs;
  };
}
