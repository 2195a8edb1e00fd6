import type { ConsensusBug } from '../../bug.ts';
import type { Consensus, ConsensusEffect, ConsensusInput } from '../../consensus.ts';
import type { MessageOf, PaxosMessage } from '../messages.ts';
import type { PaxosState } from '../state.ts';

export type Paxos = Consensus<PaxosState, PaxosMessage>;
export type PaxosBug = ConsensusBug<PaxosState, PaxosMessage>;
export type PaxosInput = ConsensusInput<PaxosMessage>;
export type PaxosEffect = ConsensusEffect<PaxosMessage>;
type Kind = PaxosMessage['kind'];

type MutatedStep = (base: Paxos, ...args: Parameters<Paxos['step']>) => PaxosEffect[];

/** Plants a bug by wrapping the correct protocol's step function. */
export function mutatePaxos(step: MutatedStep): PaxosBug['plant'] {
  return (base) => ({ ...base, step: (...args) => step(base, ...args) });
}
/** Returns the input's message if it is of this kind. */
export function receivedMessage<K extends Kind>(
  input: PaxosInput,
  kind: K,
): MessageOf<K> | undefined {
  if (input.kind !== 'message' || input.message.kind !== kind) return undefined;
  return input.message as MessageOf<K>;
}

/** Modifies the input if it is a message of this kind. */
export function mutateReceived<K extends Kind>(
  input: PaxosInput,
  kind: K,
  mutate: (message: MessageOf<K>) => Partial<MessageOf<K>>,
): PaxosInput {
  const message = receivedMessage(input, kind);
  if (message === undefined || input.kind !== 'message') return input;
  return { ...input, message: { ...message, ...mutate(message) } };
}

/** Modifies the effect if it sends a message of this kind. */
export function mutateSent<K extends Kind>(
  effect: PaxosEffect,
  kind: K,
  mutate: (message: MessageOf<K>) => Partial<MessageOf<K>>,
): PaxosEffect {
  if (!isSending(effect, kind)) return effect;
  const message = effect.message as MessageOf<K>;
  return { ...effect, message: { ...message, ...mutate(message) } };
}

/** Sends messages of this kind without waiting for the disk sync. */
export function sendBeforeSync(effects: readonly PaxosEffect[], kind: Kind): PaxosEffect[] {
  return effects.map((effect) => (isSending(effect, kind) ? { ...effect, early: true } : effect));
}

function isSending(
  effect: PaxosEffect,
  kind: Kind,
): effect is Extract<PaxosEffect, { readonly kind: 'send' }> {
  return effect.kind === 'send' && effect.message.kind === kind;
}
