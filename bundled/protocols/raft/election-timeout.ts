import { rngOf } from '../../../core/math/rng.ts';
import type { RaftState } from './state.ts';
import type { StepContext } from './step-context.ts';

/** Postpones the next election by a full election timeout. */
export function resetElectionTimer({ state, nowMs }: StepContext): void {
  state.electionDueMs = nowMs + state.electionTimeoutMs;
}

/** Chooses a new random election timeout, so that split votes are rare (§5.2). */
export function randomizeElectionTimeout(state: RaftState): void {
  const { electionMs, electionSpreadMs } = state.settings;
  state.draws += 1;
  const draw = rngOf(state.seed, `${state.self}/election/${state.draws}`).float();
  state.electionTimeoutMs = electionMs + draw * electionSpreadMs;
}
