import {
  type Assessment,
  type Condition,
  decide,
  met,
  notEstablished,
  violated,
} from '../../core/decision.ts';
import { type Crash, checkCrashes } from '../../runner/verdict/crashes.ts';
import type { RoundVerdict } from '../load/check/check-columns.ts';
import type { Measurement } from '../load/metrics/measurement.ts';

export interface RoundFacts extends Pick<Measurement, 'counts' | 'commonestError'> {
  /** The successes of each kind of operation. */
  readonly latencies: Readonly<Record<string, { readonly count: number }>>;
  /** The intended fraction of each kind of operation. */
  readonly shares: Readonly<Record<string, number>>;
  /** The verdict on the history, including the warm-up. */
  readonly history: RoundVerdict;
  readonly exits: readonly Crash[];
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
  {
    id: 'no-node-crashed',
    assess({ exits }) {
      // A round does not retry a restart that failed, so it cannot tell whether the node would recover.
      const crash = checkCrashes(exits.filter(({ failedAfterHealing }) => !failedAfterHealing));
      if (crash !== null) return violated(crash.summary);
      const failedStart = checkCrashes(exits);
      return failedStart === null ? met : notEstablished(failedStart.summary);
    },
  },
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
];

export function decideRound(facts: RoundFacts): RoundVerdict {
  const { valid, unmet } = decide(roundConditions, facts);
  return unmet[0] === undefined ? facts.history : { valid, reason: unmet[0].reason };
}

function reportNoSuccess(name: string, { commonestError }: RoundFacts): Assessment {
  const why = commonestError === null ? '' : `: ${commonestError}`;
  return notEstablished(`no ${name} succeeded while it was measured${why}`);
}
