import type { Invariant } from '../../../core/protocol/invariant.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { RaftState } from '../raft/state.ts';
import type { ReplicaState } from '../replica/index.ts';
import type { Group } from './groups.ts';
import type { ShardMachine } from './shard.ts';
import type { ShardsState } from './state.ts';

type ShardsInvariant = Invariant<ShardsState>;

/** Applies a Raft invariant to each shard's group separately. */
export function perShard(invariant: Invariant<ReplicaState<RaftState>>): ShardsInvariant {
  const { name, summary } = invariant;
  return {
    name,
    summary,
    watch() {
      const watches: ReturnType<typeof invariant.watch>[] = [];
      /** The step count of each group at the last check, by the groups of one incarnation. */
      const seen = new WeakMap<readonly Group[], number[]>();
      return {
        check(node, { groups }) {
          let steps = seen.get(groups);
          if (steps === undefined) seen.set(groups, (steps = groups.map(() => -1)));
          for (let shard = 0; shard < groups.length; shard++) {
            const group = groups[shard];
            if (group === undefined || steps[shard] === group.steps) continue;
            steps[shard] = group.steps;
            const watch = (watches[shard] ??= invariant.watch());
            const violation = watch.check(node, group.replica);
            if (violation !== null) return `shard ${shard}: ${violation}`;
          }
          return null;
        },
        atRest(states) {
          for (const [shard, watch] of watches.entries()) {
            const violation = watch.atRest?.(replicasOf(states, shard)) ?? null;
            if (violation !== null) return `shard ${shard}: ${violation}`;
          }
          return null;
        },
      };
    },
  };
}

function replicasOf(
  states: ReadonlyMap<NodeId, ShardsState>,
  shard: number,
): ReadonlyMap<NodeId, ReplicaState<RaftState>> {
  const replicas = new Map<NodeId, ReplicaState<RaftState>>();
  for (const [node, { groups }] of states) {
    const replica = groups[shard]?.replica;
    if (replica !== undefined) replicas.set(node, replica);
  }
  return replicas;
}

function machineOf({ replica }: Group): ShardMachine {
  return replica.machine as ShardMachine;
}

/** The state of a shard's prepared part: still prepared (`kept`) or resolved (`ended`). */
type PrepareState = 'kept' | 'ended';

const committedOnlyIfPrepared: ShardsInvariant = {
  name: 'decided on promises',
  summary:
    'A transaction is committed only while every shard that it writes is prepared (Gray and Lamport 2004).',
  watch() {
    /** Keyed by shard and transaction id. */
    const prepareStates = new Map<string, PrepareState>();
    const decided = new Set<string>();
    const seen = new Map<NodeId, { state: ShardsState; heights: number[]; held: Set<string>[] }>();
    return {
      check(node, state) {
        let before = seen.get(node);
        if (before?.state !== state) {
          before = { state, heights: [], held: state.groups.map(() => new Set()) };
          seen.set(node, before);
        }
        const { heights, held } = before;
        const fresh: (readonly [string, readonly number[]])[] = [];
        for (const [shard, group] of state.groups.entries()) {
          if (heights[shard] === group.replica.appliedIndex) continue;
          heights[shard] = group.replica.appliedIndex;
          const { prepared, committed } = machineOf(group);
          for (const id of held[shard] ?? []) {
            if (prepared.has(id)) continue;
            prepareStates.set(`${shard} ${id}`, 'ended');
            held[shard]?.delete(id);
          }
          for (const id of prepared.keys()) {
            held[shard]?.add(id);
            if (!prepareStates.has(`${shard} ${id}`)) prepareStates.set(`${shard} ${id}`, 'kept');
          }
          for (const each of committed) if (!decided.has(each[0])) fresh.push(each);
        }
        for (const [id, others] of fresh) {
          decided.add(id);
          const broken = others.find((shard) => prepareStates.get(`${shard} ${id}`) !== 'kept');
          if (broken !== undefined) {
            return `${id} was committed when shard ${broken} had ${prepareStates.has(`${broken} ${id}`) ? 'ended' : 'not promised'} its part`;
          }
        }
        return null;
      },
    };
  },
};

const nothingLeftOpen: ShardsInvariant = {
  name: 'nothing left open',
  summary: 'At quiescence, every transaction is resolved on all shards and no key is locked.',
  watch: () => ({
    check: () => null,
    atRest(states) {
      for (const [node, { groups }] of states) {
        for (const [shard, group] of groups.entries()) {
          const { prepared, committed } = machineOf(group);
          const [id] = [...prepared.keys(), ...committed.keys()];
          if (id !== undefined) return `${id} is still open in shard ${shard} of ${node}`;
        }
      }
      return null;
    },
  }),
};

export const shardsInvariants: readonly ShardsInvariant[] = [
  committedOnlyIfPrepared,
  nothingLeftOpen,
];
