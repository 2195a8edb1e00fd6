import type { Protocol } from '../../../../core/protocol/protocol.ts';
import type { Consensus } from '../../consensus.ts';
import { kvStateMachine } from '../../kv/index.ts';
import type { ReplicaMessage } from '../message.ts';
import { replicate } from '../replicate.ts';
import type { ReplicaState, StepContext } from '../state.ts';

/**
 * Creates a replicated store with hooks around each step. `begin` runs before the step, and the
 * function that it returns runs afterwards and may add effects.
 */
export function withStepHooks<Inner, Message>(
  consensus: Consensus<Inner, Message>,
  begin: (
    state: ReplicaState<Inner>,
    nowMs: number,
  ) => (context: StepContext<Inner, Message>) => void,
): Protocol<ReplicaState<Inner>, ReplicaMessage<Message>> {
  const correct = replicate(consensus);
  return {
    ...correct,
    step(state, input, nowMs) {
      const end = begin(state, nowMs);
      const effects = correct.step(state, input, nowMs);
      end({ consensus, machine: kvStateMachine, state, nowMs, effects, retry: false });
      return effects;
    },
  };
}
