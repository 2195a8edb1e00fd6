// The bugs that one run shows.
import type { FaultClass } from '../../core/faults/fault-class.ts';
import { listFaultSpans } from '../../core/faults/fault-spans.ts';
import type { History } from '../../core/history/history.ts';
import { labelFailureKind } from '../../core/protocol/display-labels.ts';
import type { Results } from '../../core/run/run.ts';
import type { Cause, CauseViolation } from '../../core/verdict/cause.ts';
import { type Checked, listViolationFindings } from '../findings.ts';
import { listClassesBefore, listLinesOf } from './exposure.ts';
import type { Bug } from '../../core/verdict/bug.ts';
import {
  type BugSymptom,
  describeSymptom,
  formatIdentity,
  identifyCause,
  identifyDoubt,
  isWrongResult,
} from './identity.ts';

export type Judged = Checked & Pick<Results, 'valid' | 'causes' | 'exposure'>;

/** A bug as one run shows it, with everything that decides which bug files cover it. It is plain JSON. */
export interface ShownBug extends Bug {
  /** The classes of faults that the run had before the violation. Absent if they were not recorded. */
  readonly faultClasses?: readonly FaultClass[];
  /** The watched lines that count for it. Absent if there are none. */
  readonly logLines?: readonly string[];
  /** See `Finding`. */
  readonly unreadSignal?: string;
  /** Absent for a failure of a process, and without a cause. */
  readonly symptom?: BugSymptom;
  /** See `BugPattern`. Present for an independent wrong result, which another run may show only as a consequence. */
  readonly symptoms?: readonly BugSymptom[];
  /** The signatures of the violations that follow from it. Absent if there are none. */
  readonly consequences?: readonly string[];
}

/** A bug of a run, with the earliest of its violations. */
export interface RunBug extends ShownBug {
  /** Absent for a doubt, and if the cause could not be determined. */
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
  const { causes = [] } = results;
  // A violation without a cause must not pass for one of the others, which may be known.
  const signatures = listViolationFindings(results).map(({ signature }) => signature);
  const others = signatures.filter((signature) =>
    causes.every(({ violation }) => violation.signature !== signature),
  );
  return [...listExplainedBugs(causes, results), ...others.map(createUnexplainedBug)];
}

function listExplainedBugs(causes: readonly Cause[], results: Judged): RunBug[] {
  const bugs = [...Map.groupBy(causes, (cause) => findRoot(cause, causes))].map(
    ([cause, group]): RunBug => {
      const bug = identifyCause(cause);
      const symptom = describeSymptom(cause);
      const { atNs, firstAtNs = atNs, unreadSignal, isIndependent } = cause.violation;
      const later = group
        .filter((each) => each !== cause)
        .map(({ violation }) => violation.signature);
      return {
        ...bug,
        ...describeCircumstances(results, firstAtNs, { ...cause.violation, atNs: firstAtNs }),
        ...(unreadSignal !== undefined && { unreadSignal }),
        ...(symptom && { symptom }),
        ...(symptom && isIndependent && bug.isApproximate && { symptoms: [symptom] }),
        ...(later.length > 0 && { consequences: [...new Set(later)] }),
        ...locateCause(cause),
      };
    },
  );
  return listDistinct(bugs);
}

/** Returns the earlier cause of which this one is a consequence, or else itself. */
function findRoot(cause: Cause, causes: readonly Cause[]): Cause {
  const { violation } = cause;
  const earlier = causes.slice(0, causes.indexOf(cause));
  // A rule of the user has no time, or names its own mistake, so it is never taken for a consequence.
  const canFollowWrongResult =
    isWrongResult(violation) && violation.isRule !== true && violation.isIndependent !== true;
  const origin =
    earlier.find(
      ({ violation: each }) =>
        canFollowWrongResult && (isWrongResult(each) || each.hasLostData === true),
    ) ?? earlier.find(({ violation: { id } }) => id !== undefined && id === violation.follows);
  return origin === undefined ? cause : findRoot(origin, causes);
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
