import { join } from 'node:path';
import { exitCodes } from '../../core/verdict/exit-codes.ts';
import { readBench } from '../../commands/bench/run/read-bench.ts';
import { openInBrowser } from '../shared/open-in-browser.ts';
import type { CommandOutcome } from '../shared/outcome.ts';
import { hasComparableSubjects } from '../../commands/bench/run/baseline.ts';
import { wantsColor } from '../shared/color.ts';
import { compareSubjects, renderReport } from '../../commands/bench/run/render.ts';
import { benchToSide } from '../../commands/bench/compare/bench-side.ts';
import { formatHeadline } from '../../reports/headline.ts';
import { createBenchDocument } from '../bench/document.ts';
import { getBenchOutcome } from '../../reports/benchmark/outcome.ts';
import { formatBrief } from '../../reports/document/blocks.ts';
import { formatVerbose } from '../../reports/document/verbose.ts';

/** Regenerates the report of a saved benchmark from its measurements. */
export async function reportBench(
  path: string,
  { open, verbose }: { readonly open: boolean; readonly verbose: boolean },
): Promise<CommandOutcome> {
  const bench = await readBench(path);
  const problem = await renderReport(bench, { path });
  if (open && problem === null) await openInBrowser(join(path, 'bench-report.html'));
  const comparison = hasComparableSubjects(bench) ? compareSubjects(bench, path) : null;
  const outcome = { path, comparison, interrupted: false, problem, color: wantsColor() };
  const { valid } = benchToSide(bench, { label: '', path, named: true });
  const verdict = getBenchOutcome({ ...bench, valid, comparison, notCompared: null }, false);
  const document = createBenchDocument(bench, outcome, verdict, []);
  const text = verbose ? formatVerbose(document, outcome) : formatBrief(document);
  const exitCode = problem === null ? exitCodes.valid : exitCodes.error;
  return {
    text: `${formatHeadline(verdict, outcome.color)}\n${text}`,
    json: { path, ...bench, ...(comparison === null ? {} : { comparison }) },
    exitCode,
  };
}
