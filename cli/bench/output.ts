import {
  type BenchOptions,
  type BenchResult,
  revokeBenchPass,
} from '../../commands/bench/run/bench.ts';
import { renderBenchJunit, buildBenchNotices } from '../shared/ci/bench-report.ts';
import { wantsColor } from '../shared/color.ts';
import type { TestOutcome } from '../shared/outcome.ts';
import { createBenchDocument } from './document.ts';
import { formatBrief } from '../../reports/document/blocks.ts';
import { formatVerbose } from '../../reports/document/verbose.ts';
import { formatMarkdown } from '../../reports/document/markdown.ts';

/** Creates the outcome of a benchmark. */
export function createBenchOutcome(
  finished: BenchResult,
  { verbose, margin }: { readonly verbose: boolean } & Pick<BenchOptions, 'margin'>,
): TestOutcome {
  const { exitCode, reason, ...measured } = finished;
  const { valid: _, comparison, notCompared, notDrawn, interrupted, path, ...bench } = measured;
  const report = { bench, path, comparison };
  const notes = notCompared === null ? [] : [`not compared: ${notCompared}`];
  const style = { color: wantsColor(), omitsReason: reason === comparison?.reason };
  const shown = { ...report, ...style, interrupted, problem: notDrawn };
  const document = createBenchDocument(bench, shown, { exitCode, reason }, notes);
  return {
    exitCode,
    reason,
    text: verbose ? formatVerbose(document, style) : formatBrief(document),
    json: { path, ...bench, ...(comparison === null ? {} : { comparison }) },
    renderJunit: (outcome) => renderBenchJunit(report, outcome),
    renderMarkdown: (outcome) => formatMarkdown(document, outcome),
    revokePass: (outcome) => revokeBenchPass(bench, { path, margin }, outcome),
    listNotices: () => buildBenchNotices(report),
  };
}
