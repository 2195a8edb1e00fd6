import { errorPercent } from '../../core/history/errors.ts';
import { UsageError } from '../../core/failure.ts';
import type { RunStats, ThresholdResult } from '../../core/run/run.ts';
import { type LatencyFigure, getTimes, isLowerBound } from '../../core/run/latency.ts';
import { splitThreshold } from '../../core/run/threshold-text.ts';

/** A requirement on a run's metrics, such as `p99<50ms`, `throughput>1000` or `errors<1%`. */
export interface Threshold {
  readonly text: string;
  readonly measure: (stats: RunStats) => number;
  /** Present if the metric is a latency. */
  readonly latency: LatencyFigure | undefined;
  /** The number of successes that it needs in order to be met. */
  readonly minOperations: number;
  readonly operator: keyof typeof comparisons;
  readonly limit: number;
}

export const latencyFigures = new Map<string, LatencyFigure>([
  ['p50', 'p50'],
  ['p90', 'p90'],
  ['p99', 'p99'],
  ['p99.9', 'p999'],
  ['max', 'max'],
  ['mean', 'mean'],
]);

/** With fewer operations, a percentile is just the maximum, and says nothing about the rarer slow ones. */
export const minOperationsByFigure: Readonly<Partial<Record<LatencyFigure, number>>> = {
  p90: 10,
  p99: 100,
  p999: 1000,
};

const metrics: Readonly<Record<string, (stats: RunStats) => number>> = {
  ...Object.fromEntries(
    [...latencyFigures].map(([name, figure]) => [
      name,
      (stats: RunStats) => getTimes(stats).latencyMs[figure],
    ]),
  ),
  throughput: (stats) => stats.throughput,
  errors: (stats) => errorPercent(stats) ?? 0,
};

const comparisons = {
  '<': (measured, limit) => measured < limit,
  '<=': (measured, limit) => measured <= limit,
  '>': (measured, limit) => measured > limit,
  '>=': (measured, limit) => measured >= limit,
} satisfies Record<string, (measured: number, limit: number) => boolean>;

type Units = Readonly<Record<string, number>>;

/**
 * The value of each unit in the metric's base unit: milliseconds, percent, or operations per
 * second.
 */
const latencyUnits: Units = { us: 1e-3, ms: 1, s: 1000, '': 1 };
const otherUnits: Readonly<Record<string, Units>> = {
  errors: { '%': 1, '': 1 },
  throughput: { '/s': 1, '': 1 },
};

/**
 * Parses a performance threshold such as `p99<50ms` or `throughput>1000`. Throws if it is
 * malformed, compares in the wrong direction, or would be met by every run or by none.
 */
export function parseThreshold(text: string): Threshold {
  const parts = splitThreshold(text);
  const name = parts?.metric ?? '';
  const measure = Object.hasOwn(metrics, name) ? metrics[name] : undefined;
  const unit = (otherUnits[name] ?? latencyUnits)[parts?.unit ?? ''];
  if (parts === undefined || measure === undefined || unit === undefined) {
    const names = Object.keys(metrics).join(', ');
    throw new UsageError(
      `expected a threshold like "p99<50ms", "throughput>1000" or "errors<1%" (metrics: ${names}), got "${text}"`,
    );
  }
  const { operator, amount } = parts;
  const latency = latencyFigures.get(name);
  const limit = amount * unit;
  const minOperations = (latency && minOperationsByFigure[latency]) ?? 1;
  const threshold = { text: text.trim(), measure, latency, minOperations, operator, limit };
  assertMeaningful(name, threshold);
  return threshold;
}

/**
 * A threshold that a better run misses, that no run meets, or that every run meets is a typing
 * error.
 */
function assertMeaningful(name: string, { text, operator, limit }: Threshold): void {
  const isUpper = operator.startsWith('<');
  if (name === 'throughput' ? isUpper : !isUpper) {
    const [better, example] =
      name === 'throughput'
        ? ['more', `${name}>1000`]
        : ['less', `${name}<${name === 'errors' ? '1%' : '50ms'}`];
    throw new UsageError(
      `expected a threshold to be what has to hold, as in "${example}", because ${better} is better; got "${text}"`,
    );
  }
  const isErrors = name === 'errors';
  if (isUpper && limit === 0 && !(isErrors && operator === '<=')) {
    const instead = isErrors ? '; "errors<=0%" allows none' : '';
    throw new UsageError(`expected a threshold that can be met, above 0, got "${text}"${instead}`);
  }
  if (isErrors && (limit > 100 || (limit === 100 && operator === '<='))) {
    throw new UsageError(`expected an error rate below 100 %, got "${text}", which all runs meet`);
  }
}

/**
 * Compares a run's measured metric with a performance threshold. The threshold is missed regardless
 * of the value if no operation succeeded or, for a latency, if it is only a lower bound, or if unsent or
 * too few operations make it unreliable.
 */
export function checkThreshold(
  { text, measure, latency, minOperations, operator, limit }: Threshold,
  stats: RunStats,
): ThresholdResult {
  const measured = measure(stats);
  if (stats.counts.ok === 0) return { text, measured, met: false, why: 'no operation succeeded' };
  if (latency !== undefined && isLowerBound(getTimes(stats).latencyMs, latency)) {
    const why = 'it falls among the operations that timed out';
    return { text, measured, isLowerBound: true, met: false, why };
  }
  const why = latency === undefined ? null : unsent(stats);
  if (why !== null) return { text, measured, met: false, why };
  const met = comparisons[operator](measured, limit);
  const { ok } = stats.counts;
  if (!met || ok >= minOperations) return { text, measured, met };
  return {
    text,
    measured,
    met: false,
    why: `this percentile needs at least ${minOperations} successful operations, but there were ${ok}; raise --time or --rate`,
  };
}

/** An operation that was never sent has no latency, and would have had the worst. */
function unsent({ unissued }: RunStats): string | null {
  if (unissued === 0) return null;
  const were = unissued === 1 ? '1 operation was' : `${unissued} operations were`;
  return `${were} due and never sent, so latencies are worse than measured`;
}
