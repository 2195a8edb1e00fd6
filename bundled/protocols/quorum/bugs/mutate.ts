import type { PlantedBugEntry } from '../../../../core/protocol/bug.ts';
import type { Input } from '../../../../core/protocol/protocol.ts';
import type { QuorumMessage, BatchItem } from '../messages.ts';
import type { Quorum } from '../quorum.ts';
import type { QuorumEffect, QuorumState } from '../state.ts';

/** A planted bug that wraps the correct quorum register. */
export interface QuorumBug extends PlantedBugEntry {
  readonly plant: (base: Quorum) => Quorum;
}

export type QuorumInput = Input<QuorumMessage>;

interface Mutation {
  readonly init?: (options: Parameters<Quorum['init']>[0]) => Parameters<Quorum['init']>[0];
  readonly before?: (state: QuorumState, input: QuorumInput, nowMs: number) => QuorumInput;
  readonly after?: (
    state: QuorumState,
    effects: QuorumEffect[],
    input: QuorumInput,
  ) => QuorumEffect[];
}

/** Builds a planted bug from hooks around the correct protocol's `init` and `step`. */
export function mutate({ init, before, after }: Mutation): QuorumBug['plant'] {
  return (base) => ({
    ...base,
    init: (options) => base.init(init?.(options) ?? options),
    step(state, input, nowMs) {
      const given = before?.(state, input, nowMs) ?? input;
      const effects = base.step(state, given, nowMs);
      return after?.(state, effects, given) ?? effects;
    },
  });
}

/** Creates a hook that rewrites every incoming message. */
export function mapIncoming(
  change: (item: BatchItem, state: QuorumState, nowMs: number) => BatchItem,
): (state: QuorumState, input: QuorumInput, nowMs: number) => QuorumInput {
  return (state, input, nowMs) =>
    input.kind === 'message'
      ? {
          ...input,
          message: { said: input.message.said.map((each) => change(each, state, nowMs)) },
        }
      : input;
}

/** Creates a hook that rewrites every outgoing message. */
export function mapOutgoing(
  change: (item: BatchItem) => BatchItem,
): (state: QuorumState, effects: QuorumEffect[]) => QuorumEffect[] {
  return (_, effects) =>
    effects.map((effect) =>
      effect.kind === 'send'
        ? { ...effect, message: { said: effect.message.said.map(change) } }
        : effect,
    );
}
