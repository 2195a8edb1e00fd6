// A bug is what a team works on: all violations, in any run and any version of a program, that have the
// same identity.
//
// An identity is exact if it names a place or a rule in the user's program: the message or the function
// of a crash, the rule of a custom checker, or the file to which the records trace a loss. From outside,
// two mistakes in a protocol look alike, and one mistake shows as many anomalies near many faults. Any
// other failure therefore has an approximate identity, which is only its symptom.
import { labelFailureKind } from '../../core/protocol/display-labels.ts';
import { type Cause, type CauseViolation, describeCause } from '../../core/verdict/cause.ts';
import type { RunFinding } from '../../core/verdict/finding.ts';
import { signatures } from '../../core/verdict/signatures.ts';

/** What all failures of one bug have in common. Projects commit it, so its values must never be reworded. */
export interface BugIdentity {
  /** The signature of the violation, such as the message of a crash, or else `wrong result` or `outage`. */
  readonly failure: string;
  /** For a wrong result that is traced to a file, such as `lost write`. */
  readonly anomaly?: string;
  /** What happened to that file, such as `power loss`. */
  readonly after?: string;
  /** The pattern of the file that was damaged, or whose call failed. */
  readonly file?: string;
  /** The call that failed, such as `fsync of`. */
  readonly call?: string;
  /** A custom fault that acted on the node. Only identities of 0.4.0 have it. */
  readonly fault?: string;
  /** `doubt` for a finding that may be a bug, and makes its run unknown. Absent for a violation. */
  readonly judgment?: string;
}

const causeFields = ['failure', 'anomaly', 'after', 'file', 'call', 'fault'] as const;

export const identityFields: readonly (keyof BugIdentity)[] = [...causeFields, 'judgment'];

export interface Bug {
  readonly identity: BugIdentity;
  /** Its cause in words, without nodes and times. */
  readonly title: string;
  /** Set if the identity is only a symptom, which several bugs may share. */
  readonly isApproximate?: true;
}

/** Returns a string that is equal exactly for equal identities. Saved campaigns contain it. */
export function formatIdentity(identity: BugIdentity): string {
  const fields = identity.judgment === undefined ? causeFields : identityFields;
  return JSON.stringify(fields.map((field) => identity[field] ?? null));
}

export function isSameBug(one: Pick<Bug, 'identity'>, other: Pick<Bug, 'identity'>): boolean {
  return formatIdentity(one.identity) === formatIdentity(other.identity);
}

export function isDoubt({ identity }: Pick<Bug, 'identity'>): boolean {
  return identity.judgment !== undefined;
}

/** Whether clients or replicas saw something wrong. Once the state is wrong, more of those follow. */
export function isWrongResult({ kind }: CauseViolation): boolean {
  return ['anomaly', 'two-leaders', 'diverged-replicas', 'false-mismatch'].includes(kind);
}

/** Returns the bug of a violation. */
export function identifyCause(cause: Cause): Bug {
  const { violation, link } = cause;
  const failure = violation.signature;
  const file = 'pathPattern' in link && { file: link.pathPattern };
  if (violation.kind === 'crash' || violation.kind === 'logged-failure') {
    const title = describeCause(cause);
    if (violation.isUnnamed === true && !file)
      return { identity: { failure }, title, isApproximate: true };
    return { identity: { failure, ...file }, title };
  }
  if (violation.isRule === true) return { identity: { failure }, title: labelRule(violation) };
  if (violation.kind === 'anomaly' && file) return identifyLoss(cause, violation.anomaly);
  const symptom = isWrongResult(violation) ? signatures.wrongResult : signatures.outage;
  const example = violation.kind === 'anomaly' ? violation.anomaly : labelFailureKind(failure);
  return {
    identity: { failure: symptom },
    title: `${example}, or another ${symptom}`,
    isApproximate: true,
  };
}

/** The signature of a custom checker has the user's own words. */
function labelRule(violation: CauseViolation): string {
  const { signature } = violation;
  return violation.kind === 'anomaly' && violation.checker === 'invariants'
    ? labelFailureKind(signature)
    : signature.replaceAll('#', 'N');
}

/** A lost write shows as a stale read if its key is overwritten before the loss is certain. */
export const lossAnomalies = ['stale read', 'lost write', 'stale read or lost write'];

/** The form of a damage and the error of a call are left out, because the seed chooses them. */
function identifyLoss({ violation, link }: Cause, shown: string): Bug {
  if (!('pathPattern' in link) || violation.kind !== 'anomaly')
    throw new Error(`expected an anomaly that is linked to a file, got ${link.kind}`);
  const anomaly = lossAnomalies.includes(shown) ? 'lost write' : shown;
  const call = link.kind === 'damage' ? link.afterFailedCall : link;
  const identity = {
    failure: violation.signature,
    anomaly,
    after: link.kind === 'damage' ? link.origin : link.kind,
    file: link.pathPattern,
    ...(call && { call: call.verb }),
  };
  const hasOtherForm = link.kind === 'damage' && ['zeros', 'old-bytes'].includes(link.form ?? '');
  const title = describeCause({
    violation: { ...violation, anomaly },
    link: hasOtherForm ? { ...link, form: 'truncated' } : link,
  });
  return { identity, title };
}

/** Returns the bug that a doubt may be. Its whole signature counts, so that a project accepts no more than it has seen. */
export function identifyDoubt({ kind, cause, isUnnamed }: RunFinding): Bug {
  const isExact = (kind === 'crash' || kind === 'logged-failure') && isUnnamed !== true;
  return {
    identity: { failure: cause, judgment: 'doubt' },
    title: `doubt (${labelFailureKind(cause)})`,
    ...(!isExact && { isApproximate: true }),
  };
}
