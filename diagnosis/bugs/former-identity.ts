// The identities of dtest 0.4.0, which bug files of schema 1 contain. They also had the anomaly and the
// fault that was near it. Such a file covers the same failures as it did, until its bug is remembered again.
import { type Cause, describeCause } from '../../core/verdict/cause.ts';
import {
  type Bug,
  type BugIdentity,
  formatIdentity,
  identifyCause,
  lossAnomalies,
} from './identity.ts';

/** The name of an anomaly that the history does not decide. */
const staleOrLost = 'stale read or lost write';

/** Returns the bug of a violation as 0.4.0 did. */
export function identifyFormerCause(cause: Cause): Bug {
  const { violation, link } = cause;
  const failure = violation.formerSignature ?? violation.signature;
  const title = describeCause(cause);
  if (violation.kind === 'crash' || violation.kind === 'logged-failure')
    return {
      identity: { failure, ...('pathPattern' in link && { file: link.pathPattern }) },
      title,
    };
  if (violation.kind === 'anomaly' && 'pathPattern' in link) {
    const loss = identifyCause({ violation: { ...violation, isRule: undefined }, link });
    return { ...loss, identity: { ...loss.identity, failure } };
  }
  const anomaly = violation.kind === 'anomaly' && { anomaly: nameAnomaly(violation.anomaly, link) };
  return { identity: { failure, ...anomaly, ...identifyLink(link) }, title };
}

function nameAnomaly(anomaly: string, link: Cause['link']): string {
  const isAfterRestart = link.kind === 'fault' && link.relation === 'restarted';
  return isAfterRestart && lossAnomalies.includes(anomaly) ? staleOrLost : anomaly;
}

function identifyLink(link: Cause['link']): Omit<BugIdentity, 'failure' | 'anomaly'> {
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

/**
 * Whether a failure that says less belongs to a bug. There are two such cases. A bug that needs no fault
 * also shows after faults, to which it then has no link. And either of two anomalies shows as
 * `staleOrLost` if its key is overwritten too soon to tell.
 */
export function includesFormer(identity: BugIdentity, vague: BugIdentity): boolean {
  const isEither = identity.anomaly === 'stale read' || identity.anomaly === 'lost write';
  const refined = {
    ...vague,
    ...(vague.anomaly === staleOrLost && isEither && { anomaly: identity.anomaly }),
    ...(vague.after === 'unlinked' && identity.after === 'no-fault' && { after: identity.after }),
  };
  return formatIdentity(refined) === formatIdentity(identity);
}
