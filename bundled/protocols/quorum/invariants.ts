import type { Invariant } from '../../../core/protocol/invariant.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import { type Cell, isLater } from '../cell.ts';
import type { StoredEntry, QuorumState } from './state.ts';

type QuorumInvariant = Invariant<QuorumState>;

/** A key with its current entry and its entry at the previous check in this incarnation. */
type Change = readonly [key: string, now: StoredEntry, before: StoredEntry | undefined];

/**
 * Creates a function that returns a node's changes since its previous call. After a restart, all
 * keys count as changed.
 */
function trackChanges(): (node: NodeId, state: QuorumState) => readonly Change[] {
  const seen = new Map<
    NodeId,
    { state: QuorumState; changes: number; held: Map<string, StoredEntry> }
  >();
  return (node, state) => {
    let last = seen.get(node);
    if (last?.state !== state) {
      last = { state, changes: -1, held: new Map() };
      seen.set(node, last);
    }
    if (last.changes === state.changes) return [];
    last.changes = state.changes;
    const found: Change[] = [];
    for (const [key, held] of state.held) {
      const before = last.held.get(key);
      if (before === held) continue;
      last.held.set(key, held);
      found.push([key, held, before]);
    }
    return found;
  };
}

const uniqueTimestamps: QuorumInvariant = {
  name: 'one value a stamp',
  summary: 'No two values of a key have the same timestamp (Lynch and Shvartsman 1997).',
  watch() {
    const changes = trackChanges();
    const values = new Map<string, string | null>();
    return {
      check(node, state) {
        for (const [key, { cell }] of changes(node, state)) {
          const name = `${cell.count} ${cell.writer} ${key}`;
          const first = values.get(name);
          if (first === undefined) values.set(name, cell.value);
          else if (first !== cell.value) {
            const both = `${JSON.stringify(first)} and ${JSON.stringify(cell.value)}`;
            return `key ${key} has two values of the stamp ${formatTimestamp(cell)}: ${both}`;
          }
        }
        return null;
      },
    };
  },
};

const neverOlder: QuorumInvariant = {
  name: 'never older',
  summary: 'A replica replaces a value only with a newer one (Attiya, Bar-Noy and Dolev 1995).',
  watch() {
    const changes = trackChanges();
    return {
      check(node, state) {
        for (const [key, { cell }, before] of changes(node, state)) {
          if (before === undefined || !isLater(before.cell, cell)) continue;
          return `${node} went back from ${formatTimestamp(before.cell)} to ${formatTimestamp(cell)} under key ${key}`;
        }
        return null;
      },
    };
  },
};

const heldByQuorum: QuorumInvariant = {
  name: 'held by a quorum',
  summary:
    'Once a value is acknowledged or read, a write quorum stores it or a newer one (Attiya, Bar-Noy and Dolev 1995).',
  watch() {
    const changes = trackChanges();
    const states = new Map<NodeId, QuorumState>();
    const settled = new Map<string, Cell>();
    const checkQuorum = (key: string, cell: Cell, writeQuorum: number): string | null => {
      const holders = [...states].filter(([, { held }]) => {
        const there = held.get(key)?.cell;
        return there !== undefined && !isLater(cell, there);
      });
      if (holders.length >= writeQuorum) return null;
      const nodes = holders.map(([node]) => node).join(', ');
      return `${formatTimestamp(cell)} of key ${key} was settled, but it or a later version is stored on ${nodes === '' ? 'no node' : `only ${nodes}`}`;
    };
    return {
      check(node, state) {
        const isRestarted = states.get(node) !== state;
        states.set(node, state);
        const { writeQuorum } = state.settings;
        for (const [key, { cell, isSettled }] of changes(node, state)) {
          const known = settled.get(key);
          if (!isSettled || (known !== undefined && !isLater(cell, known))) continue;
          settled.set(key, cell);
          const violation = checkQuorum(key, cell, writeQuorum);
          if (violation !== null) return violation;
        }
        if (!isRestarted) return null;
        for (const [key, cell] of settled) {
          const violation = checkQuorum(key, cell, writeQuorum);
          if (violation !== null) return violation;
        }
        return null;
      },
    };
  },
};

function formatTimestamp({ count, writer }: Cell): string {
  return `${count} of ${writer}`;
}

export const quorumInvariants: readonly QuorumInvariant[] = [
  uniqueTimestamps,
  neverOlder,
  heldByQuorum,
];
