import { join } from 'node:path';
import { exitCodes } from '../../core/verdict/exit-codes.ts';
import { readBench } from '../../benchmark/run/read-bench.ts';
import { openInBrowser } from '../shared/open-in-browser.ts';
import type { CommandOutcome } from '../shared/outcome.ts';
import { hasComparableSubjects } from '../../benchmark/run/baseline.ts';
import { wantsColor } from '../shared/color.ts';
import { compareSubjects, renderReport } from '../../benchmark/run/render.ts';
import { formatBench } from '../bench/result-text.ts';

/** Regenerates the report of a saved benchmark from its measurements. */
export async function reportBench(
  path: string,
  { open, verbose }: { readonly open: boolean; readonly verbose: boolean },
): Promise<CommandOutcome> {
  const bench = await readBench(path);
  const problem = await renderReport(bench, { path });
  if (open && problem === null) await openInBrowser(join(path, 'bench-report.html'));
  const comparison = hasComparableSubjects(bench) ? compareSubjects(bench, path) : null;
  const outcome = { path, comparison, interrupted: false, problem, color: wantsColor(), verbose };
  const exitCode = problem === null ? exitCodes.valid : exitCodes.error;
  return {
    text: formatBench(bench, outcome),
    json: { path, ...bench, ...(comparison === null ? {} : { comparison }) },
    exitCode,
  };
}
