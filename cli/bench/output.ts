import type { BenchResult } from '../../commands/bench/run/bench.ts';
import type { Bench } from '../../core/run/bench.ts';
import { type Outcome, exitCodes } from '../../core/verdict/exit-codes.ts';
import { describeCellById } from '../../reports/benchmark/cell-labels.ts';
import { plural } from '../../reports/format.ts';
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
  { isGated, verbose }: { readonly isGated: boolean; readonly verbose: boolean },
): TestOutcome {
  const { valid: _, comparison, notCompared, notDrawn, interrupted, path, ...bench } = finished;
  const report = { bench, path, comparison };
  const { exitCode, reason } = getBenchOutcome(finished, isGated);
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
    listNotices: () => buildBenchNotices(report),
  };
}

/** An invalid round takes precedence over a failed measurement, and that over the comparison. */
export function getBenchOutcome(
  bench: Bench & Pick<BenchResult, 'valid' | 'comparison' | 'notCompared'>,
  isGated: boolean,
): Outcome {
  const { valid, rounds, failures = [], comparison, notCompared } = bench;
  if (failures.length > 0 && valid !== 'invalid') {
    const planned = plural(rounds.length + failures.length, 'round');
    const reason = `${failures.length} of ${planned} could not be measured`;
    return { exitCode: exitCodes.error, reason };
  }
  if (valid !== 'valid') {
    const worst = rounds.find(({ verdict }) => verdict.valid === valid);
    const reason =
      worst === undefined
        ? 'the benchmark did not finish all its rounds'
        : `${describeCellById(bench, worst.cell)}, round ${worst.round}: ${worst.verdict.reason}`;
    return { exitCode: exitCodes[valid], reason };
  }
  if (comparison !== null) return comparison;
  if (!isGated)
    return {
      exitCode: exitCodes.valid,
      reason: `no wrong result in ${plural(rounds.length, 'round')} of measurement`,
    };
  const reason = `no gate could be evaluated: ${notCompared ?? 'there is nothing to compare'}`;
  return { exitCode: exitCodes.unknown, reason };
}
