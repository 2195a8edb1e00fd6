import type { Bench, BenchRound } from '../../core/bench.ts';
import { countErrors } from '../../core/errors.ts';
import { count, digits, duration } from '../format.ts';
import { markup } from '../markup/markup.ts';
import { shorten } from '../markup/visible.ts';
import type { Table, Column, Cell } from '../table.ts';
import { describeCellById } from './cell-labels.ts';
import type { MeasuredCell } from './cells.ts';
import { type Summary, summarizeValues } from './summary.ts';

/** The columns that the benchmark's page omits, because other sections cover them. */
export const contextColumns: readonly Column<MeasuredCell>[] = [
  metric('generator', (each) => `${formatMean(each, (round) => 100 * round.generator.cpuShare)} %`),
  metric('messages', (each) => formatMean(each, ({ costs }) => costs?.messages)),
  metric('fsyncs', (each) => formatMean(each, ({ costs }) => costs?.fsyncs)),
  { title: 'verdict', kind: 'label', cell: summarizeVerdicts },
];

/** Builds the table of a benchmark's metrics, with a row for each of the given cells. */
export function buildBenchTable(bench: Bench, rows: readonly MeasuredCell[]): Table<MeasuredCell> {
  const describe = ({ cell, limitedBy }: MeasuredCell): Cell => {
    const text = describeCellById(bench, cell.id);
    const mark =
      limitedBy !== null &&
      markup` <span class="mark unsure" title="${shorten(limitedBy, 200)}">△</span>`;
    return { text, html: [shorten(text, 120), mark] };
  };
  return {
    rows,
    columns: [
      { title: 'cell', kind: 'header', cell: describe },
      metric('ops/s', ({ throughput }) => digits(throughput?.mean ?? Number.NaN)),
      metric('range', ({ throughput }) => formatRange(throughput)),
      metric('p50', ({ p50Ms }) => describeDuration(p50Ms)),
      metric('p99', ({ p99Ms }) => describeDuration(p99Ms)),
      {
        ...metric('p99.9', (each) => duration(each.latencies?.percentileMs(99.9) ?? NaN)),
        shown: 'in HTML',
      },
      metric('max', ({ latencies }) => duration(latencies?.maxMs ?? Number.NaN)),
      metric('errors', describeErrors),
      metric('server CPU/op', describeServerCpu),
      { ...metric('rounds', ({ rounds }) => count(rounds.length)), shown: 'in HTML' },
      ...contextColumns,
    ],
  };
}

function metric(title: string, cell: Column<MeasuredCell>['cell']): Column<MeasuredCell> {
  return { title, kind: 'number', shown: 'if used', cell };
}

/** Creates a cell that has a second line in HTML. */
function withDetail(text: string, detail: string): Cell {
  return { text, html: markup`${text}<br><span class="small faint">${detail}</span>` };
}

/** Formats the lowest and the highest value of the rounds. */
function formatRange(summary: Summary | null): string {
  if (summary === null || summary.min === summary.max) return '–';
  return `${digits(summary.min)}–${digits(summary.max)}`;
}

function describeDuration(summary: Summary | null): Cell {
  if (summary === null) return { text: '–' };
  const { mean, min, max } = summary;
  if (min === max) return { text: duration(mean) };
  return withDetail(duration(mean), `${duration(min)} to ${duration(max)}`);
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

/** Formats the mean over the rounds that have a value. */
function formatMean(
  { rounds }: MeasuredCell,
  pick: (round: BenchRound) => number | undefined,
): string {
  return digits(summarizeValues(rounds.flatMap((round) => pick(round) ?? []))?.mean ?? Number.NaN);
}

function summarizeVerdicts({ rounds }: MeasuredCell): string {
  const groups = [...Map.groupBy(rounds, ({ verdict }) => verdict.valid)];
  return groups
    .map(([valid, all]) => (groups.length === 1 ? valid : `${all.length} ${valid}`))
    .join(', ');
}
