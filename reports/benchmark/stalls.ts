import type { BenchRound } from '../../core/run/bench.ts';

/** A shorter pause may be a garbage collection or a slow sync, which the latencies show. */
const minStallMs = 500;
/** At a low rate, a gap is chance unless this many operations would usually have succeeded in it. */
const minMissedOperations = 20;
/** Over a long distance, clients can move in step, with a gap of about their latency. */
const minLatencies = 5;

/**
 * Returns the longest time without a success between a round's warm-up and its fault, or null if
 * that was no stall. The rest of the round gives the usual rate and latency.
 */
export function findStallMs({ windows, windowMs, warmUpMs, faults }: BenchRound): number | null {
  const untilMs = faults[0]?.beginMs ?? Infinity;
  const calm = windows.filter(({ atMs }) => atMs + windowMs <= untilMs);
  const served = calm.filter(({ ok }) => ok > 0);
  let gap = 0;
  let longest = 0;
  for (const { atMs, ok } of calm) {
    gap = ok > 0 || atMs < warmUpMs ? 0 : gap + 1;
    longest = Math.max(longest, gap);
  }
  const successes = served.reduce((sum, { ok }) => sum + ok, 0);
  const missed = (longest * successes) / Math.max(1, calm.length - longest);
  const latencies = served.map(({ p50Ms }) => p50Ms).sort((one, other) => one - other);
  const usualMs = latencies[latencies.length >> 1] ?? 0;
  const gapMs = longest * windowMs;
  const isLong = gapMs >= Math.max(minStallMs, minLatencies * usualMs);
  return isLong && missed >= minMissedOperations ? gapMs : null;
}
