import type { PlantedBugEntry } from '../../core/protocol/bug.ts';
import type { Protocol } from '../../core/protocol/protocol.ts';
import type { Consensus, ConsensusEffect, ConsensusInput, ConsensusOptions } from './consensus.ts';
import type { ReplicaMessage, ReplicaState } from './replica/index.ts';

/** A planted bug in a consensus protocol, implemented as a wrapper around the correct one. */
export interface ConsensusBug<State, Message> extends PlantedBugEntry {
  readonly plant: (base: Consensus<State, Message>) => Consensus<State, Message>;
}

/** Hooks that alter a consensus protocol's initial state, inputs or effects from outside. */
export interface ConsensusMutation<State, Message> {
  readonly init?: (state: State, options: ConsensusOptions) => State;
  readonly before?: (
    state: State,
    input: ConsensusInput<Message>,
    nowMs: number,
  ) => ConsensusInput<Message>;
  readonly after?: (
    state: State,
    effects: ConsensusEffect<Message>[],
    input: ConsensusInput<Message>,
  ) => ConsensusEffect<Message>[];
}

/** Returns a function that wraps a consensus protocol with the given hooks. */
export function mutateConsensus<State, Message>({
  init,
  before,
  after,
}: ConsensusMutation<State, Message>): ConsensusBug<State, Message>['plant'] {
  return (base) => ({
    ...base,
    init: (options) => (init ?? ((state) => state))(base.init(options), options),
    step(state, input, nowMs) {
      const given = before?.(state, input, nowMs) ?? input;
      const effects = base.step(state, given, nowMs);
      return after?.(state, effects, given) ?? effects;
    },
  });
}

/** A planted bug in the replica layer, independent of the consensus protocol. */
export interface ReplicaBug extends PlantedBugEntry {
  readonly plant: <Inner, Message>(
    consensus: Consensus<Inner, Message>,
  ) => Protocol<ReplicaState<Inner>, ReplicaMessage<Message>>;
}
