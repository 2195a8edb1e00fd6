import { join } from 'node:path';
import type { Results } from '../../core/run/run.ts';
import { exitCodes } from '../../core/verdict/exit-codes.ts';
import { resultsFile, writeJson } from '../../results/run-directory.ts';
import { rejectHistoryFileOptions } from '../../commands/check/settings.ts';
import { UsageError } from '../../core/failure.ts';
import { getNodeKind } from '../../core/cluster/world-traits.ts';
import { isHistoryFile } from '../../commands/shared/runs/history-file.ts';
import { reportBench } from './bench-report.ts';
import { type HistoryReportRequest, reportHistory } from './history-report.ts';
import { findResult } from '../../results/kinds.ts';
import { checkUnfinishedRun } from '../../commands/shared/runs/check-unfinished.ts';
import { openInBrowser } from '../shared/open-in-browser.ts';
import { renderReports } from '../../commands/shared/runs/render-reports.ts';
import { runJson } from '../run/run-json.ts';
import type { CommandOutcome } from '../shared/outcome.ts';
import { withRecords } from '../../commands/shared/runs/run-records.ts';
import {
  type SavedRun,
  admitRun,
  toRun,
  openRun,
  readStatusSamples,
} from '../../commands/shared/runs/open-run.ts';
import { writeReports } from '../../commands/explore/save.ts';
import { createExplorationOutcome } from '../explore/output.ts';
import { loadParts } from '../../plan/registry/parts.ts';
import { readExploration } from '../../commands/explore/read-exploration.ts';
import { formatWhole } from '../../reports/document/verbose.ts';
import { createRunDocument } from '../../reports/run-document.ts';
import { toStoredResults } from '../../results/format.ts';

export interface ReportRequest extends HistoryReportRequest {
  readonly store: string;
  readonly verbose: boolean;
}

/**
 * Generates the HTML report of the saved result or history file that `text` identifies, and
 * opens it in a browser if requested.
 */
export async function generateReport(
  text: string,
  request: ReportRequest,
): Promise<CommandOutcome> {
  if (isHistoryFile(text)) return reportHistory(text, request);
  rejectHistoryFileOptions(request.fileOptions, text);
  const found = await findResult(request.store, text, ['run', 'bench', 'exploration']);
  if (found.kind === 'bench') return reportBench(found.path, request);
  if (found.kind === 'exploration') return reportExploration(found.path, request);
  return reportRun(found.path, request);
}

async function reportExploration(path: string, { open }: ReportRequest): Promise<CommandOutcome> {
  const exploration = await readExploration(path);
  const unwritten = await writeReports(exploration);
  if (open && unwritten.length === 0) await openInBrowser(join(path, 'report.html'));
  return { ...createExplorationOutcome(exploration, true), exitCode: exitCodes.valid, unwritten };
}

async function reportRun(
  text: string,
  { store, open, system }: ReportRequest,
): Promise<CommandOutcome> {
  const opened = await openRun(store, text);
  const { saved, refusal } = await admitIfPossible(opened, system);
  const results = saved.results ?? (await checkAbortedRun(saved));
  const sampled = {
    ...toRun(saved, results),
    statusSamples: await readStatusSamples(saved.directory),
  };
  const canSimulate = refusal === undefined;
  const { run, problems: unrecorded } = await withRecords(sampled, saved.directory, {
    canSimulate,
  });
  // Without a story or a timeline, the rest of the report is still of use.
  const warnings = unrecorded.map((problem) => `warning: ${problem}`);
  const problems = await renderReports(run, saved.directory);
  const lacksTrace =
    !canSimulate &&
    getNodeKind(run.plan) === 'protocol' &&
    results.valid === 'invalid' &&
    !('messages' in run);
  const notes = lacksTrace ? [`the simulation was not repeated: ${refusal}`] : [];
  // After a failure, the page may still be the one that arrived with the run.
  if (open && problems.length === 0) await openInBrowser(join(saved.directory.path, 'report.html'));
  // The exit code reflects the rendering of the report, not the verdict.
  const exitCode = problems.length === 0 ? exitCodes.valid : exitCodes.error;
  return {
    text: [formatWhole(createRunDocument(run)), ...notes, ...warnings, ...problems].join('\n'),
    json: runJson(run),
    exitCode,
  };
}

/** A run that has results is reported without its system, if that is missing or cannot be trusted. */
async function admitIfPossible(
  saved: SavedRun,
  system: string | undefined,
): Promise<{ readonly saved: SavedRun; readonly refusal?: string }> {
  try {
    return { saved: await admitRun(saved, system) };
  } catch (error) {
    const isRequired = saved.results === undefined || system !== undefined;
    if (isRequired || !(error instanceof UsageError)) throw error;
    return { saved, refusal: error.message };
  }
}

/** Checks the history of an admitted run that was aborted before its verdict, and saves the results. */
export async function checkAbortedRun(saved: SavedRun): Promise<Results> {
  const results = await checkUnfinishedRun(saved, await loadParts(saved.test.plan));
  await writeJson(join(saved.directory.path, resultsFile), toStoredResults(results));
  return results;
}
