import type { Results, Run } from '../../core/run/run.ts';
import { type RunOptions, createRunRequest } from '../run/run.ts';
import { recordRun } from '../shared/runs/saved-run.ts';

export type RecordedResult = Results & { readonly run: Run };

/** Like `run`, but renders no reports, which take much of the CPU time of a short run. */
export async function runWithoutReports(options: RunOptions): Promise<RecordedResult> {
  const { run } = await recordRun(await createRunRequest(options), {});
  return { ...run.results, run };
}
