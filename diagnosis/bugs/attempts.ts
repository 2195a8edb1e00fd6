// What one more run says about the bug that a search looks for.
import { sameData } from '../../core/collections/same-data.ts';
import type { Results } from '../../core/run/run.ts';
import { listOpen, raceDetection } from '../../core/verdict/obligations.ts';
import { signatures } from '../../core/verdict/signatures.ts';
import type { Validity } from '../../core/verdict/verdict.ts';
import type { Bug } from '../../core/verdict/bug.ts';
import { isDataRace, isDoubt } from './identity.ts';
import {
  type BugPattern,
  type RememberedBug,
  covers,
  explainUndecided,
  isFollowed,
  isKnown,
} from './matching.ts';
import {
  type Judged,
  type ShownBug,
  isCheckedInFull,
  listBugsAndDoubts,
  toShownBug,
} from './run-bugs.ts';

/** The bug that a search is about, and the bugs that its project remembers. */
export interface Target {
  readonly bug: BugPattern;
  readonly remembered: readonly RememberedBug[];
}

/** All that a search needs to know of a run. It is plain JSON. */
export interface Attempt {
  readonly valid: Validity;
  readonly reason: string;
  /** Its violations and its doubts. */
  readonly bugs: readonly ShownBug[];
  /** See `isCheckedInFull`. */
  readonly isComplete: boolean;
  /** Whether a check or the run itself could not finish, so that it may have had any bug. */
  readonly hasGap: boolean;
  /** Why it looked for no data races, as a clause. */
  readonly missedRaces?: string | undefined;
}

/**
 * A run that shows only other, known bugs has `passed` if it would have shown the target too. It is
 * `inconclusive` otherwise, and so is a run without a verdict and without a doubt. The target is
 * `undetectable` if the run lacked its detector, which further runs would not change.
 */
export type AttemptOutcome =
  | { readonly kind: 'recurred' | 'other-bug' | 'passed' }
  | { readonly kind: 'doubt' | 'inconclusive' | 'undetectable'; readonly reason: string };

export function summarizeAttempt(results: Judged & Pick<Results, 'reason' | 'exercised'>): Attempt {
  const { valid, findings = [], exercised } = results;
  const open = listOpen(exercised?.obligations ?? []);
  return {
    valid,
    reason: explainVerdict(results),
    bugs: listBugsAndDoubts(results).map(toShownBug),
    isComplete: isCheckedInFull(results),
    hasGap: findings.some(({ status, kind }) => status === 'doubt' && kind === 'incomplete-check'),
    missedRaces: open.find(({ name }) => name === raceDetection.name)?.reason,
  };
}

/** A fix can remove the very event that the faults of a plan wait for. */
function explainVerdict({ valid, reason, verdict }: Judged & Pick<Results, 'reason'>): string {
  const unmet = verdict.parts?.find(({ checker }) => checker === 'vacuity')?.details?.unmet;
  return valid === 'unknown' && sameData(unmet, ['faults-had-effect'])
    ? 'no fault had an effect; use dtest remember before the fix to find a plan whose faults still act after it'
    : reason;
}

/**
 * Whether a failure may be the target. That another approximate bug is known changes nothing: if its runs
 * were set aside, the target could fail in all of them while the remaining runs confirm its fix.
 */
export function mayBeTarget(bug: ShownBug, { bug: own, remembered }: Target): boolean {
  const isOtherBug = (file: RememberedBug): boolean =>
    file.status === 'known' && file.logLine !== undefined && covers(file, bug);
  return isFollowed(own, bug) && (own.logLine !== undefined || !remembered.some(isOtherBug));
}

export function judgeAttempt(attempt: Attempt, target: Target): AttemptOutcome {
  const { valid, reason, bugs } = attempt;
  const { remembered } = target;
  if (bugs.some((bug) => mayBeTarget(bug, target))) return { kind: 'recurred' };
  const unknown = bugs.filter((bug) => !isKnown(remembered, bug));
  const undecided = unknown.map((bug) => explainUndecided(remembered, bug));
  if (unknown.some((bug, at) => !isDoubt(bug) && undecided[at] === undefined))
    return { kind: 'other-bug' };
  if (unknown.length > 0 || attempt.hasGap)
    return { kind: 'doubt', reason: undecided.find((each) => each !== undefined) ?? reason };
  if (isDataRace(target.bug) && attempt.missedRaces !== undefined)
    return { kind: 'undetectable', reason: attempt.missedRaces };
  if (valid === 'unknown') return { kind: 'inconclusive', reason };
  const hiding = bugs.find((bug) => !attempt.isComplete || mayHide(bug, target.bug));
  return hiding === undefined ? { kind: 'passed' } : describeHiding(hiding);
}

/** Says that a run with a known bug does not count for another one. */
export function describeHiding({ title }: Bug): AttemptOutcome {
  const reason = `a known bug may have hidden it (${title}); fix that one first`;
  return { kind: 'inconclusive', reason };
}

/** A run lists one failure of each signature, and only the first of its wrong results. */
function mayHide(bug: ShownBug, target: Bug): boolean {
  const signaturesOfBug = [bug.identity.failure, bug.symptom?.failure];
  if (signaturesOfBug.includes(target.identity.failure)) return true;
  return isResult(target) && hidesWrongResults(bug);
}

/** Whether a run with this bug can show no other wrong result. */
export function hidesWrongResults(bug: ShownBug): boolean {
  return isResult(bug) || bug.consequences !== undefined;
}

function isResult({ identity }: Bug): boolean {
  const { wrongResult, twoLeaders, divergedReplicas } = signatures;
  const failures: readonly string[] = [wrongResult, twoLeaders, divergedReplicas];
  return identity.anomaly !== undefined || failures.includes(identity.failure);
}
