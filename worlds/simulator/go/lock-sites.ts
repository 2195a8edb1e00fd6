import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { GoroutineBehavior } from '../../../core/simulation/environment.ts';
import type { Rng } from '../../../core/math/rng.ts';

/**
 * Returns the longest time in microseconds for which a goroutine stalls before a call of `Lock`. It
 * is 0 if the goroutine only yields there, and -1 if it never does.
 */
export type LockSites = (file: string, caller: string, line: number) => number;

/**
 * Chooses the calls at which goroutines stall, alike for all nodes. A yield is not enough, because
 * computation takes no virtual time, and so two requests are rarely in progress together.
 */
export function chooseLockSites(
  conditions: GoroutineBehavior | undefined,
  goRoot: string,
  rng: Rng,
): LockSites {
  const { stallingLocks = 0, maxStallMs = 0 } = conditions ?? {};
  const linesByCaller = new Map<string, readonly number[]>();
  return (file, caller, line) => {
    // Most locks are taken in the standard library, which is not under test.
    if (existsSync(join(goRoot, 'src', file))) return -1;
    // A function's calls are numbered as they are first reached, so a new line leaves a seed's run alone.
    const lines = [...new Set(linesByCaller.get(caller)).add(line)];
    linesByCaller.set(caller, lines);
    return rng.split(`${caller} ${lines.indexOf(line)}`).float() < stallingLocks
      ? Math.ceil(1000 * maxStallMs)
      : 0;
  };
}
