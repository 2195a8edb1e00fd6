import type { ConsensusEffect, ConsensusInput } from '../consensus.ts';
import { apply, readNow, restore } from './apply.ts';
import { redirect } from './route.ts';
import type { ReplicaMessage } from './message.ts';
import { overloaded, addWaiter, completeRequest } from './complete-request.ts';
import type { StepContext } from './state.ts';

/**
 * Steps the consensus protocol and handles its effects in order. It must not be re-entered before
 * the last effect is handled, or the persists of the two steps would be reordered.
 */
export function stepConsensus<Inner, Message>(
  context: StepContext<Inner, Message>,
  input: ConsensusInput<Message>,
): void {
  const { consensus, state, nowMs } = context;
  for (const effect of consensus.step(state.agreement, input, nowMs)) handleEffect(context, effect);
}

/**
 * Wraps a consensus message. A message to several nodes stays one object, so that it is encoded
 * once.
 */
function wrapMessage<Inner, Message>(
  { effects }: StepContext<Inner, Message>,
  message: Message,
): ReplicaMessage<Message> {
  const last = effects.at(-1);
  const isSame =
    last?.kind === 'send' && last.message.kind === 'agree' && last.message.message === message;
  return isSame ? last.message : { kind: 'agree', message };
}

function handleEffect<Inner, Message>(
  context: StepContext<Inner, Message>,
  effect: ConsensusEffect<Message>,
): void {
  const { effects, state } = context;
  switch (effect.kind) {
    case 'persist':
    case 'compact':
      effects.push(effect);
      return;
    case 'send': {
      const message = wrapMessage(context, effect.message);
      const early = effect.early === true;
      effects.push({ kind: 'send', to: effect.to, message, early });
      return;
    }
    case 'apply':
      for (const entry of effect.entries) apply(context, entry);
      return;
    case 'restore':
      restore(context, effect);
      return;
    case 'proposed': {
      const pending = state.pending.get(effect.id);
      if (pending?.stage.kind !== 'asked' || pending.stage.name === undefined) return;
      pending.stage = { kind: 'proposed', index: effect.index, name: pending.stage.name };
      addWaiter(state.proposed, effect.index, pending);
      return;
    }
    case 'readable': {
      const pending = state.pending.get(effect.id);
      if (pending?.stage.kind !== 'asked') return;
      if (effect.index <= state.appliedIndex) {
        readNow(context, pending);
        return;
      }
      pending.stage = { kind: 'readable', index: effect.index };
      addWaiter(state.readable, effect.index, pending);
      return;
    }
    case 'administered': {
      const pending = state.pending.get(effect.id);
      if (pending?.stage.kind === 'asked') completeRequest(context, pending, effect.reply);
      return;
    }
    case 'rejected': {
      const pending = state.pending.get(effect.id);
      if (pending?.stage.kind !== 'asked') return;
      if (effect.reason === 'overloaded') completeRequest(context, pending, overloaded);
      else redirect(context, pending, effect.to ?? effect.leader, effect.to);
    }
  }
}
