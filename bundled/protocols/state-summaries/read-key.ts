import type { KeyContent, ReadKey } from '../../../core/protocol/state-summary.ts';
import type { BalancerState } from '../balancer/state.ts';
import type { Cell } from '../cell.ts';
import type { StoreName } from '../index.ts';
import type { ReplicaState } from '../replica/state.ts';
import type { RingState } from '../ring/state.ts';
import type { ShardMachine } from '../shards/shard.ts';
import type { ShardsState } from '../shards/state.ts';

/** For each store, what a node holds of a key. Explanations use it to follow a write. */
export const readStoreKey: Readonly<Record<StoreName, ReadKey>> = {
  raft: readReplica,
  paxos: readReplica,
  'primary-backup': readReplica,
  chain: readReplica,
  quorum: readCell,
  chord: readCell,
  kademlia: readCell,
  shards: readShards,
  ring: ({ slots }: RingState, key) => ({
    stored: slots.find(({ keys }) => keys?.values.has(key))?.keys?.values.get(key),
  }),
  balancer: ({ work }: BalancerState, key) => ({ stored: work.held.get(key) }),
};

function readReplica({ machine }: ReplicaState<unknown>, key: string): KeyContent {
  return { stored: machine.values.get(key) };
}

function readCell(
  { held }: { readonly held: ReadonlyMap<string, { readonly cell: Cell }> },
  key: string,
): KeyContent {
  return { stored: held.get(key)?.cell.value ?? undefined };
}

function readShards({ groups }: ShardsState, key: string): KeyContent {
  const machines = groups.map(({ replica }) => replica.machine as ShardMachine);
  return { stored: machines.find(({ values }) => values.has(key))?.values.get(key) };
}
