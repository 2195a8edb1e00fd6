import type { ComparedMetric, Comparison } from '../comparison/comparison.ts';
import { digits, plural } from '../format.ts';
import { shorten } from '../markup/visible.ts';

/** A statement of which system is faster. */
export interface Winner {
  /** Has no final period. */
  readonly headline: string;
  readonly detail: string;
}

/** Larger factors are shown as "over 20×", because such a bound is uninformative. */
const maxFactor = 20;

/** Formats the ratio of candidate to baseline: `1.32× (1.25× to 1.40×)`. */
export function formatRatio({ change }: ComparedMetric): string {
  if (change?.kind !== 'percent') return '–';
  const times = (percent: number | null): string => {
    if (percent === null) return 'open';
    const factor = Math.max(0, 1 + percent / 100);
    return factor > maxFactor ? `over ${maxFactor}×` : `${factor.toFixed(2)}×`;
  };
  return `${times(change.estimate)} (${times(change.low)} to ${times(change.high)})`;
}

/** The metrics shown as ratios. The others appear only in tables. */
export const ratioMetrics = ['throughput', 'p50', 'p99'] as const;

/**
 * Describes, for each candidate, the range of its throughput ratios and the number of cells with a
 * statistically significant difference.
 */
export function describeWinners({ things, rows }: Comparison): Winner[] {
  const [baseline, ...candidates] = things;
  if (baseline === undefined) return [];
  return candidates.map(({ label }) => {
    const throughputRows = rows.filter(
      ({ thing, figure }) => thing === label && figure === 'throughput',
    );
    const name = shorten(label, 60);
    const other = shorten(baseline.label, 60);
    const estimates = throughputRows.flatMap(({ change }) =>
      change?.kind === 'percent' ? [change.estimate] : [],
    );
    if (estimates.length === 0)
      return { headline: `${name} cannot be compared with ${other}: too few rounds`, detail: '' };
    const count = (verdict: ComparedMetric['verdict']): number =>
      throughputRows.filter((row) => row.verdict === verdict).length;
    const better = count('better');
    const worse = count('worse');
    const times = estimates.map((percent) => 1 + percent / 100).sort((a, b) => a - b);
    const min = times[0] ?? 1;
    const max = times.at(-1) ?? 1;
    const range =
      times.length === 1 ? `${min.toFixed(2)}×` : `${min.toFixed(2)}× to ${max.toFixed(2)}×`;
    const head = headline({ name, other, better, worse, all: throughputRows.length });
    const detail = `Throughput of ${name} is ${range} that of ${other} over ${plural(throughputRows.length, 'cell')}; ${better + worse === 0 ? 'the rounds vary too much for a statistically significant difference; more rounds (--rounds) detect smaller ones' : `significantly higher in ${digits(better)}, lower in ${digits(worse)}`}.`;
    return { headline: head, detail };
  });
}

interface Tally {
  readonly name: string;
  readonly other: string;
  readonly better: number;
  readonly worse: number;
  readonly all: number;
}

function headline({ name, other, better, worse, all }: Tally): string {
  if (better === 0 && worse === 0) return `No significant difference between ${name} and ${other}`;
  if (worse === 0)
    return `${name} is faster than ${other}${better < all ? ' where the difference is significant' : ''}`;
  if (better === 0)
    return `${other} is faster than ${name}${worse < all ? ' where the difference is significant' : ''}`;
  return `${name} is faster than ${other} in some cells, and slower in others`;
}
