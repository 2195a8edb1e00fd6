import {
  type Counters,
  type Durable,
  type Effect,
  type Input,
  type ProtocolOptions,
  type ProtocolStatus,
  type Reply,
  type RoleInfo,
  getRoleInfo,
} from '../../../core/protocol/protocol.ts';
import { rngOf } from '../../../core/math/rng.ts';
import { raft } from '../raft/raft.ts';
import type { RaftMessage } from '../raft/messages.ts';
import type { RaftState } from '../raft/state.ts';
import type { StateMachine } from '../kv/index.ts';
import { isNatural } from '../fields.ts';
import { type ReplicaMessage, type ReplicaState, replicate } from '../replica/index.ts';
import type { ShardMachine } from './shard.ts';

/** A node's replica of one shard: a member of that shard's Raft group. */
export interface Group {
  readonly replica: ReplicaState<RaftState>;
  /** The group's portion of the log, which all groups on a node share. */
  readonly share: GroupStorage;
  /** The node-level numbers of this group's persists that have not completed. */
  readonly persists: number[];
  /** Number of this group's completed persists. */
  persisted: number;
  /** Number of steps taken. Invariants use it to skip unchanged groups. */
  steps: number;
  /** The replica's `wakeAt` after its last step. The node reads it for all groups in every turn. */
  wakeAtMs: number;
}

interface GroupStorage {
  snapshot?: unknown;
  records: unknown[];
}

export type GroupMessage = ReplicaMessage<RaftMessage>;

export interface GroupsMessage {
  readonly shard: number;
  readonly message: GroupMessage;
}

export interface ShardResponse {
  readonly id: number;
  readonly reply: Reply;
}

/** The effects and replies that group steps produce. */
export interface GroupsOutput {
  readonly effects: Effect<GroupsMessage>[];
  readonly answers: ShardResponse[];
}

export interface Groups {
  init(options: ProtocolOptions, shards: number): Group[];
  /** Steps one group, and appends its output to the context. */
  step(all: SharedDisk, shard: number, input: Input<GroupMessage>, context: GroupsContext): void;
  status(group: Group): ProtocolStatus;
  standing(group: Group): RoleInfo;
  counters(group: Group): Counters;
  isMessage(value: unknown): value is GroupsMessage;
}

export interface GroupsContext extends GroupsOutput {
  readonly nowMs: number;
}

/** The state shared by all groups on a node. */
export interface SharedDisk {
  readonly groups: readonly Group[];
  /** Number of persist effects that the node has issued. */
  persists: number;
}

/**
 * Runs the replicas of several Raft groups on one node, multiplexing one disk and one link per
 * peer.
 */
export function createGroups(machine: StateMachine<ShardMachine>): Groups {
  const replicated = replicate(raft, machine);
  return {
    init: (options, shards) =>
      splitByGroup(options.durable, shards).map((share, shard) => {
        // Without distinct seeds, all groups would elect the same node.
        const seed = rngOf(options.seed, `shard ${shard}`).int(0, 2 ** 31);
        const replica = replicated.init({ ...options, durable: share, seed });
        const wakeAtMs = replicated.wakeAt(replica);
        return { replica, share, persists: [], persisted: 0, steps: 0, wakeAtMs };
      }),
    step(all, shard, input, { nowMs, effects, answers }) {
      const group = all.groups[shard];
      if (group === undefined) return;
      group.steps += 1;
      for (const effect of replicated.step(group.replica, input, nowMs)) {
        if (effect.kind === 'reply') answers.push(effect);
        else effects.push(toNodeEffect(all, { group, shard, last: effects.at(-1) }, effect));
      }
      group.wakeAtMs = replicated.wakeAt(group.replica);
    },
    status: ({ replica }) => replicated.status(replica),
    standing: ({ replica }) => getRoleInfo(replicated, replica),
    counters: ({ replica }) => replicated.counters(replica),
    isMessage(value): value is GroupsMessage {
      if (typeof value !== 'object' || value === null) return false;
      const { shard, message } = value as Readonly<Record<string, unknown>>;
      return isNatural(shard) && replicated.isMessage(message);
    },
  };
}

interface EffectSource {
  readonly group: Group;
  readonly shard: number;
  /** The previous effect. Its message is reused if the same one goes to another node. */
  readonly last: Effect<GroupsMessage> | undefined;
}

function toNodeEffect(
  all: SharedDisk,
  { group, shard, last }: EffectSource,
  effect: Exclude<Effect<GroupMessage>, { readonly kind: 'reply' }>,
): Effect<GroupsMessage> {
  if (effect.kind === 'send') {
    const isSame = last?.kind === 'send' && last.message.message === effect.message;
    const message = isSame ? last.message : { shard, message: effect.message };
    return { kind: 'send', to: effect.to, message, early: effect.early === true };
  }
  group.persists.push(++all.persists);
  if (effect.kind === 'persist') {
    const { records } = effect;
    group.share.records.push(...records);
    return { kind: 'persist', records: records.map((record) => [shard, record]) };
  }
  // A snapshot replaces the node's whole log, so it must include all groups.
  Object.assign(group.share, { snapshot: effect.snapshot, records: [...effect.records] });
  const snapshot = all.groups.map(({ share }) => ({ ...share, records: [...share.records] }));
  return { kind: 'compact', snapshot, records: [] };
}

/**
 * Advances a Raft group's count of durable writes, given that the node's disk writes up to `number`
 * are synced. Returns the new count, or null if it did not change.
 */
export function advancePersisted(group: Group, number: number): number | null {
  const before = group.persisted;
  while ((group.persists[0] ?? Infinity) <= number) {
    group.persists.shift();
    group.persisted += 1;
  }
  return group.persisted > before ? group.persisted : null;
}

/**
 * Splits the recovered data by group. Throws if it was written with a different number of shards.
 */
function splitByGroup({ snapshot, records }: Durable, shards: number): readonly GroupStorage[] {
  const shares =
    snapshot === undefined
      ? Array.from({ length: shards }, (): GroupStorage => ({ records: [] }))
      : (snapshot as readonly GroupStorage[]).map((share) => ({
          ...share,
          records: [...share.records],
        }));
  for (const [shard, record] of records as readonly (readonly [number, unknown])[]) {
    if (shares[shard] === undefined) throw shardCountError(shards, shard + 1);
    shares[shard].records.push(record);
  }
  if (shares.length !== shards) throw shardCountError(shards, shares.length);
  return shares;
}

function shardCountError(expected: number, got: number): Error {
  return new Error(
    `expected the data of ${expected} shards, got that of ${got}: give the setting shards the value that it had`,
  );
}
