import { errorPercent } from '../../core/history/errors.ts';
import type { BenchRound } from '../../core/run/bench.ts';
import { type Latencies, decodeLatencies } from './latencies.ts';

/** The latency percentiles that are available per operation type. */
export const quantiles = { p50: 50, p90: 90, p99: 99, 'p99.9': 99.9 } as const;

type RoundMetrics = Readonly<Record<string, number | null>>;

export interface MeasuredRound {
  readonly metrics: RoundMetrics;
  /** The names of the metrics that fell among the timeouts. */
  readonly lowerBounds: readonly string[];
}

/** Computes the metrics of a round, by the names that gates use. */
export function measureRound(round: BenchRound): MeasuredRound {
  const { counts, measuredMs, costs, serverCpuPerOperationUs: cpuUs = null } = round;
  const all = decodeLatencies([round]);
  const percentiles = [
    ...listPercentiles(all, '', { ...quantiles, max: 100 }),
    ...Object.keys({ ...round.latencies, ...round.timeouts }).flatMap((kind) =>
      listPercentiles(decodeLatencies([round], { kind }), `${kind}.`, quantiles),
    ),
  ];
  const metrics = {
    throughput: (1000 * counts.ok) / measuredMs,
    ...Object.fromEntries(percentiles.map(({ name, valueMs }) => [name, valueMs])),
    ...(all.count > 0 && { mean: all.meanMs }),
    errors: errorPercent(round),
    serverCpu: cpuUs === null ? null : cpuUs / 1000,
    ...faultMetrics(round),
    ...(costs ?? {}),
  };
  const lowerBounds = percentiles.flatMap(({ name, isLowerBound }) => (isLowerBound ? name : []));
  return { metrics, lowerBounds };
}

function listPercentiles(
  latencies: Latencies,
  prefix: string,
  percentiles: Readonly<Record<string, number>>,
) {
  if (latencies.count === 0) return [];
  return Object.entries(percentiles).map(([name, percentile]) => {
    const valueMs = latencies.percentileMs(percentile);
    return {
      name: `${prefix}${name}`,
      valueMs,
      isLowerBound: valueMs >= latencies.lowerBoundFromMs,
    };
  });
}

/** A round that never recovered from a fault has no recovery time. */
function faultMetrics({ faults }: BenchRound): RoundMetrics {
  if (faults.length === 0) return {};
  const recoveries = faults.map(({ recoveredAfterMs }) => recoveredAfterMs);
  return {
    withoutService: Math.max(...faults.map(({ withoutServiceMs }) => withoutServiceMs)),
    recovery: recoveries.includes(null) ? null : Math.max(...recoveries.map((each) => each ?? 0)),
  };
}
