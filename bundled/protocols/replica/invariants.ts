import type { Invariant } from '../../../core/protocol/invariant.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import { sameData } from '../../../core/collections/same-data.ts';
import type { Command } from '../consensus.ts';
import type { KvMachine } from '../kv/index.ts';
import { type EntryAt, type StaticMembers, createMajorityInvariant } from './held-by-majority.ts';
import type { ReplicaState } from './state.ts';

/** Returns the invariants of every replicated store, whatever its consensus protocol. */
export function replicaInvariants<Inner>(
  entryAt: EntryAt<Inner>,
  onlyMembers: StaticMembers<Inner>,
): readonly Invariant<ReplicaState<Inner>>[] {
  return [
    oneCommandPerIndex(entryAt),
    monotonicApply(),
    createMajorityInvariant(entryAt, onlyMembers),
    convergence(),
  ];
}

/** Adapts an invariant of the consensus protocol to the replica that contains it. */
export function toReplicaInvariant<Inner>(
  invariant: Invariant<Inner>,
): Invariant<ReplicaState<Inner>> {
  const { name, summary } = invariant;
  return {
    name,
    summary,
    watch() {
      const inner = invariant.watch();
      return {
        check: (node, { agreement }) => inner.check(node, agreement),
        atRest(states) {
          const inside = [...states].map(([node, { agreement }]) => [node, agreement] as const);
          return inner.atRest?.(new Map(inside)) ?? null;
        },
      };
    },
  };
}

/** A node's progress in one incarnation, which is identified by its state object. */
interface Progress {
  state: unknown;
  appliedIndex: number;
}

function oneCommandPerIndex<Inner>(entryAt: EntryAt<Inner>): Invariant<ReplicaState<Inner>> {
  return {
    name: 'agreement',
    summary: 'No two replicas apply different commands at one index (Raft §5.4.3).',
    watch() {
      const commands: { readonly command: Command; readonly node: NodeId }[] = [];
      const seen = new Map<NodeId, Progress>();
      return {
        check(node, state) {
          const before = progressOf(seen, node, state);
          const from = before.appliedIndex + 1;
          before.appliedIndex = state.appliedIndex;
          for (let index = from; index <= state.appliedIndex; index++) {
            // Entries covered by a snapshot are compared at the end of the run.
            const entry = entryAt(state.agreement, index);
            if (entry === undefined) continue;
            const first = (commands[index] ??= { command: entry.command, node });
            if (sameData(first.command, entry.command)) continue;
            const one = JSON.stringify(first.command);
            const other = JSON.stringify(entry.command);
            return `at index ${index} ${first.node} applied ${one}, ${node} ${other}`;
          }
          return null;
        },
      };
    },
  };
}

function monotonicApply<Inner>(): Invariant<ReplicaState<Inner>> {
  return {
    name: 'applied once',
    summary: 'The applied index of a running replica never decreases.',
    watch() {
      const seen = new Map<NodeId, Progress>();
      return {
        check(node, state) {
          const before = progressOf(seen, node, state);
          const { appliedIndex } = before;
          before.appliedIndex = state.appliedIndex;
          if (state.appliedIndex >= appliedIndex) return null;
          return `${node} went back from index ${appliedIndex} to ${state.appliedIndex}`;
        },
      };
    },
  };
}

function convergence<Inner>(): Invariant<ReplicaState<Inner>> {
  return {
    name: 'convergence',
    summary: 'Replicas that have applied the same commands are in the same state.',
    watch: () => ({
      check: () => null,
      atRest(states) {
        const firsts = new Map<number, { readonly node: NodeId; readonly machine: KvMachine }>();
        for (const [node, { appliedIndex, machine }] of states) {
          const first = firsts.get(appliedIndex);
          if (first === undefined) firsts.set(appliedIndex, { node, machine });
          else {
            const difference = describeDifference(first.machine, machine);
            if (difference === null) continue;
            return `at index ${appliedIndex} ${first.node} and ${node} differ: ${difference}`;
          }
        }
        return null;
      },
    }),
  };
}

function progressOf<Inner>(
  seen: Map<NodeId, Progress>,
  node: NodeId,
  state: ReplicaState<Inner>,
): Progress {
  let progress = seen.get(node);
  if (progress?.state !== state) {
    progress = { state, appliedIndex: 0 };
    seen.set(node, progress);
  }
  return progress;
}

function describeDifference(one: KvMachine, other: KvMachine): string | null {
  for (const key of new Set([...one.values.keys(), ...other.values.keys()])) {
    const here = one.values.get(key);
    const there = other.values.get(key);
    if (here !== there) {
      return `key ${key} is ${JSON.stringify(here ?? null)} and ${JSON.stringify(there ?? null)}`;
    }
  }
  // Order matters, because it determines which session is evicted.
  const [here, there] = [one, other].map(({ sessions }) => [...sessions.byId]);
  return sameData(here, there) ? null : 'in what they know of the sessions of clients';
}
