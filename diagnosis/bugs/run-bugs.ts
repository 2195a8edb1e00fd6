// The bugs that one run shows.
import type { FaultClass } from '../../core/faults/fault-class.ts';
import { listFaultSpans } from '../../core/faults/fault-spans.ts';
import type { History } from '../../core/history/history.ts';
import { labelFailureKind } from '../../core/protocol/display-labels.ts';
import type { Results } from '../../core/run/run.ts';
import type { Cause, CauseViolation } from '../../core/verdict/cause.ts';
import { classifyReason, getFailureSignature } from '../failure-kind.ts';
import { listClassesBefore, listLinesOf } from './exposure.ts';
import { identifyFormerCause, includesFormer } from './former-identity.ts';
import {
  type Bug,
  type BugIdentity,
  formatIdentity,
  identifyCause,
  identifyDoubt,
  isSameBug,
  isWrongResult,
} from './identity.ts';

export type Judged = Pick<
  Results,
  'valid' | 'reason' | 'verdict' | 'findings' | 'causes' | 'exposure'
>;

/** A bug as one run shows it, with everything that decides which bug files cover it. It is plain JSON. */
export interface ShownBug extends Bug {
  /** The classes of faults that the run had before the violation. Absent in older results. */
  readonly faultClasses?: readonly FaultClass[];
  /** The watched lines that count for it. Absent if there are none. */
  readonly logLines?: readonly string[];
  /** See `RunFinding`. */
  readonly unreadSignal?: string;
  /** Set if an older version saved the run, so that `identity` is that version's. */
  readonly isFormer?: true;
  /** The identity that 0.4.0 gave it. Absent if that is the same. */
  readonly formerIdentity?: BugIdentity;
  /** The wrong results that followed it, as 0.4.0 identified them. Absent if there are none. */
  readonly consequences?: readonly BugIdentity[];
}

/** A bug of a run, with the earliest of its violations. */
export interface RunBug extends ShownBug {
  /** Absent for a doubt, if an older version saved the run, and if the cause could not be determined. */
  readonly cause?: Cause;
  /** The violation or the doubt, with nodes, values and times. Absent if only its signature is known. */
  readonly summary?: string;
  /** When it showed. Absent if that is unknown. */
  readonly atNs?: number | undefined;
}

/** Takes the place of the link in the identity of a failure without a cause. */
const unexplained = 'unexplained';

/** Lists the bugs that a run shows, earliest first. An invalid run has at least one, and no other run has any. */
export function listBugs(results: Judged): readonly RunBug[] {
  if (results.valid !== 'invalid') return [];
  const { causes = [], exposure } = results;
  const bugs = exposure === undefined ? listFormerBugs(causes) : listCurrentBugs(causes, results);
  // A violation without a cause must not pass for one of the others, which may be known.
  const others = listSignatures(results).filter((signature) =>
    causes.every(({ violation }) => violation.signature !== signature),
  );
  // The signature of a verdict is computed again, and may differ from the one that an older version saved.
  const isRenamed = exposure === undefined && causes.length > 0;
  const saved = new Set(results.findings?.map(({ cause }) => cause));
  return [
    ...bugs,
    ...others.filter((each) => !isRenamed || saved.has(each)).map(createUnexplainedBug),
  ];
}

function listCurrentBugs(causes: readonly Cause[], results: Judged): RunBug[] {
  const first = causes.find(({ violation }) => isWrongResult(violation));
  // A rule of the user has no time, or names its own mistake, so it is never taken for a consequence.
  const consequences = causes.filter(
    (each) => each !== first && isWrongResult(each.violation) && each.violation.isRule !== true,
  );
  const bugs = causes
    .filter((cause) => !consequences.includes(cause))
    .map((cause): RunBug => {
      const bug = identifyCause(cause);
      const former = identifyFormerCause(cause);
      const { atNs, unreadSignal } = cause.violation;
      const later = cause === first ? listDistinct(consequences.map(identifyFormerCause)) : [];
      return {
        ...bug,
        ...describeCircumstances(results, atNs, cause.violation),
        ...(unreadSignal !== undefined && { unreadSignal }),
        ...(!isSameBug(bug, former) && { formerIdentity: former.identity }),
        ...(later.length > 0 && { consequences: later.map(({ identity }) => identity) }),
        ...locateCause(cause),
      };
    });
  return listDistinct(bugs);
}

/** The bugs of an older run keep their identities and their numbers, which commands such as `RUN#2` name. */
function listFormerBugs(causes: readonly Cause[]): RunBug[] {
  const all = causes.map((cause): RunBug => ({
    ...identifyFormerCause(cause),
    isFormer: true,
    ...locateCause(cause),
  }));
  const findMorePrecise = (bug: RunBug): RunBug | undefined =>
    all.find((each) => !isSameBug(each, bug) && includesFormer(each.identity, bug.identity));
  return listDistinct(all.map((bug) => findMorePrecise(bug) ?? bug));
}

function locateCause(cause: Cause): Pick<RunBug, 'cause' | 'summary' | 'atNs'> {
  return { cause, summary: cause.violation.summary, atNs: cause.violation.atNs ?? undefined };
}

function describeCircumstances(
  { exposure = { sinceNs: {} } }: Judged,
  atNs: number | null | undefined,
  violation?: CauseViolation,
): Pick<ShownBug, 'faultClasses' | 'logLines'> {
  const logLines = listLinesOf(exposure.logLines ?? [], violation);
  return {
    faultClasses: listClassesBefore(exposure, atNs),
    ...(logLines.length > 0 && { logLines }),
  };
}

function listDistinct<Each extends Bug>(bugs: readonly Each[]): Each[] {
  const groups = Map.groupBy(bugs, ({ identity }) => formatIdentity(identity));
  return [...groups.values()].flatMap((same) => same.slice(0, 1));
}

/** Lists the doubts of a run that may be bugs. A check that could not finish is none. */
export function listDoubts(results: Judged): readonly RunBug[] {
  const doubts = (results.findings ?? []).filter(
    ({ status, kind }) => status === 'doubt' && kind !== 'incomplete-check',
  );
  return doubts.map((finding) => ({
    ...identifyDoubt(finding),
    ...describeCircumstances(results, finding.atNs),
    summary: finding.summary,
    atNs: finding.atNs,
  }));
}

/** Lists everything of a run that a project can remember, in the order of the numbers in `RUN#2`. */
export function listBugsAndDoubts(results: Judged): readonly RunBug[] {
  return [...listBugs(results), ...listDoubts(results)];
}

/** Leaves out what describes only this run. */
export function toShownBug({ cause: _, summary: _text, atNs: _time, ...bug }: RunBug): ShownBug {
  return bug;
}

/** Creates the bug of a failure of which only the signature is known. */
export function createUnexplainedBug(signature: string): Bug {
  return {
    identity: { failure: signature, after: unexplained },
    title: labelFailureKind(signature),
  };
}

/** Whether nothing but the signature of a bug is known. */
export function isUnexplained({ identity }: Pick<Bug, 'identity'>): boolean {
  return identity.after === unexplained;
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

/** Lists the faults that had begun before a bug showed, as `--nemesis` names them, such as `power:all`. */
export function listEarlierFaults(history: History, { atNs = Infinity }: RunBug): string[] {
  return listFaultSpans(history)
    .filter(({ begin, isCheck }) => begin.timeNs <= atNs && !isCheck)
    .map(({ name, variant }) => (variant === undefined ? name : `${name}:${variant}`));
}

function listSignatures({ verdict, reason, findings = [] }: Judged): string[] {
  const others = findings.flatMap(({ status, cause }) => (status === 'violation' ? cause : []));
  return [...new Set([getFailureSignature(verdict) ?? classifyReason(reason), ...others])];
}
