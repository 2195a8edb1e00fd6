import type { Bench } from '../../core/bench.ts';
import { mergeValidity } from '../../core/verdict.ts';
import type { ComparedMetric, Comparison, MetricOutcome } from '../comparison/comparison.ts';
import { listFindings } from '../comparison/findings.ts';
import {
  describeConfidence,
  describeRowCell,
  formatRatio,
  markMetric,
} from '../comparison/format.ts';
import { renderRankingChart } from '../comparison/ranking-chart.ts';
import { count, duration, plural, rate, formatStartTime } from '../format.ts';
import { type Markup, markup } from '../markup/markup.ts';
import { clip, shorten } from '../markup/visible.ts';
import type { PageSection } from '../page/document.ts';
import {
  renderSection,
  renderCommand,
  renderList,
  renderMark,
  renderValue,
  renderNote,
  factList,
} from '../page/elements.ts';
import { renderPage } from '../page/frame.ts';
import { type Column, type Cell, renderHtmlTable } from '../table.ts';
import { type Mark, markVerdict } from '../verdict-marks.ts';
import { type MeasuredCell, summarizeCells, listSubjectNames } from './cells.ts';
import { describeCell, describeCellById, describeSharedConditions } from './cell-labels.ts';
import { chartSection } from './chart-section.ts';
import type { BenchCharts } from './charts.ts';
import { buildBenchTable, contextColumns } from './metrics-table.ts';
import { describeObjective } from './objectives.ts';
import {
  renderFaultCostSection,
  renderGeneratorSection,
  renderObjectiveSection,
} from './sections.ts';
import { describeIntegerValues, describeWeakConsistency, describePinning } from './notes.ts';

/** The inputs of a benchmark page. */
export interface BenchPage {
  readonly bench: Bench;
  readonly drawn: BenchCharts;
  /** Comparison of the systems with the first one, or `null` for a single system. */
  readonly comparison: Comparison | null;
  /** The benchmark's directory, for display. */
  readonly path: string;
}

/**
 * Renders `bench-report.html`: first which system is faster and by how much, then metrics and
 * charts.
 */
export function renderBenchPage({ bench, drawn, comparison, path }: BenchPage): Promise<string> {
  const measured = summarizeCells(bench);
  const sections: PageSection[] = [
    ['verdict', 'Result', resultSection(bench, measured, comparison)],
    ['ratios', 'Ratios', comparison === null ? null : ratioSection(comparison)],
    ['objectives', 'Objectives', renderObjectiveSection(bench)],
    ['charts-section', 'Charts', chartSection(drawn)],
    ['cells', 'Metrics', cellSection(bench, measured)],
    ['fault-costs', 'Faults', renderFaultCostSection(measured)],
    ['generator', 'Generator', renderGeneratorSection(measured)],
    ['comparison', 'Comparison', comparison === null ? null : comparisonSection(comparison)],
    ['facts', 'Facts', factSection(bench)],
  ];
  const title = `bench: ${shorten(bench.name, 80)}`;
  const charts = drawn.sections.flatMap((section) => section.charts);
  return renderPage({ title, sections, source: path }, { charts });
}

function resultSection(
  bench: Bench,
  measured: readonly MeasuredCell[],
  comparison: Comparison | null,
): Markup {
  const validity = mergeValidity(bench.rounds.map(({ verdict }) => verdict.valid));
  const valid = validity === 'valid' && (bench.failures ?? []).length > 0 ? 'unknown' : validity;
  const limited = measured.filter(({ limitedBy }) => limitedBy !== null);
  const findings = listHeadlines(bench, comparison);
  const [first, ...others] = findings;
  const isOpen = findings.some(({ outcome }) => outcome === 'inconclusive');
  const openTone = first?.outcome === 'inconclusive' ? 'unknown' : 'open';
  const tone = valid === 'valid' && isOpen ? openTone : valid;
  const integers = describeIntegerValues(bench);
  const limitNote = markup`<p class="reason"><span class="mark unsure">△ limited by the load generator</span>
in ${plural(limited.length, 'cell')}: those metrics reflect the generator rather than the system.
They are marked △ in tables and hollow in charts.</p>`;
  return markup`<section id="verdict" class="verdict ${tone}">
<p class="about small">${renderValue(bench.name, 200)}: ${shorten(describeSharedConditions(bench.cells), 200)};
${plural(bench.cells.length, 'cell')}, ${plural(bench.rounds.length, 'round')},
started ${formatStartTime(bench.startedAt)} UTC</p>
<h1><span class="word value">${first?.sentence ?? 'Nothing was measured'}</span></h1>
${others.slice(0, 20).map((each) => markup`<p class="reason value">${each.sentence}</p>`)}
${comparison !== null && renderRankingChart(comparison)}
${verdictNote(bench)}
${failureNotes(bench)}
${integers !== null && markup`<p class="reason value">${clip(integers, 600)}.</p>`}
${limited.length > 0 && limitNote}
${renderCommand(bench.command)}
</section>`;
}

/** States whether every round passed the check. Returns `null` if there are no rounds. */
function verdictNote(bench: Bench): Markup | null {
  const { rounds } = bench;
  if (rounds.length === 0) return null;
  const wrong = rounds.find(({ verdict }) => verdict.valid !== 'valid');
  if (wrong === undefined) {
    const which = rounds.length === 1 ? 'the round' : `all ${count(rounds.length)} rounds`;
    const text = describeWeakConsistency(bench) ?? `the histories of ${which} were linearizable`;
    return renderReason(markVerdict('valid'), `${text}.`);
  }
  const where = `${shorten(describeCellById(bench, wrong.cell), 120)}, round ${wrong.round}`;
  return renderReason(
    markVerdict(wrong.verdict.valid),
    `not every round passed the check, so the metrics may be misleading: ${where}: ${wrong.verdict.reason}`,
  );
}

function renderReason(mark: Mark, text: string): Markup {
  return markup`<p class="reason">${renderMark(mark)}: ${renderValue(text, 600)}</p>`;
}

/** States the results of the rate searches, the comparison, or else the peak of each system. */
function listHeadlines(
  bench: Bench,
  comparison: Comparison | null,
): readonly { readonly sentence: string; readonly outcome?: MetricOutcome }[] {
  if (bench.objectives.length > 0 && comparison === null) {
    return bench.objectives
      .map((objective) => describeObjective(bench, objective))
      .map((each) => ({ ...each, sentence: shorten(each.sentence, 400) }));
  }
  return comparison === null ? describePeaks(summarizeCells(bench)) : listFindings(comparison);
}

/** Lists the cells with failed rounds, so that a gap in a chart is explained. */
function failureNotes(bench: Bench): Markup[] {
  const byCell = Map.groupBy(bench.failures ?? [], ({ cell }) => cell);
  return [...byCell].slice(0, 20).map(([cell, all]) => {
    const what = `${plural(all.length, 'round')} of ${shorten(describeCellById(bench, cell), 120)}`;
    return renderReason({ text: '✗ not measured', tone: 'bad' }, `${what}: ${all[0]?.why ?? ''}`);
  });
}

/**
 * Describes each system's peak throughput, for a benchmark without a comparison. Cells that the load
 * generator limited do not count.
 */
function describePeaks(
  measured: readonly MeasuredCell[],
): { readonly sentence: string; readonly outcome?: 'inconclusive' }[] {
  const cells = measured.map(({ cell }) => cell);
  return listSubjectNames(measured).map((subject) => {
    const own = measured.filter(
      ({ cell, throughput }) => cell.subject === subject && throughput !== null,
    );
    const [best] = own
      .filter(({ limitedBy }) => limitedBy === null)
      .sort((one, other) => (other.throughput?.mean ?? 0) - (one.throughput?.mean ?? 0));
    const name = shorten(subject, 60);
    if (best?.throughput == null) {
      const why =
        own.length === 0 ? 'nothing was measured' : 'the load generator limited every cell';
      return { sentence: `${name}: ${why}`, outcome: 'inconclusive' };
    }
    const where = shorten(describeCell(best.cell, cells), 80);
    const p99 = duration(best.p99Ms?.mean ?? Number.NaN);
    return { sentence: `${name}: ${rate(best.throughput.mean)} at best (${where}; p99 ${p99})` };
  });
}

/** The metrics shown as ratios. The others appear only in tables. */
const ratioMetrics = ['throughput', 'p50', 'p99', 'serverCpu'];

/** Renders each cell's ratios to the baseline, with confidence intervals. */
function ratioSection({ things, rows }: Comparison): Markup {
  const wanted = rows.filter(({ figure }) => ratioMetrics.includes(figure));
  const byCell = Map.groupBy(wanted, ({ thing, cell }) => JSON.stringify([thing, cell]));
  const columns: Column<readonly ComparedMetric[]>[] = [
    {
      title: 'system',
      shown: 'if used',
      cell: ([row]) => (things.length > 2 && row ? row.thing : ''),
    },
    { title: 'measured', kind: 'header', cell: ([row]) => (row ? describeRowCell(row) : '') },
    ...ratioMetrics.map(ratioColumn),
  ];
  return renderSection('ratios', `Ratios to ${shorten(things[0]?.label ?? '', 60)}`, [
    renderNote(
      'The geometric mean of the ratios over the rounds, with its confidence interval.',
      'Higher throughput is better; for the other metrics, lower is better.',
    ),
    renderHtmlTable({ columns, rows: [...byCell.values()].slice(0, 300) }, { layout: ['tall'] }),
  ]);
}

function ratioColumn(title: string): Column<readonly ComparedMetric[]> {
  const cell = (metrics: readonly ComparedMetric[]): Cell => {
    const row = metrics.find(({ figure }) => figure === title);
    if (row === undefined) return { text: '–' };
    const text = formatRatio(row);
    return {
      text,
      html: markup`${text}<br><span class="small">${renderMark(markMetric(row))}</span>`,
    };
  };
  return { title, kind: 'label', shown: 'if used', cell };
}

const maxCells = 1000;

/** Renders the metrics table, one row per cell. */
function cellSection(bench: Bench, measured: readonly MeasuredCell[]): Markup {
  const table = buildBenchTable(bench, measured.slice(0, maxCells));
  const columns = table.columns.filter((column) => !contextColumns.includes(column));
  return renderSection('cells', 'Metrics', [
    renderNote(
      'Means over the rounds, with their range. p99.9, max and errors cover all rounds combined.',
      'Server CPU is the CPU time of all nodes per successful operation.',
      '△ marks cells that the load generator limited.',
    ),
    renderHtmlTable({ ...table, columns }, { layout: ['tall'] }),
    measured.length > maxCells &&
      renderNote(`The first ${count(maxCells)} of ${count(measured.length)} cells.`),
  ]);
}

/** Renders the method and the warnings of the comparison. */
function comparisonSection(comparison: Comparison): Markup {
  return renderSection('comparison', 'Comparison', [
    renderNote(comparison.basis, describeConfidence(comparison)),
    renderList(comparison.warnings.slice(0, 100)),
  ]);
}

function factSection({ warmUpRule, seed, facts, pinning }: Bench): Markup {
  return markup`<section id="facts"><h2>Method</h2>
<p>Warm-up: ${renderValue(warmUpRule, 1000)}.
Systems were interleaved round by round, so that machine drift affects all equally.
Latency is measured from the time an operation was due.</p>
${pinning !== undefined && markup`<p>CPU pinning: <span class="value">${clip(describePinning(pinning), 300)}</span>.</p>`}
<details><summary>Facts</summary>${factList({ seed, ...facts })}</details></section>`;
}
