import { formatGiven } from '../../../core/options/definitions.ts';
import { isObject } from '../../../core/json.ts';
import type {
  Effect,
  Invocation,
  Protocol,
  ProtocolEffect,
} from '../../../core/protocol/protocol.ts';
import type { ProtocolDefinition } from './define-protocol.ts';

/** Converts a definition to a `Protocol`, with defaults for the optional members. */
export function toProtocol(
  definition: ProtocolDefinition<unknown, unknown>,
): Protocol<unknown, unknown> {
  const {
    name,
    init,
    wakeAt = () => Infinity,
    status = () => ({}),
    counters = () => ({}),
    isMessage = (value): value is unknown => typeof value === 'object' && value !== null,
  } = definition;
  return {
    name,
    init,
    takesInvocations: definition.invoke !== undefined,
    step(state, input, nowMs) {
      if (input.kind !== 'request' || definition.invoke === undefined)
        return accept(definition.step(state, input, nowMs), 'step');
      const operation = { ...(input.request as unknown as Invocation), id: input.id };
      return accept(definition.invoke(state, operation, nowMs), 'invoke');
    },
    wakeAt,
    status: (state) => ({
      role: 'equal',
      term: 0,
      commitIndex: 0,
      appliedIndex: 0,
      ...status(state),
    }),
    counters,
    isMessage,
  };
}

const effectKinds: Readonly<Record<ProtocolEffect<unknown>['kind'], true>> = {
  persist: true,
  compact: true,
  send: true,
  reply: true,
  log: true,
};

/** A reply may wait for the disk, while the protocol goes on changing the state that its value refers to. */
function copyReply(effect: ProtocolEffect<unknown>): Effect<unknown> {
  const isShared =
    effect.kind === 'reply' && effect.reply.kind === 'ok' && typeof effect.reply.value === 'object';
  return (isShared ? structuredClone(effect) : effect) as Effect<unknown>;
}

/** Types are not checked when a user's file is loaded, and the server would ignore an unknown effect. */
function accept(effects: ProtocolEffect<unknown>[], source: string): Effect<unknown>[] {
  const given: unknown = effects;
  const isEffect = (each: unknown): boolean =>
    isObject(each) && typeof each.kind === 'string' && Object.hasOwn(effectKinds, each.kind);
  if (Array.isArray(given) && given.every(isEffect)) return effects.map(copyReply);
  const wrong: unknown = Array.isArray(given) ? given.find((each) => !isEffect(each)) : given;
  const kinds = Object.keys(effectKinds).join(', ');
  throw new Error(
    `expected ${source} to return an array of effects (${kinds}), got ${formatGiven(wrong)}`,
  );
}
