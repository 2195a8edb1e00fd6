import type { PlantedBugEntry } from '../../../../core/protocol/bug.ts';
import type { Reply, Value } from '../../../../core/protocol/protocol.ts';
import type { StateMachine } from '../../kv/index.ts';
import { type Groups, createGroups } from '../groups.ts';
import { shardMachine } from '../machine.ts';
import { type Part, isPart, createPart } from '../part.ts';
import type { ShardMachine } from '../shard.ts';
import { type Shards, createShardedStore } from '../shards.ts';
import type { ShardsState } from '../state.ts';

/** A planted bug that wraps the correct two-phase commit. */
export interface ShardsBug extends PlantedBugEntry {
  readonly plant: () => Shards;
}

type Apply = (machine: ShardMachine, index: number, part: Part) => Reply;

/** Creates a bug that changes how shards apply their part of a transaction. */
export function onApply(change: (apply: Apply) => Apply): ShardsBug['plant'] {
  const changed = change((machine, index, part) => shardMachine.apply(machine, index, part));
  const machine: StateMachine<ShardMachine> = {
    ...shardMachine,
    apply(state, index, command) {
      if (!isPart(command)) return shardMachine.apply(state, index, command);
      const { part } = command;
      if (part.kind !== 'end') return changed(state, index, command);
      // Apply the outcomes one at a time, so that bugs need not handle batches.
      const statuses = part.told.map((told) => {
        const reply = changed(state, index, createPart({ kind: 'end', told: [told] }));
        return reply.kind === 'ok' ? ((reply.value as readonly Value[])[1] ?? null) : null;
      });
      return { kind: 'ok', value: ['ended', ...statuses] };
    },
  };
  return () => createShardedStore(createGroups(machine));
}

/** A request from the coordinator to a shard. */
export interface ShardRequest {
  readonly state: ShardsState;
  readonly shard: number;
  /** The id for the response. */
  readonly id: number;
  readonly part: Part;
  readonly context: Parameters<Groups['step']>[3];
  /** Delivers the request to the given shard. */
  readonly ask: (shard: number, id: number) => void;
}

/** Creates a bug that intercepts the coordinator's requests to shards. */
export function onShardRequest(change: (request: ShardRequest) => void): ShardsBug['plant'] {
  const groups = createGroups(shardMachine);
  const step: Groups['step'] = (all, shard, input, context) => {
    if (input.kind !== 'request' || !isPart(input.request)) {
      groups.step(all, shard, input, context);
      return;
    }
    const { id, request: part } = input;
    const ask = (to: number, by: number): void =>
      groups.step(all, to, { kind: 'request', id: by, request: part }, context);
    change({ state: all as ShardsState, shard, id, part, context, ask });
  };
  return () => createShardedStore({ ...groups, step });
}
