import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { GoroutineConditions } from '../../../core/conditions.ts';
import type { Rng } from '../../../core/rng.ts';

/**
 * Returns the longest time in microseconds for which a goroutine stalls before a call of `Lock`. It
 * is 0 if the goroutine only yields there, and -1 if it never does. `place` is the call's function and its
 * line in that, so that an edit elsewhere leaves a seed's run alone.
 */
export type LockSites = (file: string, place: string) => number;

/**
 * Chooses the calls at which goroutines stall, alike for all nodes. A yield is not enough, because
 * computation takes no virtual time, and so two requests are rarely in progress together.
 */
export function chooseLockSites(
  conditions: GoroutineConditions | undefined,
  goRoot: string,
  rng: Rng,
): LockSites {
  const { stallingLocks = 0, maxStallMs = 0 } = conditions ?? {};
  return (file, place) => {
    // Most locks are taken in the standard library, which is not under test.
    if (existsSync(join(goRoot, 'src', file))) return -1;
    return rng.split(place).float() < stallingLocks ? Math.ceil(1000 * maxStallMs) : 0;
  };
}
