import { countErrors } from '../../core/history/errors.ts';
import { count, digits, duration, formatLatency } from '../format.ts';
import { markup } from '../markup/markup.ts';
import { shorten } from '../../core/visible-text.ts';
import type { Table, Column, Cell } from '../table.ts';
import { renderMark } from '../page/elements.ts';
import { type MeasuredCell, formatMeanTime } from './cells.ts';
import type { Summary } from './summary.ts';

export const rateColumn = metric('ops/s', (each) => digits(each.throughput?.mean ?? Number.NaN));

/** Builds the table of a benchmark's metrics, with a row for each of the given cells. */
export function buildBenchTable(rows: readonly MeasuredCell[]): Table<MeasuredCell> {
  const describe = ({ label: text, limitedBy }: MeasuredCell): Cell => {
    const mark =
      limitedBy !== null &&
      markup` <span class="mark unsure" title="${shorten(limitedBy, 200)}">△</span>`;
    return { text, html: [shorten(text, 120), mark] };
  };
  return {
    rows,
    columns: [
      { title: 'measured', kind: 'header', cell: describe },
      rateColumn,
      metric('range', describeRounds),
      metric('p50', ({ p50Ms }) => describeDuration(p50Ms)),
      metric('p99', ({ p99Ms }) => describeDuration(p99Ms)),
      {
        ...metric('p99.9', (each) => formatPercentile(each, 99.9)),
        shown: 'in HTML',
      },
      metric('max', (each) => formatPercentile(each, 100)),
      metric('errors', describeErrors),
      metric('server CPU/op', describeServerCpu),
      { ...metric('rounds', ({ rounds }) => count(rounds.length)), shown: 'in HTML' },
    ],
  };
}

/** Builds a table with a row for each system, under a heading for each cell. */
export function buildSystemTable(
  rows: readonly MeasuredCell[],
  columns: readonly Column<MeasuredCell>[],
): Table<MeasuredCell> {
  const name = (each: MeasuredCell): string => each.cell.subject + (each.limitedBy ? ' △' : '');
  const group: Column<MeasuredCell> = { title: 'measured', cell: ({ conditions }) => conditions };
  return { rows, group, columns: [{ title: 'system', kind: 'header', cell: name }, ...columns] };
}

/** Creates a numeric column, which is hidden if it has no values. */
export function metric(title: string, cell: Column<MeasuredCell>['cell']): Column<MeasuredCell> {
  return { title, kind: 'number', shown: 'if used', cell };
}

/** Creates a cell that has a second line in HTML. */
function withDetail(text: string, detail: string): Cell {
  return { text, html: markup`${text}<br><span class="small faint">${detail}</span>` };
}

/** More would not fit into a cell. */
const maxListedRounds = 12;
/** A round that is this many times slower or faster than the median has met something that the others have not. */
const outlierFactor = 2;

/** In HTML, the range is followed by the throughput of each round. */
function describeRounds({ throughput, rounds }: MeasuredCell): Cell {
  const text = formatRange(throughput);
  if (rounds.length < 3) return { text };
  const rates = rounds.map(({ counts, measuredMs }) => (1000 * counts.ok) / measuredMs);
  const median = rates.toSorted((one, other) => one - other)[Math.floor(rates.length / 2)] ?? 0;
  const isOutlier = (rate: number): boolean =>
    rate * outlierFactor < median || rate > median * outlierFactor;
  const listed = rates.length > maxListedRounds ? rates.filter(isOutlier) : rates;
  const items = listed
    .slice(0, maxListedRounds)
    .map((rate, at) => [
      at > 0 && ' · ',
      isOutlier(rate)
        ? renderMark({ text: `${digits(rate)} (outlier)`, tone: 'unsure' })
        : digits(rate),
    ]);
  return { text, html: markup`${text}<br><span class="small faint">${items}</span>` };
}

/** Formats the lowest and the highest value of the rounds. */
function formatRange(summary: Summary | null): string {
  if (summary === null || summary.min === summary.max) return '–';
  return `${digits(summary.min)}–${digits(summary.max)}`;
}

function formatPercentile({ latencies }: MeasuredCell, percentile: number): string {
  if (latencies === null) return '–';
  const valueMs = latencies.percentileMs(percentile);
  return formatLatency(valueMs, valueMs >= latencies.lowerBoundFromMs);
}

function describeDuration(summary: Summary | null): Cell {
  if (summary === null) return { text: '–' };
  const { min, max } = summary;
  if (min === max) return { text: formatMeanTime(summary) };
  return withDetail(formatMeanTime(summary), `${duration(min)} to ${duration(max)}`);
}

function describeErrors({ rounds, errorShare }: MeasuredCell): Cell {
  const errors = rounds.reduce((sum, round) => sum + countErrors(round), 0);
  if (errors === 0) return { text: rounds.length === 0 ? '–' : '0' };
  return withDetail(count(errors), `${digits(100 * errorShare)} %`);
}

function describeServerCpu({ serverCpuMs }: MeasuredCell): Cell {
  return serverCpuMs === null
    ? { text: 'n/a', html: 'not available' }
    : describeDuration(serverCpuMs);
}
