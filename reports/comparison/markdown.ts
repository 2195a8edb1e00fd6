import { cell } from '../markup/markdown-text.ts';
import { formatMarkdownTable } from '../table.ts';
import { verdictStyles } from '../verdict-marks.ts';
import type { Comparison, ComparedMetric } from '../../core/run/comparison.ts';
import { chooseTone, listOtherHeadlines } from './headlines.ts';
import { describeConfidence } from './format.ts';
import { buildGateTable, buildChangeTable, buildRankingTable } from './tables.ts';
import { type Outcome, exitCodes } from '../../core/verdict/exit-codes.ts';
import { formatMarkdownHeading } from '../headline.ts';

/**
 * Row limit for a pull request comment. Significant differences come first, so they are not cut
 * off.
 */
const maxRows = 40;

/** Renders a comparison as Markdown, for CI job summaries and pull request comments. */
export function renderComparisonMarkdown(
  comparison: Comparison,
  outcome: Outcome = comparison,
): string {
  const { emoji } = verdictStyles[chooseTone(comparison)];
  const reason = cell(outcome.reason, 500);
  // Without gates, a comparison of valid results passes whatever it finds, so the heading of a pass shows the finding.
  const heading =
    outcome.exitCode === exitCodes.valid
      ? `## ${emoji} ${reason}`
      : formatMarkdownHeading(outcome, reason);
  return `${heading}\n\n${renderComparisonDetails(comparison)}\n`;
}

/** Renders what follows the heading and the reason of a comparison. */
export function renderComparisonDetails(comparison: Comparison): string {
  const { things, warnings, basis } = comparison;
  const [baseline, ...candidates] = things;
  const parts = [
    ...listOtherHeadlines(comparison).map((each) => cell(each, 500)),
    `Baseline ${cell(baseline?.label ?? '')} against ${candidates.map(({ label }) => cell(label)).join(', ')}.`,
    formatMarkdownTable(buildGateTable(comparison, 3)),
    formatMarkdownTable(buildRankingTable(comparison)),
    ...rowTables(comparison),
    warnings
      .slice(0, 20)
      .map((each) => `- ${cell(each, 500)}`)
      .join('\n'),
    `${cell(basis, 1000)} ${describeConfidence(comparison)}`,
  ];
  return parts.filter((part) => part !== '').join('\n\n');
}

function rowTables(comparison: Comparison): readonly string[] {
  const { rows } = comparison;
  const format = (selected: readonly ComparedMetric[]): string =>
    formatMarkdownTable(buildChangeTable({ ...comparison, rows: selected }));
  const shown = rows.filter(({ verdict }) => verdict === 'better' || verdict === 'worse');
  const others = rows.filter((row) => !shown.includes(row));
  const rest = others.length - maxRows;
  const left = rest > 0 ? `\n\n…and ${rest} more without a significant difference.` : '';
  const all = format(others.slice(0, maxRows)) + left;
  const collapsed = `<details><summary>${others.length} without a significant difference</summary>\n\n${all}\n\n</details>`;
  return [format(shown.slice(0, 2 * maxRows)), shown.length === 0 || all === '' ? all : collapsed];
}
