import { findMissingBudget } from '../../commands/shared/bugs/confirmation.ts';
import { type ReplayResult, revokeReplayPass } from '../../commands/replay/replay.ts';
import type { RunResult } from '../../commands/shared/runs/run-result.ts';
import { wilsonInterval } from '../../runner/verdict/confidence.ts';
import { shellQuote } from '../../core/host/shell-quote.ts';
import {
  type Document,
  detail,
  formatBrief,
  spacing,
  weights,
} from '../../reports/document/blocks.ts';
import { isRepeat } from '../../reports/document/repeats.ts';
import {
  type NextStep,
  createListRow,
  createLiteralRow,
  createNextRow,
  createRow,
} from '../../reports/document/rows.ts';
import { createRunDocument } from '../../reports/run-document.ts';
import { formatPath } from '../shared/project.ts';
import { plural } from '../../reports/format.ts';
import { buildCases } from '../../reports/junit.ts';
import { formatClassName, junitDocument } from '../../reports/junit-document.ts';
import { oneLine } from '../../reports/markup/one-line.ts';
import { withNodeNames } from '../../reports/node-names.ts';
import { type Outcome } from '../../core/verdict/exit-codes.ts';
import { runJson } from '../run/run-json.ts';
import { runNotices } from '../shared/ci/notices.ts';
import type { TestOutcome } from '../shared/outcome.ts';
import { formatFindingLines, listOtherFindings } from '../../reports/findings.ts';
import type { Run } from '../../core/run/run.ts';
import { formatVerbose } from '../../reports/document/verbose.ts';
import { formatMarkdown } from '../../reports/document/markdown.ts';

/** Creates the outcome of a replay. Its text is about the run that decided it. */
export function createReplayOutcome(
  replayed: ReplayResult,
  { command, verbose }: { readonly command: string; readonly verbose: boolean },
): TestOutcome {
  const { runs, notes, valid, reason, times, failures, interval, before, bug } = replayed;
  const worst = findWorstRun(replayed);
  // The reports for CI must not show the failure of a run that has only known bugs.
  const isExcused = worst?.valid === 'invalid' && valid !== 'invalid';
  const run = worst === undefined || isExcused ? undefined : withNodeNames(worst.run);
  const report = { replayed, run, command };
  const outcome = {
    exitCode: replayed.exitCode,
    reason: reason ?? (times === 1 ? run?.results.reason : undefined) ?? formatRate(replayed),
  };
  const document = createReplayDocument(report, outcome);
  return {
    ...outcome,
    text: verbose ? formatVerbose(document) : formatBrief(document),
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
    renderJunit: (final) => renderReplayJunit(report, final),
    renderMarkdown: (final) => formatMarkdown(document, final),
    revokePass: (final) => revokeReplayPass(runs, final),
    listNotices: () => (run === undefined ? [] : runNotices(run)),
  };
}

function listNotes({ runs, notes }: ReplayResult): string[] {
  return [...runs.flatMap(({ problems }) => problems), ...notes];
}

function hasRate({ times, before }: ReplayResult): boolean {
  return times > 1 || before !== undefined;
}

function createReplayDocument(report: ReplayReport, outcome: Outcome): Document {
  const { replayed, run } = report;
  const rate = formatRate(replayed);
  const notes = listNotes(replayed).filter((note) => !isRepeat(note, outcome.reason));
  const additions = [
    createRow('rate', hasRate(replayed) && rate !== outcome.reason ? rate : '', weights.caveat),
    createListRow('note', notes, weights.evidence),
  ];
  const next = chooseNextStep(report);
  const saved = replayed.runs.slice(0, 1);
  const reports = saved.map(({ path }) => createLiteralRow('report', `${path}/report.html`));
  const { blocks } =
    run === undefined
      ? { blocks: [spacing, ...additions, ...reports, createNextRow(next)] }
      : createRunDocument(run, { outcome, additions, next });
  // The terminal shows a run with only known bugs too.
  const excused = run === undefined ? findWorstRun(replayed) : undefined;
  const whole =
    excused === undefined ? [] : formatVerbose(createRunDocument(excused.run)).split('\n');
  const lines = [...listRuns(replayed.runs), ...whole];
  const runs = detail({ kind: 'preformatted', lines, only: 'terminal' });
  const again = detail({
    kind: 'literal',
    label: 'this replay',
    text: report.command,
    only: 'markdown',
  });
  return { outcome, subject: 'replay', blocks: [runs, ...blocks, again] };
}

function chooseNextStep({ replayed, run, command }: ReplayReport): NextStep {
  const { valid, confirmation, runs } = replayed;
  if (valid === 'invalid' && run !== undefined)
    return { command, purpose: 'once you have fixed the bug, to confirm that' };
  const budget = confirmation && findMissingBudget(confirmation);
  if (valid !== 'valid' && budget !== undefined) {
    const unlimited = command.replace(/ --budget[ =]\S+/u, '');
    return { command: `${unlimited} --budget ${budget}`, purpose: 'confirms the fix' };
  }
  if (valid !== 'valid') return { command, purpose: 'tries again' };
  const [{ plan } = {}] = runs;
  const system = plan?.systemFile === undefined ? plan?.system : formatPath(plan.systemFile.path);
  const words = ['dtest', 'campaign', ...(system === undefined ? [] : [shellQuote(system)])];
  return { command: words.join(' '), purpose: 'searches for other bugs' };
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
  const { reason, notes } = replayed;
  const rate = reason === undefined || hasRate(replayed) ? [formatRate(replayed)] : [];
  return [...(reason === undefined ? [] : [reason]), ...rate, ...notes];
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
