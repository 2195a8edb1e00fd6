import { digits, formatLatency } from '../format.ts';
import { shorten } from '../../core/visible-text.ts';
import type { Column } from '../table.ts';
import type { Mark } from '../verdict-marks.ts';
import type { Change, ComparedMetric, Comparison, GateOutcome } from '../../core/run/comparison.ts';

/** Formats one side's value of a metric with its unit. */
function formatMetric(row: ComparedMetric, side: 'baseline' | 'candidate'): string {
  const value = row[side];
  const isLowerBound = side === 'baseline' ? row.isBaselineLowerBound : row.isCandidateLowerBound;
  if (value === null) return '–';
  switch (row.unit) {
    case 'ms':
      return formatLatency(value, isLowerBound === true);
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
function formatInterval(change: Change | null): string {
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

/** Describes the cell of a row, and says so if dtest itself limited it. Empty for runs. */
export function describeRowCell({ cellLabel, isGeneratorLimited }: ComparedMetric): string {
  const label = shorten(cellLabel, 120);
  return isGeneratorLimited ? `${label}, limited by dtest` : label;
}

/** Lists the numeric columns of a comparison's table. Sides with short names head their columns. */
export function listNumberColumns({ things, kind }: Comparison): readonly Column<ComparedMetric>[] {
  const names = things.map(({ label }) => (label.length > 16 ? undefined : shorten(label, 16)));
  const [baseline = 'baseline', candidate = 'candidate'] = names.slice(0, names.length > 2 ? 1 : 2);
  return [
    { title: baseline, kind: 'number', cell: (row) => formatMetric(row, 'baseline') },
    { title: candidate, kind: 'number', cell: (row) => formatMetric(row, 'candidate') },
    { title: 'change', kind: 'number', cell: ({ change }) => formatEstimate(change) },
    { title: 'interval', kind: 'number', cell: ({ change }) => formatInterval(change) },
    { title: kind === 'runs' ? 'samples' : 'rounds', kind: 'number', cell: formatRounds },
  ];
}

function formatRounds({ rounds: { baseline, candidate } }: ComparedMetric): string {
  return baseline === candidate ? String(baseline) : `${baseline}/${candidate}`;
}

/** Formats the change of one metric: `p99, 64 clients: 12 ms → 15 ms, +25 % (+18 … +33 %)`. */
export function formatChange(row: ComparedMetric): string {
  const where = row.cell === '' ? shorten(row.thing, 120) : describeRowCell(row);
  const values = `${formatMetric(row, 'baseline')} → ${formatMetric(row, 'candidate')}`;
  return `${row.figure}, ${where}: ${values}, ${formatEstimate(row.change)} (${formatInterval(row.change)})${describeErrors(row)}`;
}

/** Formats a ratio with the precision that a benchmark supports: `0.23`, `1.05`, `3.0`, `12`. */
export function formatFactor(factor: number): string {
  if (factor < 0.1) return factor.toPrecision(2);
  return factor.toFixed(factor < 2 ? 2 : factor < 10 ? 1 : 0);
}

/** Formats the ratio of candidate to baseline: `1.32× (1.25× to 1.40×)`. */
export function formatRatio({ change }: ComparedMetric): string {
  if (change?.kind !== 'percent') return '–';
  return `${formatTimes(change.estimate)} (${formatTimes(change.low)} to ${formatTimes(change.high)})`;
}

/** Formats a change in percent as a ratio: `1.32×`. */
export function formatTimes(percent: number | null): string {
  return percent === null ? 'open' : `${formatFactor(1 + percent / 100)}×`;
}

/** Says what would settle inconclusive rows or gates. */
export function formatRoundsNeeded(
  open: readonly Pick<
    ComparedMetric,
    'roundsNeeded' | 'isBaselineLowerBound' | 'isCandidateLowerBound'
  >[],
  { kind, things }: Pick<Comparison, 'kind' | 'things'>,
): string {
  if (open.some((each) => each.isBaselineLowerBound ?? each.isCandidateLowerBound)) {
    return 'the latency falls among the timeouts, so raise --timeout';
  }
  const needed = open.map(({ roundsNeeded }) => roundsNeeded);
  if (kind === 'runs')
    return 'longer runs, more runs joined by commas, or dtest bench can settle it';
  if (needed.includes(undefined)) return 'at least 3 rounds of each must measure it';
  if (needed.includes(null)) {
    const isOneBenchmark = new Set(things.flatMap(({ paths }) => paths)).size === 1;
    const advice = isOneBenchmark ? '' : ', and keep both systems in one benchmark';
    return `more rounds are unlikely to settle it: use a quieter machine or a wider margin${advice}`;
  }
  return `about ${Math.max(...needed.map((each) => each ?? 0))} rounds would settle it`;
}

/** Qualifies a difference in speed if the faster side failed more of its requests. Otherwise empty. */
export function describeErrors(
  { verdict, errors }: ComparedMetric,
  { isBrief = false } = {},
): string {
  if (errors === undefined) return '';
  const hasMore = errors.candidate > errors.baseline;
  if (verdict !== (hasMore ? 'better' : 'worse')) return '';
  if (isBrief) return `, but ${hasMore ? 'more' : 'fewer'} errors`;
  const rates = `${digits(errors.candidate)} % against ${digits(errors.baseline)} %`;
  return `, but with ${hasMore ? 'more' : 'fewer'} errors: ${rates}`;
}

/** Labels the outcome of a row. */
export function markMetric(row: ComparedMetric): Mark {
  const { verdict, outcome } = row;
  const errors = describeErrors(row, { isBrief: true });
  if (verdict === 'better')
    return { text: `▲ better${errors}`, tone: errors === '' ? 'good' : 'unsure' };
  if (verdict === 'worse') return { text: `▼ worse${errors}`, tone: 'bad' };
  if (outcome === 'equivalent') return { text: '= equivalent', tone: 'none' };
  return { text: verdict === 'untold' ? '? too little data' : '? inconclusive', tone: 'unsure' };
}

/** Names a gate, and the metric that stood in for its own. */
export function nameGate({ text, usesServerCpu }: GateOutcome): string {
  return usesServerCpu
    ? `${text} (by server CPU time where the load generator was the limit)`
    : text;
}

/** Labels the outcome of a gate. */
export function markGate({ outcome, isInconclusive }: GateOutcome): Mark {
  if (outcome === 'missed') return { text: '✗ missed', tone: 'bad' };
  if (outcome === 'nothing to judge') return { text: '? no data', tone: 'unsure' };
  return isInconclusive
    ? { text: '? inconclusive', tone: 'unsure' }
    : { text: '✓ met', tone: 'good' };
}

/** Returns whether a gate keeps its comparison from passing. */
export function isFailedGate({ outcome, isInconclusive }: GateOutcome): boolean {
  return outcome !== 'met' || isInconclusive;
}

/** States the confidence of the intervals. */
export function describeConfidence({ confidence, rows }: Comparison): string {
  const primary = new Set(rows.filter(({ isPrimary }) => isPrimary).map(({ figure }) => figure));
  const level = `${Math.round(100 * confidence)} % confidence`;
  if (primary.size === 0) return `The intervals of each metric hold together with ${level}.`;
  return `The intervals of ${[...primary].join(' and ')} hold together with ${level}; those of each other metric, and those over all cells, do so separately.`;
}

/** Says how to remove the limit that dtest put on these rows. More threads only burden the delay mechanism. */
export function adviseOnLimit(rows: readonly ComparedMetric[]): string {
  return rows.some(({ isDelayLimited }) => isDelayLimited)
    ? 'the links missed their delays, so use less load, more cores or longer round trips'
    : 'use more --threads or cores, or less load';
}
