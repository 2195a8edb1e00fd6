import { type ConsensusMutation, type ConsensusBug, mutateConsensus } from '../../bug.ts';
import type { ConsensusInput } from '../../consensus.ts';
import { lastIndexOf } from '../log.ts';
import type { RaftMessage } from '../messages.ts';
import type { RaftState } from '../state.ts';
import type { RaftEffect } from '../step-context.ts';

export type RaftBug = ConsensusBug<RaftState, RaftMessage>;
export type RaftInput = ConsensusInput<RaftMessage>;

/** Wraps Raft with hooks that introduce a bug. */
export const mutateRaft: (mutation: ConsensusMutation<RaftState, RaftMessage>) => RaftBug['plant'] =
  mutateConsensus;

/** Creates a hook that transforms every incoming message. */
export function onMessage(
  change: (message: RaftMessage, state: RaftState) => RaftMessage,
): (state: RaftState, input: RaftInput) => RaftInput {
  return (state, input) =>
    input.kind === 'message' ? { ...input, message: change(input.message, state) } : input;
}

/** Creates a hook that transforms every outgoing message. */
export function onSend(
  change: (message: RaftMessage, state: RaftState) => RaftMessage,
): (state: RaftState, effects: RaftEffect[]) => RaftEffect[] {
  return (state, effects) =>
    effects.map((effect) =>
      effect.kind === 'send' ? { ...effect, message: change(effect.message, state) } : effect,
    );
}

/** Creates a hook that sends the matching messages without waiting for the disk sync. */
export function sendBeforeSync(
  matches: (message: RaftMessage) => boolean,
): (state: RaftState, effects: RaftEffect[]) => RaftEffect[] {
  return (_, effects) =>
    effects.map((effect) =>
      effect.kind === 'send' && matches(effect.message) ? { ...effect, early: true } : effect,
    );
}

/** Commits and applies entries up to the index, or to the end of the log if that comes first. */
export function commitThrough(state: RaftState, index: number): RaftEffect[] {
  const { log, appliedIndex } = state;
  const commitIndex = Math.min(index, lastIndexOf(log));
  if (commitIndex <= state.commitIndex) return [];
  state.commitIndex = commitIndex;
  state.appliedIndex = commitIndex;
  const entries = log.entries
    .slice(appliedIndex - log.baseIndex, commitIndex - log.baseIndex)
    .map((entry, at) => ({ index: appliedIndex + at + 1, ...entry }));
  return [{ kind: 'apply', entries }];
}
