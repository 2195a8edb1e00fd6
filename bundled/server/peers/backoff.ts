import type { Rng } from '../../../core/math/rng.ts';

/**
 * Exponential backoff from `firstMs` to `capMs`. Each delay is randomized to 50–100% of its value,
 * so that the nodes of a cluster do not retry in lockstep.
 */
export interface Backoff {
  nextMs(): number;
  reset(): void;
}

/** Creates an exponential backoff with jitter, from `firstMs` up to `capMs`. */
export function createBackoff(rng: Rng, firstMs: number, capMs: number): Backoff {
  let failures = 0;
  return {
    nextMs() {
      const fullMs = Math.min(capMs, firstMs * 2 ** failures);
      if (fullMs < capMs) failures++;
      return fullMs * (0.5 + rng.float() / 2);
    },
    reset() {
      failures = 0;
    },
  };
}
