// Adds what further runs have shown to the causes of a saved run.
import type { Results, Run } from '../../../core/run/run.ts';
import { maskData } from '../../../core/secrets/mask.ts';
import type { Cause } from '../../../core/verdict/cause.ts';
import {
  explanationFile,
  jsonArtifact,
  resultsFile,
  tryWriteArtifacts,
} from '../../../results/run-directory.ts';
import { removeInside } from '../../../core/host/files.ts';
import { toStoredResults } from '../../../results/format.ts';

export interface UpdatedRun<Saved> {
  readonly run: Saved;
  /** The files that could not be written. */
  readonly problems: readonly string[];
}

/** Replaces the cause of the same violation in `results.json`. The reports must be rendered afterwards. */
export async function saveCause<Saved extends Run>(
  run: Saved,
  cause: Cause,
): Promise<UpdatedRun<Saved>> {
  const causes = (run.results.causes ?? []).map((each) =>
    each.violation.id === cause.violation.id ? maskData(cause) : each,
  );
  const results: Results = { ...run.results, causes };
  const problems = await tryWriteArtifacts(run, [
    jsonArtifact(resultsFile, toStoredResults(results)),
  ]);
  // The saved story is outdated now.
  await removeInside(run.path, explanationFile).catch(() => undefined);
  return { run: { ...run, results }, problems };
}
