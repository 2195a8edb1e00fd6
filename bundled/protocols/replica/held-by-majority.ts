import type { Invariant } from '../../../core/protocol/invariant.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import { sameData } from '../../../core/collections/same-data.ts';
import type { Command } from '../consensus.ts';
import type { ReplicaState } from './state.ts';

/** Returns the consensus log's entry at an index, or undefined if it is absent or compacted. */
export type EntryAt<Inner> = (
  agreement: Inner,
  index: number,
) => { readonly command: Command } | undefined;

/**
 * Returns the voters if the membership has never changed and no change is pending, otherwise null.
 */
export type StaticMembers<Inner> = (agreement: Inner) => readonly NodeId[] | null;

/**
 * Creates the invariant that a committed entry is on the disks of a majority, so that it survives
 * any crash and a later leader learns it from one of them (Raft §5.4.1; Paxos Made Simple §2.1,
 * P2). It is checked whenever a node restarts from its disk. The check stops after a membership
 * change, because other nodes may then hold the entry.
 */
export function createMajorityInvariant<Inner>(
  entryAt: EntryAt<Inner>,
  staticMembers: StaticMembers<Inner>,
): Invariant<ReplicaState<Inner>> {
  return {
    name: 'held by a majority',
    summary: 'Every applied entry is stored by a majority, even after crashes (Raft §5.4.1).',
    watch() {
      /** The applied commands, by index. */
      const commands: (Applied | undefined)[] = [];
      /**
       * For a node that is down, the last state of its previous incarnation, which includes
       * everything on its disk.
       */
      const states = new Map<NodeId, Seen<Inner>>();
      let haveMembersChanged = false;
      return {
        check(node, state) {
          const members = staticMembers(state.agreement);
          haveMembersChanged ||= members === null;
          if (members === null || haveMembersChanged) return null;
          const before = states.get(node);
          const hasRestarted = before !== undefined && before.state !== state;
          const seen = before?.state === state ? before : { state, appliedIndex: 0 };
          if (seen !== before) states.set(node, seen);
          const majority = Math.floor(members.length / 2) + 1;
          const lost = hasRestarted
            ? findLostCommand(state, { commands, states, entryAt, majority })
            : null;
          for (let index = seen.appliedIndex + 1; index <= state.appliedIndex; index++) {
            const entry = entryAt(state.agreement, index);
            if (entry !== undefined) commands[index] ??= { command: entry.command };
          }
          seen.appliedIndex = state.appliedIndex;
          return lost === null ? null : `${node} restarted, and ${lost}`;
        },
      };
    },
  };
}

interface Applied {
  readonly command: Command;
}

interface Seen<Inner> {
  readonly state: ReplicaState<Inner>;
  appliedIndex: number;
}

interface ClusterKnowledge<Inner> {
  readonly commands: readonly (Applied | undefined)[];
  readonly states: ReadonlyMap<NodeId, Seen<Inner>>;
  readonly entryAt: EntryAt<Inner>;
  /** The size of a majority. */
  readonly majority: number;
}

/** Searches for an applied command that this node lacks and fewer than a majority have. */
function findLostCommand<Inner>(
  here: ReplicaState<Inner>,
  { commands, states, entryAt, majority }: ClusterKnowledge<Inner>,
): string | null {
  const holds = (state: ReplicaState<Inner>, index: number, { command }: Applied): boolean => {
    if (index <= state.appliedIndex) return true;
    const entry = entryAt(state.agreement, index);
    return entry !== undefined && sameData(entry.command, command);
  };
  for (let index = here.appliedIndex + 1; index < commands.length; index++) {
    const applied = commands[index];
    if (applied === undefined || holds(here, index, applied)) continue;
    const holders = [...states].filter(([, { state }]) => holds(state, index, applied));
    if (holders.length >= majority) continue;
    const names = holders.map(([id]) => id).join(', ');
    return `the entry applied at index ${index} is stored on ${names === '' ? 'no node' : `only ${names}`}`;
  }
  return null;
}
