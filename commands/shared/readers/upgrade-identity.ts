// The identities of dtest 0.4.0, which bug files of schema 1 and saved campaigns contain, had the anomaly
// and the fault that was near it. Today those are a symptom, so such a bug covers the same failures as before.
import type { Bug, BugIdentity } from '../../../core/verdict/bug.ts';
import type { BugSymptom } from '../../../diagnosis/bugs/identity.ts';
import { signalDescriptions, signatures, statements } from '../../../core/verdict/signatures.ts';
import { isUnexplained } from '../../../diagnosis/bugs/run-bugs.ts';

/** The identity may be today's, or one of 0.4.0. */
export type StoredIdentity = BugIdentity & { readonly fault?: string };

interface UpgradedIdentity extends Pick<Bug, 'identity' | 'isApproximate'> {
  /** What else the stored identity has said. Absent if it is the same today. */
  readonly symptom?: BugSymptom;
}

/** The name of an anomaly that the history does not decide. */
const staleOrLost = 'stale read or lost write';
const lossAnomalies = new Set(['stale read', 'lost write']);

export function upgradeIdentity(stored: StoredIdentity): UpgradedIdentity {
  const { fault, ...identity } = stored;
  const { failure, anomaly, after, file, call } = identity;
  const isLoss = anomaly !== undefined && file !== undefined;
  if (after === undefined || isUnexplained({ identity })) return { identity };
  const link = [after, fault, file, call].filter((part) => part !== undefined).join(' ');
  const symptom = upgradeSignature({ failure, ...(anomaly !== undefined && { anomaly }), link });
  if (anomaly === failure || /^(?:invariants|log-patterns): /u.test(failure))
    return { identity: { failure }, symptom };
  // The identity of a loss is the same today, unless a custom checker has found it.
  if (isLoss) return anomaly === 'lost write' ? { identity } : { identity, symptom };
  const { twoLeaders, divergedReplicas, falseMismatch, unparsedRead } = signatures;
  const results: readonly string[] = [twoLeaders, divergedReplicas, falseMismatch, unparsedRead];
  const isResult = anomaly !== undefined || results.includes(failure);
  return {
    identity: { failure: isResult ? signatures.wrongResult : signatures.outage },
    isApproximate: true,
    symptom,
  };
}

/** Upgrades the identity of a bug file. Its own symptom comes first. */
export function upgradePattern(stored: StoredIdentity): {
  readonly identity: BugIdentity;
  readonly symptoms?: readonly BugSymptom[];
  readonly failurePattern?: string;
} {
  const { identity, symptom } = upgradeIdentity(stored);
  if (symptom === undefined) return { identity, ...widenToLambdas(identity) };
  // A bug that needs no fault also shows after faults, to which it then has no link.
  const links = symptom.link === 'no-fault' ? [symptom.link, 'unlinked'] : [symptom.link];
  const symptoms = listAnomalies(symptom).flatMap((anomaly) =>
    links.map((link) => ({ ...symptom, ...(anomaly !== undefined && { anomaly }), link })),
  );
  return { identity, symptoms };
}

/** The place of a crash in any lambda of C++ was `operator`. Today it names the caller or the line. */
function widenToLambdas({ failure }: BugIdentity): { readonly failurePattern?: string } {
  const isSignal = Object.values(signalDescriptions).some((signal) =>
    failure.startsWith(signatures.fatalSignal(signal, '')),
  );
  const parts = failure.split(/(?<= in |, at )operator(?=, at |$)/u);
  if (!isSignal || parts.length === 1) return {};
  const lambda = '(?:a lambda called by|the lambda at) (?:(?!, at ).)+';
  return { failurePattern: `^${parts.map((part) => RegExp.escape(part)).join(lambda)}$` };
}

function listAnomalies({ anomaly, link }: BugSymptom): readonly (string | undefined)[] {
  // After a restart, the three were one.
  if (anomaly === staleOrLost && link === 'restarted') return [staleOrLost, ...lossAnomalies];
  // Either shows as the vague one if its key is overwritten too soon to tell.
  return lossAnomalies.has(anomaly ?? '') ? [anomaly, staleOrLost] : [anomaly];
}

/** The beginnings of the signatures that were reduced sentences, with the constants that have replaced them. */
const formerSentences: readonly (readonly [RegExp, (hasAnomaly: boolean) => string])[] = [
  [/^liveness: (?!none of # operations|from # s on, )/u, () => signatures.protocolNotHealed],
  [
    /^recovery: (?!the healed cluster loses concurrent|no .+ succeeded within # s on the healed)/u,
    (hasAnomaly) =>
      hasAnomaly ? `recovery: ${statements.failedProbe}` : signatures.protocolNotServing,
  ],
  [/^isolation: not /u, () => `isolation: ${statements.noOrder}`],
];

/** Returns a symptom, or the identity of a doubt, with today's signature. */
export function upgradeSignature<Named extends Pick<BugSymptom, 'failure' | 'anomaly'>>(
  named: Named,
): Named {
  const [, replace] = formerSentences.find(([pattern]) => pattern.test(named.failure)) ?? [];
  return replace === undefined
    ? named
    : { ...named, failure: replace(named.anomaly !== undefined) };
}
