import { rngOf } from '../core/math/rng.ts';
import { integerSetting } from '../core/options/setting-kinds.ts';
import type { ConnectOptions } from '../core/system/system.ts';

/** A client-side setting, which is not passed to the nodes. */
export const clientStallSetting = integerSetting('clientStallMs', {
  summary:
    'Maximum milliseconds that a client stalls between two requests of a lock operation or a retried write.',
  default: 0,
  least: 0,
});

/** The fraction of opportunities at which a client stalls. The others overtake it meanwhile. */
const stallFraction = 0.2;

/** Creates the function that returns how long a client stalls before its next request, often 0. */
export function createStallTimer({ settings, clock, name = '' }: ConnectOptions): () => number {
  const maxMs = Number(settings[clientStallSetting.name] ?? 0);
  if (maxMs === 0) return () => 0;
  const rng = rngOf(clock.nowNs(), `stalls of ${name}`);
  return () => (rng.float() < stallFraction ? rng.int(1, maxMs) : 0);
}
