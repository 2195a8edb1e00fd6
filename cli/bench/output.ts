import type { BenchResult } from '../../benchmark/run/bench.ts';
import { exitCodeOf, exitCodes } from '../../core/verdict/exit-codes.ts';
import {
  renderBenchJunit,
  renderBenchMarkdown,
  buildBenchNotices,
} from '../shared/ci/bench-report.ts';
import { publishToGitHub } from '../shared/ci/github.ts';
import { type ReportFiles, writeFiles } from '../shared/ci/output-files.ts';
import { wantsColor } from '../shared/color.ts';
import type { CommandOutcome } from '../shared/outcome.ts';
import { formatBench } from './result-text.ts';

/** Writes a benchmark's CI files and annotations, and returns its terminal output and exit code. */
export async function outputBench(
  finished: BenchResult,
  { junit, markdown }: ReportFiles,
  { isGated, verbose }: { readonly isGated: boolean; readonly verbose: boolean },
): Promise<CommandOutcome> {
  const { valid: _, comparison, notCompared, notDrawn, interrupted, path, ...bench } = finished;
  const report = { bench, path, comparison };
  const summaryMarkdown = renderBenchMarkdown(report);
  const unwritten = await writeFiles([
    [junit, () => renderBenchJunit(report)],
    [markdown, () => summaryMarkdown],
  ]);
  await publishToGitHub({ notices: buildBenchNotices(report), summary: summaryMarkdown });
  const text = [
    formatBench(bench, { ...report, interrupted, problem: notDrawn, color: wantsColor(), verbose }),
    ...(notCompared === null ? [] : [`not compared: ${notCompared}`]),
  ];
  return {
    text: text.join('\n\n'),
    json: { path, ...bench, ...(comparison === null ? {} : { comparison }) },
    exitCode: chooseExitCode(finished, isGated),
    unwritten,
  };
}

/** An invalid round takes precedence over a failed measurement, and that over the comparison. */
function chooseExitCode(
  { valid, failures = [], comparison }: BenchResult,
  isGated: boolean,
): number {
  if (failures.length > 0 && valid !== 'invalid') return exitCodes.error;
  if (valid !== 'valid') return exitCodeOf(valid, true);
  if (comparison === null) return isGated ? exitCodes.unknown : exitCodes.valid;
  return comparison.exitCode;
}
