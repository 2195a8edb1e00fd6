// A bug is what a team works on: all violations, in any run and any version of a program, that have the
// same identity.
//
// An identity is exact if it names a place or a rule in the user's program: the message or the function
// of a crash, the lines that a detector reports, the rule of a custom checker, or the file to which the
// records trace a loss. From outside, two mistakes in a protocol look alike, and one mistake shows as many
// anomalies near many faults. Any other failure therefore has an approximate identity, which is only its symptom.
import { labelFailureKind } from '../../core/protocol/display-labels.ts';
import {
  type Cause,
  type CauseLink,
  type CauseViolation,
  describeCause,
} from '../../core/verdict/cause.ts';
import type { Bug, BugIdentity } from '../../core/verdict/bug.ts';
import type { Finding } from '../../core/verdict/finding.ts';
import { signatures } from '../../core/verdict/signatures.ts';
import { classifyMessage } from '../failure-kind.ts';

export const identityFields: readonly (keyof BugIdentity)[] = [
  'failure',
  'anomaly',
  'after',
  'file',
  'call',
  'judgment',
];

/** How one violation showed. It differs between the runs of a bug, so it can only narrow what a bug file covers. */
export interface BugSymptom {
  /** The signature of the violation. For a custom checker, it has the sentence without its particulars. */
  readonly failure: string;
  readonly anomaly?: string;
  /** What the records link it to, such as `no-fault` or `restarted`, followed by any custom fault, file and call. */
  readonly link: string;
}

/** Returns a string that is equal exactly for equal identities. Saved campaigns contain it. */
export function formatIdentity(identity: BugIdentity): string {
  const { failure, anomaly, after, file, call, judgment } = identity;
  // The sixth place is unused. The names of bug files are derived from this text, so it stays.
  const fields = [failure, anomaly, after, file, call, null];
  return JSON.stringify(judgment === undefined ? fields : [...fields, judgment]);
}

export function isSameBug(one: Pick<Bug, 'identity'>, other: Pick<Bug, 'identity'>): boolean {
  return formatIdentity(one.identity) === formatIdentity(other.identity);
}

export function isDoubt({ identity }: Pick<Bug, 'identity'>): boolean {
  return identity.judgment !== undefined;
}

/** Whether only a race detector can show a bug. */
export function isDataRace({ identity }: Pick<Bug, 'identity'>): boolean {
  return identity.failure.startsWith(signatures.detectorReport('data race'));
}

/** Whether clients or replicas saw something wrong. Once the state is wrong, more of those follow. */
export function isWrongResult({ kind }: CauseViolation): boolean {
  return [
    'anomaly',
    'two-leaders',
    'diverged-replicas',
    'false-mismatch',
    'unparsed-read',
  ].includes(kind);
}

/** Returns the bug of a violation. */
export function identifyCause(cause: Cause): Bug {
  const { violation, link } = cause;
  const failure = violation.signature;
  if (violation.isRule === true) return { identity: { failure }, title: labelRule(violation) };
  const file = 'pathPattern' in link && { file: link.pathPattern };
  if (violation.kind === 'crash' || violation.kind === 'logged-failure') {
    const title = describeCause(cause);
    if (violation.isUnnamed === true && !file)
      return { identity: { failure }, title, isApproximate: true };
    return { identity: { failure, ...file }, title };
  }
  if (violation.kind === 'anomaly' && file) return identifyLoss(cause, violation.anomaly);
  const symptom = isWrongResult(violation) ? signatures.wrongResult : signatures.outage;
  const example = violation.kind === 'anomaly' ? violation.anomaly : labelFailureKind(failure);
  return {
    identity: { failure: symptom },
    title: `${example}, or another ${symptom}`,
    isApproximate: true,
  };
}

/** Returns undefined for a failure of a process, whose identity says all that is known. */
export function describeSymptom({ violation, link }: Cause): BugSymptom | undefined {
  if (violation.kind === 'crash' || violation.kind === 'logged-failure') return undefined;
  if (violation.kind !== 'anomaly') return { failure: violation.signature, link: nameLink(link) };
  const { checker, signature, summary, anomaly, isRule } = violation;
  const isCustom = isRule === true && !['invariants', 'logs', 'log-patterns'].includes(checker);
  const failure = isCustom ? `${checker}: ${classifyMessage(summary)}` : signature;
  return { failure, anomaly, link: nameLink(link) };
}

function nameLink(link: CauseLink): string {
  switch (link.kind) {
    case 'no-fault':
    case 'unlinked':
      return link.kind;
    case 'fault':
      // Bug files have one name for both, because only some runs of a bug record its failover.
      if (link.relation === 'source-disrupted') return 'failed-over';
      return link.relation === 'targeted' ? `targeted ${link.fault.name}` : link.relation;
    case 'damage':
      return [link.origin, link.pathPattern, link.afterFailedCall?.verb ?? []].flat().join(' ');
    case 'failed-call':
      return `${link.kind} ${link.pathPattern} ${link.verb}`;
  }
}

/** The signature of a custom checker has the user's own words. */
function labelRule(violation: CauseViolation): string {
  const { signature } = violation;
  // That of a detector's report quotes the source.
  if (violation.kind !== 'anomaly') return signature;
  return violation.checker === 'invariants'
    ? labelFailureKind(signature)
    : signature.replaceAll(/#(?!\d)/gu, 'N');
}

/** A lost write shows as a stale read if its key is overwritten before the loss is certain. */
const lossAnomalies = ['stale read', 'lost write', 'stale read or lost write'];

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
export function identifyDoubt({ kind, signature, isUnnamed }: Finding): Bug {
  const isExact = (kind === 'crash' || kind === 'logged-failure') && isUnnamed !== true;
  return {
    identity: { failure: signature, judgment: 'doubt' },
    title: `doubt (${labelFailureKind(signature)})`,
    ...(!isExact && { isApproximate: true }),
  };
}
