import { join } from 'node:path';
import type { Results } from '../../core/run.ts';
import { formatSummary } from '../../reports/summary.ts';
import type { Execution } from '../../runner/execute.ts';
import { noPhaseFinished } from '../../runner/phases/outcomes.ts';
import { abortedReason } from '../../results/saved-results.ts';
import { exitCodes } from '../../core/exit-codes.ts';
import { resultsFile, writeJson } from '../../results/run-directory.ts';
import { rejectHistoryFileOptions } from '../../api/check/settings.ts';
import { isHistoryFile } from '../../api/run/history-file.ts';
import { reportBench } from './bench-report.ts';
import { type HistoryReportRequest, reportHistory } from './history-report.ts';
import { locateResult } from '../../benchmark/compare/command/sources.ts';
import { checkRun } from '../../api/run/saved-run.ts';
import { openInBrowser } from '../shared/open-in-browser.ts';
import { renderReports } from '../../api/run/render-reports.ts';
import { runJson } from '../run/run-json.ts';
import type { CommandOutcome } from '../shared/outcome.ts';
import { withRecords } from '../../api/run/run-records.ts';
import { type SavedRun, toRun, openRun, readStatusSamples } from '../../api/run/open-run.ts';

export interface ReportRequest extends HistoryReportRequest {
  readonly store: string;
}

/**
 * Generates the HTML report of the saved run, benchmark or history file that `text` identifies, and
 * opens it in a browser if requested.
 */
export async function generateReport(
  text: string,
  request: ReportRequest,
): Promise<CommandOutcome> {
  if (isHistoryFile(text)) return reportHistory(text, request);
  rejectHistoryFileOptions(request.fileOptions, text);
  const found = await locateResult(request.store, text);
  if (found?.kind === 'bench') return reportBench(found.path, request);
  return reportRun(text, request);
}

async function reportRun(text: string, { store, open }: ReportRequest): Promise<CommandOutcome> {
  const saved = await openRun(store, text);
  const results = saved.results ?? (await checkAbortedRun(saved));
  const sampled = {
    ...toRun(saved, results),
    statusSamples: await readStatusSamples(saved.directory),
  };
  const run = await withRecords(sampled, saved.directory);
  const problems = await renderReports(run, saved.directory);
  if (open) await openInBrowser(join(saved.directory.path, 'report.html'));
  // The exit code reflects the rendering of the report, not the verdict.
  const exitCode = problems.length === 0 ? exitCodes.valid : exitCodes.error;
  return { text: [formatSummary(run), ...problems].join('\n'), json: runJson(run), exitCode };
}

/** Checks the history of a run that was aborted before its verdict, and saves the results. */
export async function checkAbortedRun(saved: SavedRun): Promise<Results> {
  let lastNs = 0;
  for (const { timeNs } of saved.history.events()) lastNs = timeNs;
  const { plan } = saved.test;
  const execution: Execution = {
    history: saved.history,
    statusSamples: await readStatusSamples(saved.directory),
    mainEndNs: Math.min(lastNs, plan.timeMs * 1e6),
    facts: saved.test.facts,
    phases: noPhaseFinished,
    outside: [],
    unissued: 0,
    cutShort: abortedReason,
    invariantViolations: [],
  };
  const checked = await checkRun(plan, execution, { directory: saved.directory });
  const results = { ...checked, isAborted: true } as const;
  await writeJson(join(saved.directory.path, resultsFile), { schema: 1, ...results });
  return results;
}
