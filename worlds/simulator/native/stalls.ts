import type { GoroutineBehavior } from '../../../core/simulation/environment.ts';
import type { Rng } from '../../../core/math/rng.ts';
import type { Simulation } from '../virtual-time.ts';

/** Decides about a thread's visit of a lock or a system call, and how many further visits need no decision. */
export type Stalls = (site: number) => Readonly<Record<'stallNs' | 'visitsToSkip', number>>;

export interface StallOptions extends GoroutineBehavior {
  /** Chooses the sites, alike for all nodes. */
  readonly sites: Rng;
}

/** The nth visit of a site stalls with a probability of about this over n, which favors rare code. */
const eagerVisits = 30;
/** A stall is followed by this many times its length without one, so that the program still works. */
const restFactor = 3;
export const noStall = { stallNs: 0, visitsToSkip: Number.MAX_SAFE_INTEGER };

/** A yield is not enough, because computation takes no virtual time, and so two requests are rarely in progress together. */
export function createThreadStalls(
  time: Simulation,
  rng: Rng,
  options: StallOptions | undefined,
): Stalls {
  const visits = new Map<number, number>();
  let nextStallNs = 0;
  return (site) => {
    if (options === undefined) return noStall;
    if (!visits.has(site) && options.sites.split(String(site)).float() >= options.stallingLocks)
      return noStall;
    const count = (visits.get(site) ?? 0) + 1;
    const visitsToSkip = Math.floor(rng.exponential(count / eagerVisits));
    visits.set(site, count + visitsToSkip);
    // If every such visit stalled, the first lock of a request would hide the others.
    if (time.nowNs() < nextStallNs || rng.float() < 0.5) return { stallNs: 0, visitsToSkip };
    const stallNs = Math.ceil(1e6 * options.maxStallMs * rng.float());
    nextStallNs = time.nowNs() + (1 + restFactor) * stallNs;
    return { stallNs, visitsToSkip };
  };
}
