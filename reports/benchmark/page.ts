import type { Bench } from '../../core/run/bench.ts';
import { mergeValidity } from '../../core/verdict/verdict.ts';
import type { Comparison, MetricOutcome } from '../../core/run/comparison.ts';
import { listComparisonHeadlines } from '../comparison/headlines.ts';
import { renderChangeSection } from '../comparison/page.ts';
import { comparisonStyle } from '../comparison/style.ts';
import { renderRanking } from '../comparison/tables.ts';
import { count, plural, rate, formatStartTime } from '../format.ts';
import { type Markup, markup } from '../markup/markup.ts';
import { clip, shorten } from '../../core/visible-text.ts';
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
import { renderHtmlTable } from '../table.ts';
import { chooseColor, markVerdict } from '../verdict-marks.ts';
import { type MeasuredCell, summarizeCells, groupBySubject, formatMeanTime } from './cells.ts';
import { describeSharedParameters } from './cell-labels.ts';
import { chartSection, renderChartGrid } from './chart-section.ts';
import type { BenchCharts, ChartSection } from './charts.ts';
import { buildBenchTable } from './metrics-table.ts';
import { describeObjective } from './objectives.ts';
import {
  renderCostSection,
  renderNetworkSection,
  renderFaultCostSection,
  renderGeneratorSection,
  renderObjectiveSection,
  renderRoundSection,
  renderSubjectSection,
} from './sections.ts';
import { listMeasuredSubjects, listUnequalTerms } from './subjects.ts';
import { describePinning, listNotes, listProblems } from './notes.ts';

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
  const [lead, ...details] = drawn.sections;
  const sections: PageSection[] = [
    ['verdict', 'Result', resultSection(bench, lead, comparison)],
    ['objectives', 'Objectives', renderObjectiveSection(bench)],
    ['systems', 'Systems', renderSubjectSection(bench)],
    ['costs', 'Costs', renderCostSection(measured, comparison)],
    ['regions', 'Regions', renderNetworkSection(measured)],
    ['charts-section', 'Charts', chartSection({ ...drawn, sections: details })],
    ['figures', 'Changes', comparison && renderChangeSection(comparison)],
    ['cells', 'Metrics', cellSection(measured)],
    ['rounds', 'Rounds', renderRoundSection(measured)],
    ['fault-costs', 'Faults', renderFaultCostSection(measured)],
    ['generator', 'Generator', renderGeneratorSection(measured)],
    ['facts', 'Facts', factSection(bench)],
  ];
  const title = `bench: ${shorten(bench.name, 80)}`;
  const charts = drawn.sections.flatMap((section) => section.charts);
  return renderPage({ title, sections, source: path, extraStyle: comparisonStyle }, { charts });
}

function resultSection(
  bench: Bench,
  lead: ChartSection | undefined,
  comparison: Comparison | null,
): Markup {
  const validity = mergeValidity(bench.rounds.map(({ verdict }) => verdict.valid));
  const valid = validity === 'valid' && (bench.failures ?? []).length > 0 ? 'unknown' : validity;
  const headlines = listHeadlines(bench, comparison);
  const [first, ...others] = headlines;
  const isOpen = headlines.some(({ outcome }) => outcome === 'inconclusive');
  const openTone = first?.outcome === 'inconclusive' ? 'unknown' : 'open';
  const { failedWith } = bench;
  const color = chooseColor({ valid, exitCode: failedWith?.exitCode });
  const tone = color === 'valid' && isOpen ? openTone : color;
  const missed =
    failedWith && color !== valid ? [`The benchmark did not pass: ${failedWith.reason}.`] : [];
  const problems = [...missed, ...listProblems(bench).slice(0, 20)];
  const wrong = bench.rounds.filter(({ verdict }) => verdict.valid === 'invalid').length;
  const failure =
    wrong === 0
      ? undefined
      : `✗ Invalid: ${count(wrong)} of ${plural(bench.rounds.length, 'round')} failed the check, so these figures do not count`;
  const notes = [
    ...(failure === undefined ? others : headlines).map(({ sentence }) => sentence),
    ...listNotes(bench).flat(),
  ];
  const unequal = listUnequalTerms(listMeasuredSubjects(bench)).map((term) => `Unequal ${term}.`);
  const passed = markup`<p>${renderMark(markVerdict('valid'))}: every round passed the check.</p>`;
  return markup`<section id="verdict" class="verdict ${tone}">
<p class="about small">${renderValue(bench.name, 200)}: ${shorten(describeSharedParameters(bench.cells), 200)};
${plural(bench.cells.length, 'cell')}, ${plural(bench.rounds.length, 'round')},
started ${formatStartTime(bench.startedAt)} UTC</p>
<h1><span class="word value">${shorten(failure ?? first?.sentence ?? 'Nothing was measured', 600)}</span></h1>
${[...problems, ...unequal].map((each) => markup`<p class="reason">${renderValue(each, 800)}</p>`)}
${lead && renderChartGrid({ ...lead, name: '' }, true)}
${comparison !== null && renderRanking(comparison)}
${renderList(notes.slice(0, 100))}
${validity === 'valid' && bench.rounds.length > 0 && passed}
${renderCommand(bench.command)}
</section>`;
}

/** States the results of the rate searches, the comparison, or else the peak of each system. */
function listHeadlines(
  bench: Bench,
  comparison: Comparison | null,
): readonly { readonly sentence: string; readonly outcome?: MetricOutcome }[] {
  if (bench.objectives.length > 0 && comparison === null) {
    return bench.objectives.map((objective) => describeObjective(bench, objective));
  }
  return comparison === null
    ? describePeaks(summarizeCells(bench))
    : listComparisonHeadlines(comparison);
}

/**
 * Describes each system's peak throughput, for a benchmark without a comparison. Cells that dtest
 * itself limited do not count.
 */
function describePeaks(
  measured: readonly MeasuredCell[],
): { readonly sentence: string; readonly outcome?: 'inconclusive' }[] {
  return groupBySubject(measured).map((all) => {
    const own = all.filter(({ throughput }) => throughput !== null);
    const [best] = own
      .filter(({ limitedBy }) => limitedBy === null)
      .sort((one, other) => (other.throughput?.mean ?? 0) - (one.throughput?.mean ?? 0));
    const name = shorten(all[0]?.cell.subject ?? '', 60);
    if (best?.throughput == null) {
      const why = own.length === 0 ? 'nothing was measured' : 'dtest itself limited every cell';
      return { sentence: `${name}: ${why}`, outcome: 'inconclusive' };
    }
    const where = shorten(best.conditions, 80);
    const p99 = formatMeanTime(best.p99Ms);
    return { sentence: `${name}: ${rate(best.throughput.mean)} at best (${where}; p99 ${p99})` };
  });
}

const maxCells = 1000;

/** Renders the metrics table, one row per cell. */
function cellSection(measured: readonly MeasuredCell[]): Markup {
  const table = buildBenchTable(measured.slice(0, maxCells));
  return renderSection('cells', 'Metrics', [
    renderNote(
      'Geometric means over the rounds, with their range. p99.9, max and errors cover all rounds combined.',
      'Server CPU is the CPU time of all nodes per successful operation.',
      '△ marks cells that dtest itself limited.',
    ),
    renderHtmlTable(table, { layout: ['tall'] }),
    measured.length > maxCells &&
      renderNote(`The first ${count(maxCells)} of ${count(measured.length)} cells.`),
  ]);
}

function factSection({ warmUpRule, seed, facts, pinning }: Bench): Markup {
  return markup`<section id="facts"><h2>Method</h2>
<p>Warm-up: ${renderValue(warmUpRule, 1000)}.
Systems were interleaved round by round, so that machine drift affects all equally.
Latency is measured from the time an operation was due, and a timeout counts as at least the timeout.</p>
${pinning !== undefined && markup`<p>CPU pinning: <span class="value">${clip(describePinning(pinning), 300)}</span>.</p>`}
<details><summary>Facts</summary>${factList({ seed, ...facts })}</details></section>`;
}
