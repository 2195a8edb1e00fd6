import { chartSection } from '../benchmark/chart-section.ts';
import type { BenchCharts } from '../benchmark/charts.ts';
import { formatStartTime } from '../format.ts';
import { type Markup, markup, type Child } from '../markup/markup.ts';
import { clip, shorten } from '../../core/visible-text.ts';
import type { PageSection } from '../page/document.ts';
import { renderSection, renderList, renderValue, renderNote } from '../page/elements.ts';
import { renderPage } from '../page/frame.ts';
import { type Column, renderHtmlTable } from '../table.ts';
import type { Comparison, ComparedMetric } from '../../core/run/comparison.ts';
import { comparisonStyle } from './style.ts';
import { chooseTone, listOtherHeadlines, listUnequal } from './headlines.ts';
import { describeConfidence, listNumberColumns } from './format.ts';
import {
  metricColumn,
  outcomeColumn,
  buildGateTable,
  buildChangeTable,
  renderRanking,
} from './tables.ts';

/** Renders a comparison as a self-contained HTML page, with charts if any are given. */
export function renderComparisonPage(
  comparison: Comparison,
  drawn: BenchCharts | null = null,
): Promise<string> {
  const title = shorten(comparison.reason, 100);
  const sections = listSections(comparison, drawn && chartSection(drawn));
  const charts = drawn?.sections.flatMap((section) => section.charts) ?? [];
  return renderPage({ title, sections, extraStyle: comparisonStyle }, { charts });
}

/** Renders the body of the comparison, which other pages embed too. */
export function renderComparisonBody(comparison: Comparison, charts: Markup | null = null): Markup {
  return markup`${listSections(comparison, charts).map(([, , content]) => content)}`;
}

function listSections(comparison: Comparison, charts: Markup | null): PageSection[] {
  const warnings = renderList(comparison.warnings.slice(0, 100));
  return [
    ['verdict', 'Result', verdictSection(comparison)],
    ['gates', 'Gates', gateSection(comparison)],
    ['charts-section', 'Charts', charts],
    ['figures', 'Changes', renderChangeSection(comparison)],
    ['notes', 'Notes', warnings && renderSection('notes', 'Notes', warnings)],
    ['things', 'Compared', resultsSection(comparison)],
  ];
}

function verdictSection(comparison: Comparison): Markup {
  const { things, reason } = comparison;
  const [baseline, ...candidates] = things.map(({ label }) => renderValue(label, 200));
  const headlines = [...listOtherHeadlines(comparison).slice(0, 20), ...listUnequal(comparison)];
  return markup`<section id="verdict" class="verdict ${chooseTone(comparison)}">
<p class="about small">Compared with ${baseline}: ${candidates.map((each, at) => [at > 0 && ', ', each])}</p>
<h1><span class="word value">${shorten(reason, 300)}</span></h1>
${headlines.map((each) => markup`<p class="reason value">${each}</p>`)}
${renderRanking(comparison)}
</section>`;
}

function gateSection(comparison: Comparison): Markup | null {
  if (comparison.gates.length === 0) return null;
  return renderSection('gates', 'Gates', [
    renderNote(
      'A gate is missed if the regression exceeds its limit and is statistically significant.',
      'It is met if the intervals rule out such a regression, and inconclusive otherwise.',
    ),
    renderHtmlTable(buildGateTable(comparison, 20), { layout: ['narrow', 'stacked'] }),
  ]);
}

/** Renders the change of each metric in each cell, with its interval. */
export function renderChangeSection(comparison: Comparison): Markup {
  const { kind, rows, things } = comparison;
  const means =
    kind === 'runs'
      ? 'Values of the whole run, or means over repeated runs'
      : 'Geometric means over the rounds (arithmetic for errors and elections)';
  const reach = chooseAxisRange(rows);
  const plot: Column<ComparedMetric> = {
    title: `plot, ±${reach.toFixed(0)} %`,
    cell: (row) => ({ html: intervalPlot(row, reach) }),
  };
  // On a phone, the outcome is not beside the candidate's figure, so its title says whose it is.
  const candidate = things.length === 2 ? shorten(things[1]?.label ?? '', 40) : 'the candidate';
  const outcome = { ...outcomeColumn, title: `outcome for ${candidate}` };
  const columns = [metricColumn, outcome, ...listNumberColumns(comparison), plot];
  return renderSection('figures', 'Changes', [
    renderNote(
      `${means}. If an interval does not touch the dashed line (no change), the difference is statistically significant.`,
      comparison.basis,
      describeConfidence(comparison),
    ),
    renderHtmlTable(
      { ...buildChangeTable(comparison), columns },
      { layout: ['tall', 'stacked'], attributes: markup`class="compared"` },
    ),
  ]);
}

/**
 * Chooses an axis range that fits most intervals, so that a few wide ones do not flatten the
 * others.
 */
function chooseAxisRange(rows: readonly ComparedMetric[]): number {
  const far = rows
    .flatMap(({ change }) => (change?.kind === 'percent' ? [change.low, change.high] : []))
    .map((each) => Math.abs(each ?? Infinity))
    .sort((one, other) => one - other);
  const typical = far[Math.floor(0.8 * (far.length - 1))] ?? 10;
  return Math.min(100, Math.max(5, Math.ceil(typical / 5) * 5));
}

const width = 160;

/** Draws a confidence interval. It is decorative, because the row has the numbers. */
function intervalPlot({ change, verdict }: ComparedMetric, reach: number): Markup | null {
  if (change?.kind !== 'percent') return null;
  const at = (percent: number | null, open: number): string => {
    const shown = Math.max(-reach, Math.min(reach, percent ?? open));
    return ((width * (shown + reach)) / (2 * reach)).toFixed(1);
  };
  const color = verdict === 'better' || verdict === 'worse' ? verdict : 'none';
  return markup`<svg class="interval ${color}" viewBox="0 0 ${width} 16" preserveAspectRatio="none" aria-hidden="true">
<line class="zero" x1="${width / 2}" x2="${width / 2}" y1="0" y2="16"/>
<line class="reach" x1="${at(change.low, -reach)}" x2="${at(change.high, reach)}" y1="8" y2="8"/>
<rect class="at" x="${Number(at(change.estimate, 0)) - 2}" y="3" width="4" height="10"/></svg>`;
}

function resultsSection({ things }: Comparison): Markup {
  const renderPaths = (paths: readonly string[]): Child =>
    paths.slice(0, 50).map((each) => markup`<div>${clip(each, 300)}</div>`);
  const table = renderHtmlTable({
    rows: things,
    columns: [
      { title: 'name', kind: 'header', cell: ({ label }) => label },
      { title: 'verdict', cell: ({ valid }) => valid },
      { title: 'started', kind: 'label', cell: ({ startedAt }) => formatStartTime(startedAt) },
      { title: 'command', kind: 'code', cell: ({ command }) => command },
      { title: 'directory', kind: 'text', cell: ({ paths }) => ({ html: renderPaths(paths) }) },
    ],
  });
  return renderSection('things', 'Compared results', table);
}
