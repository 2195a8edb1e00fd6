import type { Rng } from '../../../../core/math/rng.ts';

/** The due times of an open loop's operations. They are independent of the responses. */
export interface Arrivals {
  /** The next due time, in nanoseconds on the round's clock. */
  readonly nextNs: number;
  /** Advances to the following due time. */
  advance(): void;
}

export interface ArrivalOptions {
  readonly kind: 'poisson' | 'constant';
  /** Operations per second, over all threads. */
  readonly rate: number;
  readonly thread: number;
  readonly threads: number;
  readonly fromNs: number;
  readonly rng: Rng;
}

/**
 * Creates one thread's schedule of request start times for an open-loop load. Independent Poisson
 * processes sum to a Poisson process; constant arrivals are staggered across threads.
 */
export function createArrivals({
  kind,
  rate,
  thread,
  threads,
  fromNs,
  rng,
}: ArrivalOptions): Arrivals {
  const meanNs = (1e9 / rate) * threads;
  let count = 0;
  let nextNs =
    fromNs + (kind === 'poisson' ? rng.exponential(meanNs) : (meanNs * thread) / threads);
  const firstNs = nextNs;
  return {
    get nextNs() {
      return nextNs;
    },
    advance() {
      count++;
      // Multiply rather than add, so that rounding errors do not accumulate.
      nextNs = kind === 'poisson' ? nextNs + rng.exponential(meanNs) : firstNs + count * meanNs;
    },
  };
}
