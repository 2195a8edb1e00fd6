// A bug is what a team works on: all violations, in any run and any version of a program, whose
// causes have the same identity. The identity keeps the parts of a cause that stay the same between
// the seeds of one bug. Where that is in doubt it keeps the part, because a bug that is listed twice
// is a nuisance, while one that hides behind a known bug lets a gate pass.
import {
  type Cause,
  type CauseLink,
  type CauseViolation,
  describeCause,
} from '../../core/verdict/cause.ts';

/** What all failures of one bug have in common. Projects commit it, so its values must never be reworded. */
export interface BugIdentity {
  /** The signature of the violation, such as `linearizable register`, or the message of a crash. */
  readonly failure: string;
  /** Such as `stale read`. Absent for a finding that no checker made. */
  readonly anomaly?: string;
  /** The kind of event that led to it, such as `no-fault`, `cut-off` or `power loss`. */
  readonly after?: string;
  /** The pattern of the file that was damaged, or whose call failed. */
  readonly file?: string;
  /** The call that failed, such as `fsync of`. */
  readonly call?: string;
  /** The fault, if nothing more is known than that it acted on the node. */
  readonly fault?: string;
}

export const identityFields = [
  'failure',
  'anomaly',
  'after',
  'file',
  'call',
  'fault',
] as const satisfies readonly (keyof BugIdentity)[];

/** A bug, as one run shows it. */
export interface Bug {
  readonly identity: BugIdentity;
  /** Its cause in words, without nodes and times. */
  readonly title: string;
}

/** Returns a string that is equal exactly for equal identities. */
export function formatIdentity(identity: BugIdentity): string {
  return JSON.stringify(identityFields.map((field) => identity[field] ?? null));
}

export function isSameBug(one: Pick<Bug, 'identity'>, other: Pick<Bug, 'identity'>): boolean {
  return formatIdentity(one.identity) === formatIdentity(other.identity);
}

/** The name of an anomaly that the history does not decide. */
const staleOrLost = 'stale read or lost write';

/**
 * Whether a failure that says less belongs to a bug. There are two such cases. A bug that needs no fault
 * also shows after faults, to which it then has no link. And either of two anomalies shows as
 * `staleOrLost` if its key is overwritten too soon to tell.
 */
export function includesBug(
  { identity }: Pick<Bug, 'identity'>,
  { identity: vague }: Pick<Bug, 'identity'>,
): boolean {
  const isEither = identity.anomaly === 'stale read' || identity.anomaly === 'lost write';
  const refined = {
    ...vague,
    ...(vague.anomaly === staleOrLost && isEither && { anomaly: identity.anomaly }),
    ...(vague.after === 'unlinked' && identity.after === 'no-fault' && { after: identity.after }),
  };
  return formatIdentity(refined) === formatIdentity(identity);
}

/** Returns the most precise of some bugs that includes a failure. Among equally precise ones, that is the first. */
export function findIncluding<Each extends Pick<Bug, 'identity'>>(
  bugs: readonly Each[],
  failure: Pick<Bug, 'identity'>,
): Each | undefined {
  const including = bugs.filter((each) => includesBug(each, failure));
  return including.find((each) =>
    including.every((other) => isSameBug(other, each) || !includesBug(other, each)),
  );
}

/** Returns the bug of a violation. The title of an anomaly leaves out the form of a damage, which differs between its runs. */
export function identifyCause(cause: Cause): Bug {
  const identity = findIdentity(cause);
  const { violation, link } = cause;
  if (violation.kind !== 'anomaly' || !('pathPattern' in link))
    return { identity, title: describeCause(cause) };
  const { anomaly = violation.anomaly } = identity;
  const isLoss = link.kind === 'damage' && ['zeros', 'old-bytes'].includes(link.form ?? '');
  const title = describeCause({
    violation: { ...violation, anomaly },
    link: isLoss ? { ...link, form: 'truncated' } : link,
  });
  return { identity, title };
}

function findIdentity({ violation, link }: Cause): BugIdentity {
  const failure = violation.signature;
  // A crash or a log line names its place in the program. Only the file tells two of them apart.
  if (violation.kind === 'crash' || violation.kind === 'logged-failure')
    return 'pathPattern' in link ? { failure, file: link.pathPattern } : { failure };
  const anomaly = identifyAnomaly(violation, link);
  return { failure, ...(anomaly !== undefined && { anomaly }), ...identifyLink(link) };
}

/**
 * A lost write shows as a stale read if its key is overwritten before the loss is certain. A link to a
 * file proves the loss. After a restart it may be either, and the seed decides what the history shows.
 */
function identifyAnomaly(violation: CauseViolation, link: CauseLink): string | undefined {
  if (violation.kind !== 'anomaly') return undefined;
  const { anomaly } = violation;
  if (!['stale read', 'lost write', staleOrLost].includes(anomaly)) return anomaly;
  if ('pathPattern' in link) return 'lost write';
  return link.kind === 'fault' && link.relation === 'restarted' ? staleOrLost : anomaly;
}

/** The form of a damage and the error of a call are left out, because the seed chooses them. */
function identifyLink(link: CauseLink): Omit<BugIdentity, 'failure' | 'anomaly'> {
  switch (link.kind) {
    case 'no-fault':
    case 'unlinked':
      return { after: link.kind };
    case 'fault':
      return link.relation === 'targeted'
        ? { after: link.relation, fault: link.fault.name }
        : { after: link.relation };
    case 'damage':
      return {
        after: link.origin,
        file: link.pathPattern,
        ...(link.afterFailedCall && { call: link.afterFailedCall.verb }),
      };
    case 'failed-call':
      return { after: link.kind, file: link.pathPattern, call: link.verb };
  }
}
