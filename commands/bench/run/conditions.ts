import type { Finding, RoundFinding } from '../../../core/verdict/finding.ts';
import {
  type Assessment,
  type Condition,
  decide,
  requireEvidence,
  met,
  notEstablished,
  violated,
} from '../../../core/verdict/decision.ts';
import { listFindings, mergeFindings } from '../../../runner/findings/findings.ts';
import { type NodeFacts, nodeConditions } from '../../../runner/cluster-watch.ts';
import type { RoundVerdict } from '../load/check/check-columns.ts';
import type { Measurement } from '../load/metrics/measurement.ts';

export interface RoundFacts extends NodeFacts, Pick<Measurement, 'counts' | 'commonestError'> {
  /** The successes of each kind of operation. */
  readonly latencies: Readonly<Record<string, { readonly count: number }>>;
  /** The intended fraction of each kind of operation. */
  readonly shares: Readonly<Record<string, number>>;
  /** The verdict on the history, including the warm-up. */
  readonly history: RoundVerdict;
  /** The fault of the round's cell, if it never began. */
  readonly missedFault: string | null;
}

/** With this many expected attempts, an operation is not missing by chance. */
const minExpectedAttempts = 20;

/** What a valid round of a benchmark requires. */
export const roundConditions: readonly Condition<RoundFacts>[] = [
  {
    id: 'load-was-served',
    assess: (facts) => (facts.counts.ok > 0 ? met : reportNoSuccess('operation', facts)),
  },
  {
    id: 'history-is-correct',
    assess({ history: { valid, reason } }) {
      if (valid === 'valid') return met;
      return valid === 'invalid' ? violated(reason) : notEstablished(reason);
    },
  },
  ...nodeConditions,
  {
    // A history without reads is trivially correct.
    id: 'every-kind-was-served',
    assess(facts) {
      const { counts, latencies, shares } = facts;
      const attempts = counts.ok + counts.fail + counts.info;
      const missing = Object.entries(shares).find(
        ([name, share]) =>
          share * attempts >= minExpectedAttempts && (latencies[name]?.count ?? 0) === 0,
      );
      return missing === undefined ? met : reportNoSuccess(missing[0], facts);
    },
  },
  requireEvidence('fault-was-injected', ({ missedFault }) =>
    missedFault === null
      ? []
      : [`the fault "${missedFault}" was not injected before the round ended`],
  ),
];

export function decideRound(facts: RoundFacts): RoundVerdict {
  const { valid, unmet } = decide(roundConditions, facts);
  const verdict = unmet[0] === undefined ? facts.history : { valid, reason: unmet[0].reason };
  const checks = nodeConditions.flatMap((condition) => condition.assess(facts).parts ?? []);
  const findings = mergeFindings(checks.flatMap(listFindings)).map(toRoundFinding);
  return findings.length === 0 ? verdict : { ...verdict, findings };
}

function toRoundFinding(finding: Finding): RoundFinding {
  const {
    signature,
    headline: _headline,
    checker: _checker,
    evidence: _evidence,
    ...rest
  } = finding;
  return { ...rest, cause: signature };
}

function reportNoSuccess(name: string, { commonestError }: RoundFacts): Assessment {
  const why = commonestError === null ? '' : `: ${commonestError}`;
  return notEstablished(`no ${name} succeeded while it was measured${why}`);
}
