import type { ReplayResult } from '../../api/replay/replay.ts';
import type { RunResult } from '../../api/run/run-result.ts';
import { wilsonInterval } from '../../runner/verdict/confidence.ts';
import { plural } from '../../reports/format.ts';
import { buildCases } from '../../reports/junit.ts';
import { formatClassName, junitDocument } from '../../reports/junit-document.ts';
import { markdownText } from '../../reports/markdown.ts';
import { cell, fenced } from '../../reports/markup/markdown-text.ts';
import { oneLine } from '../../reports/markup/one-line.ts';
import { withNodeNames } from '../../reports/node-names.ts';
import { formatSummary } from '../../reports/summary.ts';
import {
  type Outcome,
  exitCodeAfterFailedWrite,
  exitCodeOf,
  exitCodes,
} from '../../core/verdict/exit-codes.ts';
import { runJson } from '../run/run-json.ts';
import { runNotices } from '../shared/ci/notices.ts';
import type { TestOutcome } from '../shared/outcome.ts';
import { formatFindingLines, listOtherFindings } from '../../reports/findings.ts';
import { formatMarkdownHeading } from '../../reports/headline.ts';
import type { Run } from '../../core/run/run.ts';

/** Creates the outcome of a replay. Its text is the summary of a single run, or one line for each of several. */
export function createReplayOutcome(
  replayed: ReplayResult,
  { command, verbose }: { readonly command: string; readonly verbose: boolean },
): TestOutcome {
  const { runs, notes, valid, reason, times, failures, interval, before, bug } = replayed;
  const worst = findWorstRun(replayed);
  // The reports for CI must not show the failure of a run that has only known bugs.
  const isExcused = worst?.valid === 'invalid' && valid !== 'invalid';
  const run = worst === undefined || isExcused ? undefined : withNodeNames(worst.run);
  const only = times === 1 && reason === undefined ? worst : undefined;
  // A list of runs shows that a failure recurred. Any other failure needs its story.
  const isExplained = valid === 'invalid' && (reason !== undefined || times > runs.length);
  // With other bugs, the headline and the story may be about different ones, so the run's own reason is shown.
  const isSingleStory = isExplained && runs.length === 1 && (bug?.others.length ?? 0) === 0;
  const lines = [
    ...(only !== undefined || isSingleStory ? [] : listRuns(runs)),
    ...(worst !== undefined && (only !== undefined || isExplained)
      ? [formatSummary(worst.run, { brief: !verbose, omitsVerdict: true })]
      : []),
    ...(times > 1 || before !== undefined ? [formatRate(replayed)] : []),
  ];
  const met = runs.every(({ thresholds }) => thresholds.every((each) => each.met));
  const unwritten = runs.flatMap(({ problems }) => problems);
  const isSaved = runs.every(({ exitCode }) => exitCode !== exitCodes.error);
  const exitCode = exitCodeOf(valid, met);
  const report = { replayed, run, command };
  return {
    exitCode: isSaved ? exitCode : exitCodeAfterFailedWrite(exitCode),
    reason: reason ?? (only && run?.results.reason) ?? formatRate(replayed),
    text: [...lines, ...notes, ...unwritten].join('\n'),
    json: {
      schema: 2,
      times,
      failures,
      ...(replayed.inconclusive !== undefined && { inconclusive: replayed.inconclusive }),
      interval,
      ...(before && { before }),
      ...(bug && { bug }),
      ...(replayed.confirmation && { confirmation: replayed.confirmation }),
      valid,
      ...(reason !== undefined && { reason }),
      ...(replayed.lostFaults && {
        lostFaults: replayed.lostFaults,
        schedulePath: replayed.schedulePath,
      }),
      notes,
      runs: runs.map(({ run }) => runJson(run)),
    },
    renderJunit: (outcome) => renderReplayJunit(report, outcome),
    renderMarkdown: (outcome) => renderReplayMarkdown(report, outcome),
    listNotices: () => (run === undefined ? [] : runNotices(run)),
  };
}

/** Returns the run that decided the verdict. One that shows only known bugs decides nothing. */
function findWorstRun({ runs, valid, bug }: ReplayResult): RunResult | undefined {
  const other = bug?.failures === 0 ? bug.others.find(({ isKnown }) => !isKnown) : undefined;
  const isDeciding = (run: RunResult): boolean =>
    other === undefined
      ? bug?.path === undefined || valid !== 'invalid' || run.path === bug.path
      : run.path === other.path;
  return (
    runs.find((run) => run.valid === valid && run.exitCode !== 0 && isDeciding(run)) ?? runs[0]
  );
}

function listRuns(runs: ReplayResult['runs']): string[] {
  const fallback = runs[0]?.facts.worldFallback;
  return [
    ...(typeof fallback === 'string' ? [`warning: ${oneLine(fallback, 800)}`] : []),
    ...runs.flatMap((run, at) => [
      `${at + 1}. ${run.valid}: ${run.reason} (${run.path})`,
      ...formatFindingLines(listOtherFindings(run)).map((line) => `   ${oneLine(line, 800)}`),
    ]),
  ];
}

type Counts = Pick<ReplayResult, 'times' | 'failures' | 'inconclusive' | 'before'> & {
  readonly bug?: { readonly failures: number };
};

/** Formats how often the failure recurred. An inconclusive run could not have shown it, and is no part of the rate. */
export function formatRate({ bug, before, inconclusive = 0, ...all }: Counts): string {
  const failures = bug?.failures ?? all.failures;
  const times = all.times - inconclusive;
  if (times === 0) return `${plural(inconclusive, 'run')} had no verdict`;
  const rest = [
    ...(all.failures > failures
      ? [`; ${all.failures - failures} failed only with other bugs`]
      : []),
    ...(inconclusive > 0 ? [`; ${inconclusive} more had no verdict`] : []),
  ].join('');
  if (before !== undefined) {
    return `failed ${before.failures} of ${before.times} times before, and ${failures} of ${times} now${rest}`;
  }
  const { low, high } = wilsonInterval(failures, times);
  const percent = (share: number): string => `${(100 * share).toFixed(0)} %`;
  const confidence = `95 % confidence ${percent(low)} to ${percent(high)}`;
  return `failed ${failures} of ${times} times: ${percent(failures / times)}, ${confidence}${rest}`;
}

/** The reports for CI show the replay as a whole, and the details of its worst run. */
interface ReplayReport {
  readonly replayed: ReplayResult;
  /** Absent if the replay ended before its first run, or if that run has only known bugs. */
  readonly run: Run | undefined;
  readonly command: string;
}

function listRemarks({ replayed }: ReplayReport): string[] {
  const { reason, times, before, notes } = replayed;
  const hasRate = reason === undefined || times > 1 || before !== undefined;
  const rate = hasRate ? [formatRate(replayed)] : [];
  return [...(reason === undefined ? [] : [reason]), ...rate, ...notes];
}

function renderReplayMarkdown(report: ReplayReport, outcome: Outcome): string {
  return [
    formatMarkdownHeading(outcome, 'replay'),
    listRemarks(report)
      .map((line) => `- ${cell(line, 2000)}`)
      .join('\n'),
    fenced(report.command),
    report.run === undefined ? '' : markdownText(report.run),
  ].join('\n\n');
}

function renderReplayJunit(report: ReplayReport, outcome: Outcome): string {
  const { replayed, run, command } = report;
  const { runs, valid } = replayed;
  const remarks = listRemarks(report);
  const text = remarks.join('\n');
  const problem = { kind: 'failure', type: valid, message: remarks[0] ?? '', text } as const;
  return junitDocument({
    name: run === undefined ? 'replay' : `replay-${run.name}`,
    className:
      run === undefined ? 'dtest.replay' : formatClassName(run.plan.system, run.plan.workload),
    outcome,
    startedAt: runs[0]?.startedAt ?? '',
    seconds: runs.reduce((sum, { stats }) => sum + stats.durationMs / 1000, 0),
    properties: { command },
    cases: [
      { name: 'replay', problem: valid === 'valid' ? null : problem },
      ...(run === undefined ? [] : buildCases(run)),
    ],
    output: [text, ...runs.flatMap(({ findings }) => formatFindingLines(findings))].join('\n'),
  });
}
