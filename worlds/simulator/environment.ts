import type { SimulatedEnvironment, RangeMs } from '../../core/simulation/environment.ts';
import { type Rng, rngOf } from '../../core/math/rng.ts';
import type { Cluster } from '../../core/cluster/cluster.ts';

/** The default environment: a fast, reliable network and disk. */
export const defaultEnvironment: SimulatedEnvironment = {
  network: {
    delayMs: [0.2, 1],
    loss: 0,
    duplication: 0,
    reordering: 0,
    slowMs: [20, 250],
    holds: false,
  },
  disk: { syncMs: [0.1, 1], segmentBytes: 1 << 20 },
  clocks: { drift: 0 },
};

/**
 * Chooses the simulated network, disk and clock behavior for a seed, such as delays, message loss
 * and drift. Each kind of fault is disabled in about half of the seeds (swarm testing, Groce et al.
 * 2012), because a fault that is always active can hide the bugs that others expose.
 */
export function randomEnvironment(seed: number): SimulatedEnvironment {
  const rng = rngOf(seed, 'conditions');
  const sometimes = (max: number): number => (rng.float() < 0.5 ? 0 : rng.float() * max);
  return {
    network: {
      delayMs: [0.2, rng.pick([1, 5, 20])],
      loss: sometimes(0.1),
      duplication: sometimes(0.1),
      reordering: sometimes(0.2),
      slowMs: [20, 250],
      holds: rng.float() < 0.3,
    },
    disk: {
      syncMs: [0.1, rng.pick([0.2, 2, 20])],
      segmentBytes: rng.pick([1 << 12, 1 << 16, 1 << 20]),
    },
    clocks: { drift: sometimes(0.01) },
  };
}

/** Chooses how the goroutines of a Go program are scheduled. Some seeds keep Go's usual order. */
export function randomGoroutines(
  seed: number,
  electionMs: number,
): Pick<SimulatedEnvironment, 'goroutines'> {
  const rng = rngOf(seed, 'goroutines');
  if (rng.float() < 0.25) return {};
  const stallingLocks = rng.pick([0, 0.1, 0.4]);
  return { goroutines: { stallingLocks, maxStallMs: drawMaxStallMs(rng, electionMs) } };
}

export function drawMaxStallMs(rng: Rng, electionMs: number): number {
  return electionMs / rng.pick([100, 20]);
}

/** Lets the clients of a program send in bursts, in a third of the seeds. */
export function randomBursts(
  seed: number,
  electionMs: number,
): Pick<SimulatedEnvironment, 'burstPeriodMs'> {
  const rng = rngOf(seed, 'bursts');
  return rng.float() < 1 / 3 ? { burstPeriodMs: electionMs * rng.pick([0.25, 1]) } : {};
}

/** Samples a duration, such as a message delay or sync time, uniformly from a range. */
export function sampleMs(rangeMs: RangeMs, rng: Rng): number {
  return rangeMs[0] + rng.float() * (rangeMs[1] - rangeMs[0]);
}

/**
 * Returns the conditions without message loss and reordering, which could stop a majority from
 * making progress.
 */
export function steadyEnvironment({
  network,
  disk,
  clocks,
  detectsRaces,
}: SimulatedEnvironment): SimulatedEnvironment {
  const steady = { network: { ...network, loss: 0, reordering: 0 }, disk, clocks };
  return { ...steady, ...(detectsRaces && { detectsRaces }) };
}

/** Returns the conditions as facts of a run. */
export function describeEnvironment(conditions: SimulatedEnvironment): Cluster['facts'] {
  return { conditions: JSON.parse(JSON.stringify(conditions)) as Cluster['facts'] };
}
