import type { BenchCell, BenchRound, ObjectiveFound } from '../../../core/run/bench.ts';
import type { LatencyStats, RunStats } from '../../../core/run/run.ts';
import { type Latencies, decodeLatencies } from '../../../reports/benchmark/latencies.ts';
import { digits } from '../../../reports/format.ts';
import { type Threshold, checkThreshold } from '../../../runner/verdict/thresholds.ts';

/**
 * The fraction of the offered rate that must be served. Below it, latencies are not representative.
 */
const minServedFraction = 0.95;

/** Returns whether a round met an objective, and the measured value. */
export function evaluateObjective(
  threshold: Threshold,
  cell: BenchCell,
  round: BenchRound,
): Omit<ObjectiveFound['tried'][number], 'rate'> {
  const stats = toRunStats(round);
  const { measured, met, why = shortfall(cell, round, stats) } = checkThreshold(threshold, stats);
  if (why === null) return { measuredMs: measured, met };
  return { measuredMs: measured, met: false, why };
}

/** Returns a reason why the rate is missed regardless of latency, or `null`. */
function shortfall(
  { load }: BenchCell,
  { verdict }: BenchRound,
  { throughput }: RunStats,
): string | null {
  if (verdict.valid === 'invalid') return `the round failed the check: ${verdict.reason}`;
  if (load.kind !== 'open' || throughput >= minServedFraction * load.rate) return null;
  return `only ${digits(throughput)} of ${digits(load.rate)} operations per second were served`;
}

/** Converts a round to the statistics that thresholds read. Its latencies include the timeouts. */
export function toRunStats(round: BenchRound): RunStats {
  const { counts, reasons, measuredMs, unissued } = round;
  return {
    durationMs: measuredMs,
    counts,
    ...(reasons === undefined ? {} : { reasons }),
    unissued,
    byOp: {},
    throughput: (counts.ok * 1000) / measuredMs,
    latencyMs: latencyStats(decodeLatencies([round])),
  };
}

function latencyStats(latencies: Latencies): LatencyStats {
  return {
    p50: latencies.percentileMs(50),
    p90: latencies.percentileMs(90),
    p99: latencies.percentileMs(99),
    p999: latencies.percentileMs(99.9),
    max: latencies.maxMs,
    mean: latencies.meanMs,
    ...(latencies.lowerBoundFromMs < Infinity && { lowerBoundFrom: latencies.lowerBoundFromMs }),
  };
}
