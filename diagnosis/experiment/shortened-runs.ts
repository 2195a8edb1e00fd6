// Turns the runs of a seed whose faults stopped early into the experiment of a cause.
import {
  type Cause,
  type FaultAct,
  type FaultExperiment,
  isStorageLink,
} from '../../core/verdict/cause.ts';
import { isDoubt } from '../bugs/identity.ts';
import { type RememberedBug, findRemembered, isFollowed } from '../bugs/matching.ts';
import type { RunBug, ShownBug } from '../bugs/run-bugs.ts';
import type { RunCut } from '../../core/run/run.ts';
import { chooseLimit } from './bisect.ts';

/** All that the experiment needs to know of one run. It is plain JSON. */
export interface ShortenedRun {
  /** The acts that its faults were allowed, in order. */
  readonly acts: readonly FaultAct[];
  readonly bugs: readonly ShortenedRunBug[];
  /** Whether a check or the run itself could not finish, so that it may have had any bug. */
  readonly hasGap: boolean;
}

export interface ShortenedRunBug
  extends
    ShownBug,
    Pick<RunBug, 'summary'>,
    Pick<FaultExperiment, 'faults' | 'followsFinalRestart'> {
  /** When it showed. Absent for an outage, which a later fault can still make last. */
  readonly atNs?: number | undefined;
  /** Set if clients or replicas saw something wrong. A run lists only the first of those as a bug. */
  readonly isWrongResult?: true;
  /** Set if the records link it to what a fault did to a file. */
  readonly isStorageFailure?: true;
}

export interface ExperimentSubject {
  /** The bug of the saved run. */
  readonly bug: ShownBug & Pick<RunBug, 'summary'>;
  /** The bugs of the project. One with the same symptom must not pass for this one. */
  readonly remembered: readonly RememberedBug[];
  /** The planned length of the workload. */
  readonly timeMs: number;
  /** The run with all acts, if that was recorded when it was saved. */
  readonly whole?: ShortenedRun | undefined;
  /** Runs the seed. Resolves with undefined to end the experiment. */
  readonly run: (cut: RunCut) => Promise<ShortenedRun | undefined>;
}

/** After the violation and the last act, the workload goes on for this share of its time, which is two elections of a slow program. */
const aftermathShare = 1 / 8;

/** These suffice if one of the first thousand acts is the last needed one, and precedes the violation. */
export const maxExperimentRuns = 13;

/** Resolves with undefined if the seed does not repeat its failure, or if the experiment ends before it has shown anything. */
export async function findNeededAct(
  subject: ExperimentSubject,
): Promise<FaultExperiment | undefined> {
  const whole = subject.whole ?? (await subject.run({ maxActs: Infinity }));
  const original = whole && findSameBug(whole, subject);
  if (whole === undefined || original === undefined) return undefined;
  const { acts } = whole;
  const likely = acts.filter(({ atNs }) => atNs <= (original.atNs ?? Infinity)).length;
  let shortest = { limit: acts.length, bug: original };
  let longest: { readonly limit: number; readonly run: ShortenedRun } | undefined;
  const chooseNext = (): number | undefined =>
    chooseLimit({ passing: longest?.limit, failing: shortest.limit }, likely);
  let runs = 1;
  for (let limit = chooseNext(); limit !== undefined; limit = chooseNext()) {
    const workloadEndNs = chooseWorkloadEnd(original, acts, limit, subject.timeMs);
    const cut = { maxActs: limit, workloadEndNs };
    const run = runs < maxExperimentRuns ? await subject.run(cut) : undefined;
    if (run === undefined) break;
    runs++;
    const isSameUntilViolation = original.atNs !== undefined && limit >= likely;
    const bug =
      findSameBug(run, subject) ??
      findUncoveredWrongResult(run, original, subject) ??
      (isSameUntilViolation && mayBeUnlisted(original, run) ? original : undefined);
    if (bug !== undefined) shortest = { limit, bug };
    else if (run.hasGap) break;
    else longest = { limit, run };
  }
  const shown = { runs, ...describeShortest(shortest.bug, original) };
  const act = acts[shortest.limit - 1];
  if (act === undefined) return { outcome: 'no-fault', ...shown };
  if (chooseNext() !== undefined)
    return shortest.limit === acts.length ? undefined : { outcome: 'unfinished', act, ...shown };
  const otherBug = longest?.run.bugs.find((each) => !isDoubt(each))?.title;
  return { outcome: 'last-needed', act, ...shown, ...(otherBug !== undefined && { otherBug }) };
}

/**
 * A run has to do only the damage that the whole one did, since the final checks find it. Most of its time
 * would pass after that. But a failure that needs no fault can come at any time, and must not be blamed on a
 * fault that merely came before it, so the run without acts has its full length unless the records rule that out.
 */
function chooseWorkloadEnd(
  { atNs, isStorageFailure }: ShortenedRunBug,
  acts: readonly FaultAct[],
  limit: number,
  timeMs: number,
): number | undefined {
  if (atNs === undefined) return undefined;
  const followsFault = acts.some((act) => act.atNs <= atNs);
  if (limit === 0 && followsFault && isStorageFailure !== true) return undefined;
  return Math.max(atNs, acts[limit - 1]?.atNs ?? 0, 0) + aftermathShare * timeMs * 1e6;
}

function findSameBug(
  { bugs }: ShortenedRun,
  { bug, remembered }: ExperimentSubject,
): ShortenedRunBug | undefined {
  const file = findRemembered(remembered, bug);
  return bugs.find((each) => isFollowed(bug, each) && findRemembered(remembered, each) === file);
}

/** One defect shows as many wrong results, whose identities differ with the faults, so only a bug file tells them apart. */
function findUncoveredWrongResult(
  { bugs }: ShortenedRun,
  original: ShortenedRunBug,
  { remembered }: ExperimentSubject,
): ShortenedRunBug | undefined {
  if (original.isWrongResult !== true) return undefined;
  return bugs.find(
    (each) => each.isWrongResult === true && findRemembered(remembered, each) === undefined,
  );
}

/** A checker quotes only some of many wrong results, and chooses others if the rest of the run differs. */
function mayBeUnlisted(original: ShortenedRunBug, { bugs }: ShortenedRun): boolean {
  return original.isWrongResult === true && bugs.some((each) => each.isWrongResult === true);
}

function describeShortest(
  { summary, faults, faultClasses = [], followsFinalRestart }: ShortenedRunBug,
  original: ShortenedRunBug,
): Pick<FaultExperiment, 'faults' | 'faultClasses' | 'shownAs' | 'followsFinalRestart'> {
  return {
    faults,
    faultClasses,
    ...(summary !== undefined && summary !== original.summary && { shownAs: summary }),
    ...(followsFinalRestart && { followsFinalRestart }),
  };
}

/**
 * Adds an experiment to a cause. The failed call of the last needed act comes first. Any other
 * failed call stays only if the link proves it, because it may merely have come before the violation.
 */
export function addExperiment(cause: Cause, experiment: FaultExperiment): Cause {
  if (experiment.outcome === 'unfinished') return { ...cause, experiment };
  const { calls: linked = [], ...rest } = cause;
  const needed = experiment.outcome === 'last-needed' ? experiment.act.call : undefined;
  // It may have its stack already.
  const same = linked.find(({ atNs, text }) => atNs === needed?.atNs && text === needed.text);
  const others = linked.filter(
    (call) => call !== same && (call.role !== 'failed' || isStorageLink(cause.link)),
  );
  const calls = needed === undefined ? others : [same ?? needed, ...others];
  return { ...rest, experiment, ...(calls.length > 0 && { calls }) };
}
