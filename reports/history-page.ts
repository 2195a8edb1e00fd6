import type { Results } from '../core/run/run.ts';
import { buildRunCharts } from './charts/all.ts';
import { renderExplanationSection } from './explanation/section.ts';
import { plural } from './format.ts';
import { type Markup, markup } from './markup/markup.ts';
import { shorten } from '../core/visible-text.ts';
import { operationBlock } from './operations/block.ts';
import { formatErrors } from './outcomes.ts';
import { chartSection } from './page/chart-section.ts';
import type { PageSection } from './page/document.ts';
import { renderList, renderDetails } from './page/elements.ts';
import { renderPage } from './page/frame.ts';
import { renderLinearizationSection } from './page/linearization-section.ts';
import { checkerSection, metricsSection, verdictCard } from './page/sections.ts';
import { operationSection } from './page/stage-sections.ts';
import type { ReportInput } from './records.ts';

/** An externally recorded history and the result of checking it. */
export interface CheckedHistoryReport extends ReportInput {
  readonly results: Pick<Results, 'valid' | 'reason' | 'verdict' | 'stats'>;
  /** Description of how it was parsed and checked. */
  readonly about: string;
  readonly notes: readonly string[];
  /** Whether it has real timestamps. Without them there are no time charts. */
  readonly isTimed: boolean;
  /** The command that reproduces the check. */
  readonly command: string;
}

/**
 * Renders the complete HTML report for a checked history file, with only the sections that need no
 * data beyond the history and its verdict.
 */
export function historyPage(checked: CheckedHistoryReport): Promise<string> {
  const { name, results, isTimed, notes } = checked;
  const operations = isTimed ? operationBlock(checked) : null;
  const errors = formatErrors(results.stats) || 'no errors';
  const headline = { ...checked, about: `: ${checked.about}`, note: noteList(notes) };
  const sections: PageSection[] = [
    ['verdict', 'Verdict', verdictCard(headline)],
    ['explanation', 'What happened', renderExplanationSection(checked)],
    ['linearization', 'Linearization', renderLinearizationSection(results.verdict)],
    ['charts-section', 'Charts', isTimed ? chartSection(checked) : untimed()],
    ['timeline', 'Timeline', operations === null ? null : operationSection(operations)],
    ['figures', 'Metrics', isTimed ? metricsSection(checked, [['outcomes', errors]]) : null],
    ['checkers', 'Checkers', checkerSection(checked)],
  ];
  const title = `${results.valid}: ${shorten(name, 80)}`;
  const charts = isTimed ? buildRunCharts(checked) : [];
  return renderPage({ title, sections, source: name }, { charts, operations });
}

function noteList(notes: readonly string[]): Markup | null {
  if (notes.length === 0) return null;
  const summary = `${plural(notes.length, 'note')} on how it was read`;
  return renderDetails(summary, renderList(notes), 'small');
}

function untimed(): Markup {
  return markup`<section id="charts-section"><h2>Charts</h2><p class="faint">This history has no usable timestamps, so there are no charts over time.</p></section>`;
}
