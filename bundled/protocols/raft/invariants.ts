import type { Invariant } from '../../../core/protocol/invariant.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import { sameData } from '../../../core/collections/same-data.ts';
import { type Entry, type RaftLog, entryAt, lastIndexOf, termAt } from './log.ts';
import { quorumIntersection, commitBeforeChange } from './member-invariants.ts';
import type { RaftState } from './state.ts';
import { durableVotes } from './vote-invariants.ts';

type RaftInvariant = Invariant<RaftState>;

/** "At most one leader can be elected in a given term" (figure 3). */
export const electionSafety: RaftInvariant = {
  name: 'election safety',
  summary: 'At most one leader can be elected in a given term (Raft, figure 3).',
  watch() {
    const leaders = new Map<number, NodeId>();
    return {
      check(_, { role, term, self }) {
        if (role !== 'leader') return null;
        const leader = leaders.get(term);
        if (leader === undefined) leaders.set(term, self);
        else if (leader !== self) return `term ${term} has two leaders, ${leader} and ${self}`;
        return null;
      },
    };
  },
};

/** "A leader never overwrites or deletes entries in its log; it only appends" (figure 3). */
export const leaderAppendOnly: RaftInvariant = {
  name: 'leader append-only',
  summary: 'A leader never overwrites or deletes entries in its log (Raft, figure 3).',
  watch() {
    const seen = new Map<NodeId, { term: number; lastIndex: number; last: Entry | undefined }>();
    return {
      check(node, { role, term, log }) {
        const before = seen.get(node);
        if (role !== 'leader') {
          if (before !== undefined) seen.delete(node);
          return null;
        }
        const lastIndex = lastIndexOf(log);
        const last = log.entries.at(-1);
        if (before?.term !== term) {
          seen.set(node, { term, lastIndex, last });
          return null;
        }
        const isKept = entryAt(log, before.lastIndex) === before.last;
        const isCompacted = before.lastIndex <= log.baseIndex;
        const cutTo = before.lastIndex;
        before.lastIndex = lastIndex;
        before.last = last;
        if (lastIndex < cutTo) return `${node} cut its log from ${cutTo} to ${lastIndex}`;
        return isKept || isCompacted ? null : `${node} overwrote its entry ${cutTo}`;
      },
    };
  },
};

/** The first entry seen with a given index and term, and the term of its predecessor. */
interface SeenEntry {
  readonly entry: Entry;
  readonly previousTerm: number;
}

/**
 * "If two logs contain an entry with the same index and term, then the logs are identical in all
 * entries up through the given index" (figure 3): for each index and term there is one command and,
 * by induction, one entry before it.
 */
export const logMatching: RaftInvariant = {
  name: 'log matching',
  summary:
    'Logs that have an entry of one index and term in common are the same up to it (Raft, figure 3).',
  watch() {
    /** For each index, the entries seen there, one per term. */
    const known: SeenEntry[][] = [];
    const seen = new Map<NodeId, Entry[]>();
    const check = (log: RaftLog, index: number, entry: Entry): string | null => {
      const previousTerm = termAt(log, index - 1) ?? 0;
      const here = (known[index] ??= []);
      const first = here.find((each) => each.entry.term === entry.term);
      if (first === undefined) {
        here.push({ entry, previousTerm });
        return null;
      }
      const isSame = first.previousTerm === previousTerm && sameCommand(first.entry, entry);
      return isSame ? null : describeMismatch(index, first, { entry, previousTerm });
    };
    return {
      check(node, { log }) {
        const before = seen.get(node) ?? [];
        if (before.length === 0) seen.set(node, before);
        // A truncated entry may return as the same object, after other entries than before.
        if (before.length > lastIndexOf(log) + 1) before.length = lastIndexOf(log) + 1;
        // Entries are immutable, so everything before an entry that was already seen is unchanged.
        for (let index = lastIndexOf(log); index > log.baseIndex; index--) {
          const entry = entryAt(log, index);
          if (entry === undefined || before[index] === entry) return null;
          before[index] = entry;
          const violation = check(log, index, entry);
          if (violation !== null) return violation;
        }
        return null;
      },
    };
  },
};

function sameCommand(one: Entry, other: Entry): boolean {
  if (one === other) return true;
  return sameData(one.command, other.command) && sameData(one.configuration, other.configuration);
}

function describeMismatch(index: number, one: SeenEntry, other: SeenEntry): string {
  const [first, second] = [one, other].map(
    ({ entry, previousTerm }) => `${JSON.stringify(entry.command)} after term ${previousTerm}`,
  );
  return `${index}/${one.entry.term} is ${first} here, ${second} there`;
}

/**
 * For each index from 1: the entry's term, and the term in which it was first seen committed.
 * `term` is undefined if the entry was committed and compacted in the same step.
 */
type CommittedEntries = { readonly term: number | undefined; readonly inTerm: number }[];

/**
 * "If a log entry is committed in a given term, then that entry will be present in the logs of the
 * leaders for all higher-numbered terms" (figure 3).
 */
export const leaderCompleteness: RaftInvariant = {
  name: 'leader completeness',
  summary: 'A committed entry is in the log of every leader of a later term (Raft, figure 3).',
  watch() {
    const committed: CommittedEntries = [];
    /** The last term in which each node was seen as leader. */
    const led = new Map<NodeId, number>();
    return {
      check(_, state) {
        const { log, commitIndex, term, role, self } = state;
        for (let index = committed.length + 1; index <= commitIndex; index++) {
          committed.push({ term: termAt(log, index), inTerm: term });
        }
        if (role !== 'leader' || led.get(self) === term) return null;
        led.set(self, term);
        return findMissingEntry(state, committed);
      },
    };
  },
};

function findMissingEntry(
  { self, term, log }: RaftState,
  committed: CommittedEntries,
): string | null {
  for (let index = log.baseIndex + 1; index <= committed.length; index++) {
    const entry = committed[index - 1];
    if (entry?.term === undefined || entry.inTerm >= term) continue;
    if (termAt(log, index) === entry.term) continue;
    return `${self} leads term ${term} without entry ${index}/${entry.term}`;
  }
  return null;
}

/**
 * "If a server has applied a log entry at a given index to its state machine, no other server will
 * ever apply a different log entry for the same index" (figure 3); nor does a server that has
 * committed an entry ever hold another one there.
 */
export const stateMachineSafety: RaftInvariant = {
  name: 'state machine safety',
  summary: 'All nodes commit the same entry at an index, and it never changes (Raft, figure 3).',
  watch() {
    const terms: number[] = [];
    const seen = new Map<NodeId, { state: RaftState; commitIndex: number }>();
    return {
      check(node, state) {
        const { log, commitIndex } = state;
        let before = seen.get(node);
        if (before?.state !== state) {
          before = { state, commitIndex: 0 };
          seen.set(node, before);
        }
        if (commitIndex < before.commitIndex) {
          return `${node} went back from commit index ${before.commitIndex} to ${commitIndex}`;
        }
        // Recheck the last committed entry: any truncation of committed entries removes it too.
        const from = Math.max(log.baseIndex + 1, before.commitIndex, 1);
        before.commitIndex = commitIndex;
        for (let index = from; index <= commitIndex; index++) {
          const term = termAt(log, index);
          if (term === undefined) return `${node} has no entry at the committed index ${index}`;
          terms[index] ??= term;
          if (terms[index] === term) continue;
          return `index ${index} was committed with term ${terms[index]}, ${node} has term ${term}`;
        }
        return null;
      },
    };
  },
};

export const raftInvariants: readonly RaftInvariant[] = [
  electionSafety,
  leaderAppendOnly,
  logMatching,
  leaderCompleteness,
  stateMachineSafety,
  durableVotes,
  quorumIntersection,
  commitBeforeChange,
];
