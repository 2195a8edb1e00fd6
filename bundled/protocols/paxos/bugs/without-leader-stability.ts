import { updateHighestRound } from '../roles.ts';
import { type Paxos, type PaxosEffect, type PaxosInput, receivedMessage } from './mutate.ts';
import type { PaxosState } from '../state.ts';

/**
 * Wraps Paxos in a safe variant without leader stability: every probe (pre-vote) is granted, and a
 * rejected leader continues. Leader stability hides bugs, so tests also use this variant.
 */
export function withoutLeaderStability(base: Paxos): Paxos {
  return {
    ...base,
    step(state, input, nowMs) {
      const granted = grantProbe(state, input);
      if (granted !== null) return granted;
      const reject = receivedMessage(input, 'reject');
      if (reject === undefined) return base.step(state, input, nowMs);
      updateHighestRound(state, reject.promised);
      return [];
    },
  };
}

/** Grants a probe regardless of any current leader. Returns null for other inputs. */
export function grantProbe({ promised }: PaxosState, input: PaxosInput): PaxosEffect[] | null {
  const probe = receivedMessage(input, 'probe');
  if (probe === undefined || input.kind !== 'message') return null;
  const message = { kind: 'probed', ballot: probe.ballot, granted: true, promised } as const;
  return [{ kind: 'send', to: input.from, message, early: true }];
}
