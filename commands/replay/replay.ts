import { decide } from '../../core/verdict/decision.ts';
import type { Validity } from '../../core/verdict/verdict.ts';
import { worldTraits } from '../../core/cluster/world-traits.ts';
import { countSentOperations } from '../../runner/schedule/explicit-plan.ts';
import type { LostFault } from '../../runner/schedule/schedule.ts';
import type { Recurrence } from '../../runner/verdict/rates.ts';
import { type Interval, wilsonInterval } from '../../runner/verdict/confidence.ts';
import { validateOptions } from '../../plan/options/accept.ts';
import type { Given } from '../../core/options/option.ts';
import type { RunResult } from '../shared/runs/run-result.ts';
import type { ProgressOptions } from '../../plan/options/progress-options.ts';
import { withLocalFallback } from '../shared/runs/local-fallback.ts';
import type { WorldChooser } from '../../plan/worlds/worlds.ts';
import { createBudget } from '../../plan/options/budget.ts';
import { isBugFile } from '../shared/bugs/project-bugs.ts';
import { planRepetitionOf } from './recorded-rate.ts';
import {
  type ReplayedBug,
  describeBugs,
  judgeRun,
  markAsFixed,
  summarizeBug,
} from './bug-outcome.ts';
import { openBug } from './bug-source.ts';
import { compareWithSaved } from './compare-runs.ts';
import {
  type RepetitionFacts,
  everyRunIsValid,
  replayConditions,
  summarizeLosses,
} from './conditions.ts';
import { type FixCheck, confirmFix } from './confirm-fix.ts';
import {
  type Confirmation,
  describeConfirmation,
  isConfirmed,
} from '../shared/bugs/confirmation.ts';
import { isForeignHistory } from '../../results/kinds.ts';
import { revokeRunPass } from '../shared/runs/saved-run.ts';
import {
  type Outcome,
  exitCodeAfterFailedWrite,
  exitCodeOf,
  exitCodes,
} from '../../core/verdict/exit-codes.ts';
import { openCopiedHistory } from './copied-history.ts';
import { openFile } from './history-source.ts';
import { type ReplayChoices, findHistoryOption, replayOptions } from './options.ts';
import { findRecurrence } from './recurrence.ts';
import { type Series, createRepeater } from './repeater.ts';
import { type ReplaySource, openSaved } from './saved-source.ts';
import { writeSchedule } from './schedule-file.ts';

/** The options of `replay`: the flags of `dtest replay` in camel case, and progress callbacks. */
export interface ReplayOptions extends Given<typeof replayOptions>, ProgressOptions {
  /**
   * The run's directory or name, `latest`, a bug file, a history file, or a Jepsen directory. Add `#2`
   * for the second bug of a run. Default: `latest`.
   */
  readonly run?: string;
}

/** The results of replaying a saved run. */
export interface ReplayResult {
  /** The worst verdict of all runs, or `unknown` if they passed but did not repeat the whole record. */
  readonly valid: Validity;
  /** The exit code of `dtest replay`, which also tells a missed threshold. */
  readonly exitCode: number;
  /** Why the verdict is not that of the runs, or what it means for the bug. Absent if the runs say it all. */
  readonly reason?: string;
  /** The number of runs, including the simulated ones that only served to confirm a fix and are not in `runs`. */
  readonly times: number;
  readonly failures: number;
  /** How many of `times` had no verdict, or did not count for the confirmation of a fix. Absent if none. */
  readonly inconclusive?: number;
  /** The 95% Wilson confidence interval of the failure rate, among the runs that are not `inconclusive`. */
  readonly interval: Interval;
  /** How often the saved failure recurred in `shrink` and in earlier, unchanged replays. Absent if none is known. */
  readonly before?: Recurrence;
  /** The bug that the replay looked for. Absent unless a failure was replayed. */
  readonly bug?: ReplayedBug;
  /** Present if the bug did not recur, and further runs were to show that it is gone. */
  readonly confirmation?: Confirmation;
  /** The recorded faults that could not be injected as they were. Absent if there are none. */
  readonly lostFaults?: readonly LostFault[];
  /** With `lostFaults`: a schedule of all recorded faults, to edit and pass as `nemesisFile`. */
  readonly schedulePath?: string;
  /** What was changed or not carried over, whether the history was the same, and how strong a pass is. */
  readonly notes: readonly string[];
  /** The runs that were saved. */
  readonly runs: readonly RunResult[];
}

/**
 * Replays a saved run, a remembered bug or a history, and counts how often the failure reproduces. If
 * it confirms the fix of a remembered bug, it marks that bug's file as fixed.
 */
export async function replay(call: ReplayOptions = {}): Promise<ReplayResult> {
  return withLocalFallback(call, (chooseWorld) => replayInWorld(call, chooseWorld));
}

async function replayInWorld(
  call: ReplayOptions,
  chooseWorld: WorldChooser,
): Promise<ReplayResult> {
  const { run = 'latest', signal, onProgress, onNote, ...given } = call;
  const options = validateOptions(replayOptions, given);
  // Only validates it, before the first run.
  createBudget(options.budget);
  const progress = { signal, onProgress, onNote };
  const source = await openSeries(run, options, chooseWorld, progress);
  const { saved, followed, losses, notes } = source;
  // A difference may keep the nodes from starting, and the replay then has no result with these notes.
  for (const note of notes) onNote?.(note);
  const replays =
    saved && followed
      ? await findRecurrence(saved.test, options.store, source.plan.world, followed.bug)
      : undefined;

  const repeater = createRepeater(source, options, progress, chooseWorld);
  const { runs } = repeater;
  for (let turn = 1; turn <= options.times && signal?.aborted !== true; turn++)
    await repeater.repeat(planRepetitionOf(source, turn));
  const [first] = runs;
  const schedulePath =
    first && losses.length > 0 ? await writeSchedule(source, first.path) : undefined;
  const comparison = first && compareWithSaved(source, first);
  notes.push(...(comparison?.notes ?? []).filter((note) => !notes.includes(note)));
  const divergedFrom = followed && comparison?.divergedFrom;
  const isAnotherRun = comparison?.isSame !== true && divergedFrom === undefined;
  const hasPassed = losses.length === 0 && runs.every((each) => isPass(source, each, isAnotherRun));
  const context = { source, replays, repetitions: runs.length, options, progress };
  const check =
    followed && isAnotherRun && hasPassed
      ? await confirmFix({ ...context, followed }, repeater)
      : undefined;
  const { valid, unmet } = decide(replayConditions, {
    times: Math.max(options.times, runs.length),
    repetitions: runs.map((each) => describeRepetition(source, each, isAnotherRun)),
    losses,
    schedulePath,
    divergedFrom,
    confirmation: check?.confirmation,
    whyAborted: check?.whyAborted,
  });
  const [problem] = unmet;
  const times = runs.length + (check?.unsavedRuns ?? 0);
  const failures = runs.filter((each) => each.valid === 'invalid').length;
  const inconclusive =
    runs.filter((each) => isWithoutVerdict(source, each)).length +
    (check?.unsavedInconclusive ?? 0);
  const bugs = followed && describeBugs(followed, runs, comparison?.isSame !== true);
  const proof = valid === 'valid' && check ? describeConfirmation(check.confirmation) : undefined;
  const hidden = valid === 'unknown' ? explainHiddenBug(source, runs) : undefined;
  const reason =
    problem && problem.id !== everyRunIsValid.id
      ? problem.reason
      : (proof ?? bugs?.reason ?? hidden);
  notes.push(...describeSearch(source, valid, check), ...(bugs?.notes ?? []));
  if (valid === 'valid' && check && isConfirmed(check.confirmation))
    notes.push(...(await markAsFixed(source)));
  const exitCode = chooseExitCode(valid, runs);
  // The summary names the page of the first run, which must not look like a confirmed fix.
  if (valid === 'unknown' && reason !== undefined)
    notes.push(...(await revokeReplayPass(runs.slice(0, 1), { exitCode, reason })));
  return {
    valid,
    exitCode,
    ...(reason !== undefined && { reason }),
    times,
    failures,
    ...(inconclusive > 0 && { inconclusive }),
    interval: wilsonInterval(failures, times - inconclusive),
    ...(replays && { before: replays }),
    ...(followed && { bug: summarizeBug(followed, runs) }),
    ...(check && { confirmation: check.confirmation }),
    ...(losses.length > 0 && { lostFaults: losses }),
    ...(schedulePath !== undefined && { schedulePath }),
    notes,
    runs,
  };
}

/** Saves in the runs that have passed that their replay has not. Resolves with the write errors. */
export async function revokeReplayPass(
  runs: readonly RunResult[],
  outcome: Outcome,
): Promise<readonly string[]> {
  const problems: string[] = [];
  for (const { run, exitCode } of runs)
    if (exitCode === exitCodes.valid) problems.push(...(await revokeRunPass(run, outcome)));
  return problems;
}

function chooseExitCode(valid: Validity, runs: readonly RunResult[]): number {
  const areMet = runs.every(({ thresholds }) => thresholds.every(({ met }) => met));
  const isSaved = runs.every(({ exitCode }) => exitCode !== exitCodes.error);
  const exitCode = exitCodeOf(valid, areMet);
  return isSaved ? exitCode : exitCodeAfterFailedWrite(exitCode);
}

async function openSeries(
  run: string,
  options: ReplayChoices,
  chooser: WorldChooser,
  progress: ProgressOptions,
): Promise<Series> {
  const dropped = new Set<string>();
  const open = async (): Promise<ReplaySource> => {
    if (isBugFile(run)) return openBug(run, options, chooser, progress);
    const isHistory = isForeignHistory(options.store, run);
    const copy = isHistory ? await openCopiedHistory(run) : undefined;
    if (isHistory && (copy === undefined || findHistoryOption(options) !== undefined))
      return openFile(run, options, chooser, copy);
    return openSaved(run, options, (what) => dropped.add(what), { ...progress, chooser, copy });
  };
  const source = await open();
  const notCarriedOver = [...summarizeLosses(source.losses), ...dropped];
  const notes = [...source.notes, ...notCarriedOver.map((what) => `not carried over: ${what}`)];
  return { ...source, notes, path: source.saved?.directory.path ?? run, notCarriedOver };
}

/**
 * Whether a repetition leaves the verdict to the others. A known bug is not what this replay asks
 * about. Some seeds of a remembered plan are inconclusive, as in a campaign, and so is a run in which
 * a known bug may have hidden this one. Neither matters if a search for the bug follows.
 */
function isPass({ followed, plan }: ReplaySource, run: RunResult, isAnotherRun: boolean): boolean {
  if (followed === undefined) return run.valid === 'valid';
  const outcome = judgeRun(run, followed).kind;
  // A shortened run lacks most of its faults, so without its failure it proves nothing either way.
  if (run.plan.cut !== undefined && run.valid === 'unknown') return isAnotherRun;
  if (outcome !== 'inconclusive') return outcome === 'passed';
  const isHiddenInSimulator = run.valid === 'invalid' && worldTraits[plan.world].isDeterministic;
  return isAnotherRun && (followed.file !== undefined || isHiddenInSimulator);
}

/** A run that shows a remembered doubt is unknown, but it counts for the rate of that doubt. */
function isWithoutVerdict({ followed }: ReplaySource, run: RunResult): boolean {
  return run.valid === 'unknown' && (followed && judgeRun(run, followed).kind) !== 'recurred';
}

function describeRepetition(
  source: ReplaySource,
  run: RunResult,
  isAnotherRun: boolean,
): RepetitionFacts {
  const { followed } = source;
  const outcome = followed && judgeRun(run, followed);
  const own = outcome !== undefined && 'reason' in outcome ? 'unknown' : run.valid;
  return {
    valid: isPass(source, run, isAnotherRun) ? 'valid' : own,
    reason: run.reason,
    interrupted: run.interrupted,
    unsent: countUnsent(source, run),
  };
}

/** The runs of such a replay are listed as valid or invalid, which would not explain its verdict. */
function explainHiddenBug(
  { followed }: ReplaySource,
  runs: readonly RunResult[],
): string | undefined {
  if (followed === undefined) return undefined;
  for (const run of runs) {
    const outcome = judgeRun(run, followed);
    if (outcome.kind === 'undetectable')
      return `no run can show the saved data race, because ${outcome.reason}`;
    if (run.valid !== 'invalid') continue;
    if (outcome.kind === 'inconclusive')
      return `the saved failure did not recur, but ${outcome.reason}`;
    if (outcome.kind === 'doubt' && outcome.reason !== run.reason) return outcome.reason;
  }
  return undefined;
}

function describeSearch(
  { followed }: ReplaySource,
  valid: Validity,
  check: FixCheck | undefined,
): string[] {
  if (check?.suspectSeed !== undefined) {
    return [
      `the saved seed now passes, but seed ${check.suspectSeed} does not (seeds that passed: ${check.confirmation.passes})`,
    ];
  }
  if (followed === undefined || valid !== 'valid' || check !== undefined) return [];
  return [
    'the saved failure did not recur, which does not prove a fix; the same history now passes its checks',
  ];
}

function countUnsent({ sent, isGenerated }: ReplaySource, { run, plan, stats }: RunResult): number {
  if (plan.operations === undefined && !(isGenerated === true && plan.ops === sent)) return 0;
  const mainEndNs = Math.round(1e6 * stats.durationMs);
  return Math.max(0, sent - countSentOperations({ ...run, mainEndNs }));
}
