import { digits, duration } from '../format.ts';
import { shorten } from '../markup/visible.ts';
import type { Change, ComparedMetric, MetricUnit } from './comparison.ts';

/** Formats a metric's value with its unit. */
export function formatMetric(value: number | null, unit: MetricUnit): string {
  if (value === null) return '–';
  switch (unit) {
    case 'ms':
      return duration(value);
    case '/s':
      return `${digits(value)}/s`;
    case '%':
      return `${digits(value)} %`;
    case 'B':
      return `${digits(value)} B`;
    case '':
      return digits(value);
  }
}

/** Formats a signed value such as `+4.2 %`, or `open` for an unbounded side. */
function signed(value: number | null, suffix: string): string {
  if (value === null) return 'open';
  const rounded = Math.abs(value) >= 9.95 ? value.toFixed(0) : value.toFixed(1);
  const sign = Number(rounded) === 0 ? '±' : Number(rounded) > 0 ? '+' : '−';
  return `${sign}${rounded.replace(/^-/u, '')}${suffix}`;
}

/** Formats the signed point estimate of a change, or a dash if there is none. */
export function formatEstimate(change: Change | null): string {
  if (change === null) return '–';
  return signed(change.estimate, change.kind === 'percent' ? ' %' : '');
}

/** Formats the confidence interval of a change: `−2.1 … +3.4 %`. */
export function formatInterval(change: Change | null): string {
  if (change === null) return '–';
  const { kind, low, high } = change;
  if (kind === 'percent' && low !== null && low > maxPercent) return `over +${maxPercent} %`;
  if (kind === 'percent' && high !== null && high > maxPercent) {
    return `${signed(low, '')} … over +${maxPercent} %`;
  }
  return `${signed(low, '')} … ${signed(high, kind === 'percent' ? ' %' : '')}`;
}

/** Larger bounds are shown as "over +999 %", because they are uninformative. */
const maxPercent = 999;

/** Formats the change of one metric: `p99 of raft n3 c64: 12 ms → 15 ms, +25 % (+18 … +33 %)`. */
export function formatChange(row: ComparedMetric): string {
  const where = shorten(row.cell === '' ? row.thing : row.cell, 120);
  const values = `${formatMetric(row.baseline, row.unit)} → ${formatMetric(row.candidate, row.unit)}`;
  return `${row.figure} of ${where}: ${values}, ${formatEstimate(row.change)} (${formatInterval(row.change)})`;
}

/** Verdict labels with symbols, so that no information depends on color alone. */
export const verdictSigns = {
  better: '▲ better',
  worse: '▼ worse',
  'no difference shown': '· no difference shown',
  untold: '? too few rounds',
} as const;

export const gateSigns = {
  met: '✓ met',
  missed: '✗ missed',
  'not shown': '✓ beyond the limit, but not significant',
  'nothing to judge': '? no data',
} as const;
