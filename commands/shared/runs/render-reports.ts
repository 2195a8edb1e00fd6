import { resolve } from 'node:path';
import { hasHost, tellHost } from '../../../core/host/host-exchange.ts';
import type { Reporter } from '../../../core/run/reporter.ts';
import type { Run } from '../../../core/run/run.ts';
import { charts } from '../../../reports/charts.ts';
import { reporters } from '../../../reports/index.ts';
import { renderAll } from '../../../reports/render-all.ts';
import { messageOf } from '../../../core/failure.ts';
import { type RunDirectory, tryWriteArtifacts } from '../../../results/run-directory.ts';

/**
 * Writes all reports into the run's directory. Returns one line for each that could not be rendered
 * or written.
 */
export function renderReports(run: Run, directory: RunDirectory): Promise<readonly string[]> {
  // In the container of a Mac, the installed canvas is that for macOS.
  tellHost({ kind: 'charts', directory: resolve(directory.path) });
  const chosen = Object.values(reporters).filter((each) => each !== charts || !hasHost());
  return renderWith(chosen, run, directory);
}

/** Writes what `renderReports` has left to the Mac. */
export function renderCharts(run: Run, directory: RunDirectory): Promise<readonly string[]> {
  return renderWith([charts], run, directory);
}

async function renderWith(
  chosen: readonly Reporter[],
  run: Run,
  directory: RunDirectory,
): Promise<readonly string[]> {
  const { artifacts, failures } = await renderAll(run, chosen);
  const renderErrors = failures.map(
    ({ reporter, error }) => `the report "${reporter}" could not be rendered: ${messageOf(error)}`,
  );
  return [...renderErrors, ...(await tryWriteArtifacts(directory, artifacts))];
}
