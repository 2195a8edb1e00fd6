import type { Bench, BenchRound, GeneratorHealth, ObjectiveFound } from '../../core/run/bench.ts';
import { count, digits, duration, formatLatency, rate } from '../format.ts';
import type { Markup } from '../markup/markup.ts';
import { clip } from '../../core/visible-text.ts';
import { renderSection, renderNote } from '../page/elements.ts';
import { type Column, type Cell, renderHtmlTable } from '../table.ts';
import type { Comparison } from '../../core/run/comparison.ts';
import { describeSearch } from './cell-labels.ts';
import { type MeasuredCell, findLimit } from './cells.ts';
import { buildCostTable, costCaption, explainDifference } from './costs.ts';
import { buildNetworkTable, networkCaption } from './network.ts';
import { measureRound } from './round-metrics.ts';
import { findStallMs } from './stalls.ts';
import { buildSubjectTable, listMeasuredSubjects } from './subjects.ts';
import { markVerdict } from '../verdict-marks.ts';

type Tried = ObjectiveFound['tried'][number];

/** Renders what each system spends on an operation, after the explanation of the main cell. */
export function renderCostSection(
  measured: readonly MeasuredCell[],
  comparison: Comparison | null,
): Markup {
  return renderSection('costs', 'Costs', [
    renderNote(...explainDifference(measured, comparison), `${costCaption}.`),
    renderHtmlTable(buildCostTable(measured.slice(0, 1000)), { layout: ['tall'] }),
  ]);
}

/** Renders the version of each system and the terms of its measurement. Returns `null` if they were not recorded. */
export function renderSubjectSection(bench: Bench): Markup | null {
  const table = buildSubjectTable(listMeasuredSubjects(bench));
  if (table.rows.length === 0) return null;
  return renderSection('systems', 'Systems', [
    renderNote(
      'Durability says where a write is when it is acknowledged.',
      "The client's CPU time is that of the load generator, in the cell in which it was lowest.",
    ),
    renderHtmlTable(table, { layout: ['stacked'] }),
  ]);
}

const maxListedRounds = 1000;

/** Renders every round, under a heading for its cell. */
export function renderRoundSection(measured: readonly MeasuredCell[]): Markup {
  const all = measured.flatMap(({ label, rounds }) => rounds.map((round) => ({ label, round })));
  const rows = all.slice(0, maxListedRounds).map((row) => ({ ...row, ...measureRound(row.round) }));
  type Row = (typeof rows)[number];
  const latencyColumn = (name: string): Column<Row> => ({
    title: name,
    kind: 'number',
    cell: ({ metrics, lowerBounds }) =>
      formatLatency(metrics[name] ?? Number.NaN, lowerBounds.includes(name)),
  });
  const columns: Column<Row>[] = [
    { title: 'round', kind: 'header', cell: ({ round }) => count(round.round) },
    { title: 'ops/s', kind: 'number', cell: ({ metrics }) => digits(metrics.throughput ?? 0) },
    ...['p50', 'p99', 'max'].map(latencyColumn),
    { title: 'errors', kind: 'number', cell: ({ metrics }) => `${digits(metrics.errors ?? 0)} %` },
    { title: 'verdict', kind: 'label', cell: ({ round }) => markVerdict(round.verdict.valid) },
    { title: 'remark', kind: 'text', shown: 'if used', cell: ({ round }) => remarkOnRound(round) },
  ];
  const group: Column<Row> = { title: 'measured', cell: ({ label }) => label };
  const first =
    all.length > rows.length ? `These are the first ${count(rows.length)} rounds. ` : '';
  return renderSection('rounds', 'Rounds', [
    renderNote(`${first}rounds.csv has every round with all its parameters and figures.`),
    renderHtmlTable({ columns, rows, group }, { layout: ['tall'] }),
  ]);
}

function remarkOnRound(round: BenchRound): Cell {
  const stallMs = findStallMs(round);
  if (stallMs !== null) return { text: `stalled for ${duration(stallMs)}`, tone: 'unsure' };
  return { text: findLimit([round]) === null ? '' : '△ limited by dtest' };
}

/** Renders the results of each client region. Returns `null` if no delay was added. */
export function renderNetworkSection(measured: readonly MeasuredCell[]): Markup | null {
  const table = buildNetworkTable(measured.slice(0, 1000));
  if (table.rows.length === 0) return null;
  return renderSection('regions', 'Regions', [
    renderNote(`${networkCaption}.`),
    renderHtmlTable(table, { layout: ['tall'] }),
  ]);
}

/** Renders the highest rate that met each objective. Returns `null` if there are no objectives. */
export function renderObjectiveSection(bench: Bench): Markup | null {
  const rows = bench.objectives.slice(0, 200);
  if (rows.length === 0) return null;
  const describeRate = (found: ObjectiveFound): Cell =>
    found.rate === null ? { text: '✗ no rate met it', tone: 'bad' } : { text: rate(found.rate) };
  const columns: Column<ObjectiveFound>[] = [
    { title: 'system', kind: 'header', cell: ({ subject }) => subject },
    { title: 'measured', kind: 'text', cell: (found) => describeSearch(bench, found) },
    { title: 'objective', kind: 'label', cell: ({ objective }) => objective },
    { title: 'highest rate', kind: 'number', cell: describeRate },
    { title: 'tried', kind: 'text', cell: ({ tried }) => tried.map(triedText).join(', ') },
  ];
  return renderSection('objectives', 'Highest rate within an objective', [
    renderNote(
      'The highest rate of an open loop at which the objective was still met, found by search.',
    ),
    renderHtmlTable({ columns, rows }, { layout: ['narrow'] }),
  ]);
}

/**
 * Formats a tried rate, such as `500/s ✓ 12 ms`, with the reason if it was missed despite a good
 * value.
 */
function triedText({ rate: tried, met, measuredMs, why }: Tried): string {
  const reason = why === undefined ? '' : ` (${clip(why, 200)})`;
  return `${rate(tried)} ${met ? '✓' : '✗'} ${duration(measuredMs)}${reason}`;
}

/** Renders the cost of each fault. Returns `null` if none was injected. */
export function renderFaultCostSection(measured: readonly MeasuredCell[]): Markup | null {
  const rows = measured.flatMap(({ label, rounds }) =>
    rounds.flatMap(({ round, faults }) => faults.map((fault) => ({ ...fault, label, round }))),
  );
  if (rows.length === 0) return null;
  const describeRecovery = (afterMs: number | null): Cell =>
    afterMs === null ? { text: '✗ never', tone: 'bad' } : { text: duration(afterMs) };
  const columns: Column<(typeof rows)[number]>[] = [
    { title: 'cell', kind: 'header', cell: ({ label }) => label },
    { title: 'round', kind: 'number', cell: ({ round }) => count(round) },
    { title: 'fault', kind: 'text', cell: ({ summary }) => summary },
    { title: 'lasted', kind: 'number', cell: ({ beginMs, endMs }) => duration(endMs - beginMs) },
    { title: 'without service', kind: 'number', cell: (each) => duration(each.withoutServiceMs) },
    {
      title: 'recovered after',
      kind: 'number',
      cell: (each) => describeRecovery(each.recoveredAfterMs),
    },
    { title: 'errors', kind: 'number', cell: ({ errors }) => count(errors) },
  ];
  return renderSection('fault-costs', 'Fault impact', [
    renderNote(
      'Without service: the longest time without a successful operation after the fault began.',
      'Recovered: the time from the injection until throughput returned to 90 %.',
    ),
    renderHtmlTable({ columns, rows: rows.slice(0, 400) }, { layout: ['tall'] }),
  ]);
}

/** Renders the load generator's utilization. A saturated generator distorts the results. */
export function renderGeneratorSection(measured: readonly MeasuredCell[]): Markup {
  const percent = (share: number): string => `${digits(100 * share)} %`;
  const columns: Column<MeasuredCell>[] = [
    { title: 'cell', kind: 'header', cell: ({ label }) => label },
    worstRoundColumn('threads', 'threads', count),
    worstRoundColumn('CPU per thread', 'cpuShare', percent),
    worstRoundColumn('CPU per operation', 'cpuPerOperationUs', (us) => `${digits(us)} µs`),
    worstRoundColumn('busiest thread', 'busyShare', percent),
    worstRoundColumn('loop delay p99', 'eventLoopDelayP99Ms', duration),
    worstRoundColumn('start delay p99', 'lateP99Ms', duration),
    { title: 'bottleneck', kind: 'text', cell: ({ limitedBy }) => limitedBy ?? 'no' },
  ];
  return renderSection('generator', 'Load generator', [
    renderNote('The worst round of each cell. The last column says if dtest itself limited it.'),
    renderHtmlTable({ columns, rows: measured.slice(0, 1000) }, { layout: ['tall'] }),
  ]);
}

function worstRoundColumn(
  title: string,
  field: Exclude<keyof GeneratorHealth, 'limitedBy'>,
  format: (value: number) => string,
): Column<MeasuredCell> {
  const cell = ({ rounds }: MeasuredCell): string =>
    format(Math.max(...rounds.map(({ generator }) => generator[field])));
  return { title, kind: 'number', cell };
}
