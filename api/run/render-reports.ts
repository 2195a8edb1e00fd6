import type { Run } from '../../core/run/run.ts';
import { reporters } from '../../reports/index.ts';
import { renderAll } from '../../reports/render-all.ts';
import { messageOf } from '../../core/failure.ts';
import { type RunDirectory, tryWriteArtifacts } from '../../results/run-directory.ts';

/**
 * Writes all reports into the run's directory. Returns one line for each that could not be rendered
 * or written.
 */
export async function renderReports(run: Run, directory: RunDirectory): Promise<readonly string[]> {
  const { artifacts, failures } = await renderAll(run, Object.values(reporters));
  const renderErrors = failures.map(
    ({ reporter, error }) => `the report "${reporter}" could not be rendered: ${messageOf(error)}`,
  );
  return [...renderErrors, ...(await tryWriteArtifacts(directory, artifacts))];
}
