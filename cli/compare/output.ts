import {
  type CompareResult,
  buildComparisonCharts,
} from '../../benchmark/compare/command/compare.ts';
import { renderComparisonJunit } from '../../reports/comparison/junit.ts';
import { renderComparisonMarkdown } from '../../reports/comparison/markdown.ts';
import { renderComparisonPage } from '../../reports/comparison/page.ts';
import { formatComparison } from '../../reports/comparison/text.ts';
import { publishToGitHub } from '../shared/ci/github.ts';
import { buildComparisonNotices } from '../shared/ci/notices.ts';
import { type ReportFiles, writeFiles } from '../shared/ci/output-files.ts';
import { wantsColor } from '../shared/color.ts';
import type { CommandOutcome } from '../shared/outcome.ts';

export interface ComparisonFiles extends ReportFiles {
  readonly html: string | undefined;
  /** The command line, which the files record. */
  readonly command: string;
}

/**
 * Writes a comparison's CI files and annotations, and returns its terminal output and exit code.
 */
export async function outputComparison(
  { sources, ...comparison }: CompareResult,
  { markdown, junit, html, command }: ComparisonFiles,
  { verbose }: { readonly verbose: boolean },
): Promise<CommandOutcome> {
  const summaryMarkdown = renderComparisonMarkdown(comparison);
  const unwritten = await writeFiles([
    [markdown, () => summaryMarkdown],
    [junit, () => renderComparisonJunit(comparison, command)],
    [html, () => renderComparisonPage(comparison, buildComparisonCharts(sources))],
  ]);
  await publishToGitHub({ notices: buildComparisonNotices(comparison), summary: summaryMarkdown });
  return {
    text: formatComparison(comparison, { color: wantsColor(), verbose }),
    json: comparison,
    exitCode: comparison.exitCode,
    unwritten,
  };
}
