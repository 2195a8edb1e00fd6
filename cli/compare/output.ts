import {
  type CompareResult,
  buildComparisonCharts,
} from '../../commands/bench/compare/command/compare.ts';
import { renderComparisonJunit } from '../../reports/comparison/junit.ts';
import { renderComparisonPage } from '../../reports/comparison/page.ts';
import { createComparisonDocument } from '../../reports/comparison/document.ts';
import { buildComparisonNotices } from '../shared/ci/notices.ts';
import { wantsColor } from '../shared/color.ts';
import type { TestOutcome } from '../shared/outcome.ts';
import { exitCodes } from '../../core/verdict/exit-codes.ts';
import { formatBrief } from '../../reports/document/blocks.ts';
import { formatVerbose } from '../../reports/document/verbose.ts';
import { formatMarkdown } from '../../reports/document/markdown.ts';

/** Creates the outcome of a comparison. If it passed, its text begins with what it found. */
export function createComparisonOutcome(
  { sources, ...comparison }: CompareResult,
  { command, verbose }: { readonly command: string; readonly verbose: boolean },
): TestOutcome {
  const { exitCode, reason } = comparison;
  const hasPassed = exitCode === exitCodes.valid;
  const style = { color: wantsColor(), omitsReason: !hasPassed };
  const document = createComparisonDocument(comparison, style);
  return {
    exitCode,
    reason,
    hasOwnHeadline: hasPassed,
    text: verbose ? formatVerbose(document, style) : formatBrief(document),
    json: comparison,
    renderJunit: (outcome) => renderComparisonJunit(comparison, command, outcome),
    renderMarkdown: (outcome) => formatMarkdown(document, outcome),
    renderHtml: (outcome) =>
      renderComparisonPage({ ...comparison, ...outcome }, buildComparisonCharts(sources)),
    listNotices: () => buildComparisonNotices(comparison),
  };
}
