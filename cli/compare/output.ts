import {
  type CompareResult,
  buildComparisonCharts,
} from '../../commands/bench/compare/command/compare.ts';
import { renderComparisonJunit } from '../../reports/comparison/junit.ts';
import { renderComparisonMarkdown } from '../../reports/comparison/markdown.ts';
import { renderComparisonPage } from '../../reports/comparison/page.ts';
import { formatComparison } from '../../reports/comparison/text.ts';
import { buildComparisonNotices } from '../shared/ci/notices.ts';
import { wantsColor } from '../shared/color.ts';
import type { TestOutcome } from '../shared/outcome.ts';
import { exitCodes } from '../../core/verdict/exit-codes.ts';

/** Creates the outcome of a comparison. If it passed, its text begins with what it found. */
export function createComparisonOutcome(
  { sources, ...comparison }: CompareResult,
  { command, verbose }: { readonly command: string; readonly verbose: boolean },
): TestOutcome {
  const { exitCode, reason } = comparison;
  const hasPassed = exitCode === exitCodes.valid;
  return {
    exitCode,
    reason,
    hasOwnHeadline: hasPassed,
    text: formatComparison(comparison, { color: wantsColor(), verbose, omitsReason: !hasPassed }),
    json: comparison,
    renderJunit: (outcome) => renderComparisonJunit(comparison, command, outcome),
    renderMarkdown: (outcome) => renderComparisonMarkdown(comparison, outcome),
    renderHtml: () => renderComparisonPage(comparison, buildComparisonCharts(sources)),
    listNotices: () => buildComparisonNotices(comparison),
  };
}
