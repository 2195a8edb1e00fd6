import { listFaultSpans } from '../../core/faults/fault-spans.ts';
import type { History } from '../../core/history/history.ts';
import { labelFailureKind } from '../../core/protocol/display-labels.ts';
import type { Results } from '../../core/run/run.ts';
import { type Bug, findIncluding, identifyCause, includesBug } from './identity.ts';
import type { Cause } from '../../core/verdict/cause.ts';
import { classifyReason, getFailureSignature, hasFailure } from '../failure-kind.ts';

type Judged = Pick<Results, 'valid' | 'reason' | 'verdict' | 'findings' | 'causes'>;

/** Takes the place of the link in the identity of a failure without a cause. */
const unexplained = 'unexplained';

/** A bug of a run, with the earliest of its violations. */
export interface RunBug extends Bug {
  /** Absent if an older version saved the run, or if the cause could not be determined. */
  readonly cause?: Cause;
}

/** Lists the bugs that a run shows, earliest first. An invalid run has at least one, and no other run has any. */
export function listBugs(results: Judged): readonly RunBug[] {
  if (results.valid !== 'invalid') return [];
  const { causes = [] } = results;
  const all = causes.map((cause) => ({ ...identifyCause(cause), cause }));
  const bugs = new Set(all.map((bug) => findIncluding(all, bug) ?? bug));
  // A violation without a cause must not pass for one of the others, which may be known.
  const others = listSignatures(results).filter((signature) =>
    causes.every(({ violation }) => violation.signature !== signature),
  );
  return [...bugs, ...others.map(createUnexplainedBug)];
}

/** Creates the bug of a failure of which only the signature is known. */
export function createUnexplainedBug(signature: string): Bug {
  return {
    identity: { failure: signature, after: unexplained },
    title: labelFailureKind(signature),
  };
}

/** Whether a run shows a bug. Without a cause on both sides, only the kind of failure can be compared. */
export function showsBug(results: Judged, bug: Bug): boolean {
  if (results.valid !== 'invalid') return false;
  if (listBugs(results).some((each) => isRelated(each, bug))) return true;
  const isComparable = results.causes !== undefined && !isUnexplained(bug);
  return !isComparable && hasFailure(results, bug.identity.failure);
}

/**
 * Whether a failed run has all the evidence that a valid one needs, apart from its violations. A run that a
 * violation has ended early, or in which the cluster did not recover, has skipped faults, reads or checks.
 */
export function isCheckedInFull({ verdict: { parts = [] }, findings = [] }: Judged): boolean {
  return (
    parts.some(({ checker }) => checker === 'vacuity') &&
    parts.every(({ valid }) => valid !== 'unknown') &&
    findings.every(({ kind, status }) => kind !== 'outage' || status === 'excused')
  );
}

/**
 * Returns the other bug of a failed run that may have kept a bug from showing, or undefined if the run
 * would have shown it. A check stops at its first violations, so a bug hides those with its own signature.
 */
export function findHidingBug(
  bug: Bug,
  { bugs, isComplete }: { readonly bugs: readonly Bug[]; readonly isComplete: boolean },
): Bug | undefined {
  const rival = bugs.find(({ identity }) => identity.failure === bug.identity.failure);
  return rival ?? (isComplete ? undefined : bugs[0]);
}

/** Says why a run with only a known bug does not count for another one, as a clause. */
export function describeHidingBug({ title }: Bug): string {
  return `a known bug may have hidden it (${title}); fix that one first`;
}

/** Whether two failures may be the same bug, whichever of them says more. */
export function isRelated(one: Bug, other: Bug): boolean {
  return includesBug(one, other) || includesBug(other, one);
}

/** Whether nothing but the signature of a bug is known. */
export function isUnexplained({ identity }: Bug): boolean {
  return identity.after === unexplained;
}

/** Lists the faults that had begun before a bug showed, as `--nemesis` names them, such as `power:all`. */
export function listEarlierFaults(history: History, { cause }: RunBug): string[] {
  const atNs = cause?.violation.atNs ?? Infinity;
  return listFaultSpans(history)
    .filter(({ begin, isCheck }) => begin.timeNs <= atNs && !isCheck)
    .map(({ name, variant }) => (variant === undefined ? name : `${name}:${variant}`));
}

function listSignatures({ verdict, reason, findings = [] }: Judged): string[] {
  const others = findings.flatMap(({ status, cause }) => (status === 'violation' ? cause : []));
  return [...new Set([getFailureSignature(verdict) ?? classifyReason(reason), ...others])];
}
