import { rngOf } from '../../../core/math/rng.ts';
import type { PaxosState } from './state.ts';

/**
 * Chooses a new random election timeout and restarts the timer. Proposers that retry immediately
 * can preempt each other forever (Paxos Made Simple §2.4); different timeouts let one finish.
 */
export function randomizeElectionTimeout(state: PaxosState, nowMs: number): void {
  const { electionMs } = state.settings;
  state.draws += 1;
  const rng = rngOf(state.seed, `${state.self}/timeout/${state.draws}`);
  state.timeoutMs = electionMs * (1 + rng.float());
  state.deadlineMs = nowMs + state.timeoutMs;
}

/**
 * Postpones the next election by a full timeout. This also happens whenever phase 1 makes progress;
 * otherwise a promise that takes longer than a timeout to transfer would never complete, and no
 * leader would be elected.
 */
export function resetElectionTimer(state: PaxosState, nowMs: number): void {
  state.deadlineMs = nowMs + state.timeoutMs;
}
