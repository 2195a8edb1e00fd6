import type { Invariant } from '../../../core/protocol/invariant.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import { createOwnerInvariant } from '../dht/invariants.ts';
import type { DhtState } from '../dht/state.ts';
import { chord } from './chord.ts';
import { sortByRingOrder, isBetween } from './ring.ts';
import type { ChordState } from './state.ts';

type ChordInvariant = Invariant<DhtState<ChordState>>;

const orderedSuccessors: ChordInvariant = {
  name: 'ordered successors',
  summary: 'A successor list is in ring order and has no duplicates (Zave 2015).',
  watch() {
    const seen = new Map<NodeId, readonly NodeId[]>();
    return {
      check(self, { overlay: { successors } }) {
        if (seen.get(self) === successors) return null;
        seen.set(self, successors);
        let before = self;
        for (const node of successors) {
          if (node === self || !isBetween(before, node, self)) {
            return `${self} has the successors ${successors.join(', ')}, where ${node} does not follow ${before}`;
          }
          before = node;
        }
        return null;
      },
    };
  },
};

/** A node's state at the previous check. */
type Observation = Pick<ChordState, 'place' | 'successors' | 'round'>;

const askedBefore: ChordInvariant = {
  name: 'asked before',
  summary: 'A node adopts a successor only after that successor has responded (Zave 2015).',
  watch() {
    const seen = new Map<NodeId, Observation>();
    return {
      check(self, { overlay: { place, successors, round } }) {
        const before = seen.get(self);
        const isAsBefore = before?.successors === successors && before.round === round;
        if (isAsBefore && before.place === place) return null;
        seen.set(self, { place, successors, round });
        const [next] = successors;
        // A joining node gets its successors from a lookup, and a node that was alone gets them
        // from a notify.
        if (before?.place !== 'in' || before.successors.length === 0 || next === undefined)
          return null;
        if (before.successors.includes(next) || before.round?.node === next) return null;
        return `${self} took ${next} for its successor without having asked it`;
      },
    };
  },
};

const oneRing: ChordInvariant = {
  name: 'one ring',
  summary:
    'At quiescence, the successor and predecessor of every member are its neighbors on the ring (Zave 2015).',
  watch: () => ({
    check: () => null,
    atRest(states) {
      const circle = ringMembers(states);
      for (const [at, node] of circle.entries()) {
        const next = circle[(at + 1) % circle.length] ?? node;
        const successor = states.get(node)?.overlay.successors[0] ?? node;
        const predecessor = states.get(next)?.overlay.predecessor ?? next;
        if (successor !== next) return `${node} has the successor ${successor}, not ${next}`;
        if (predecessor !== node) return `${next} has the predecessor ${predecessor}, not ${node}`;
      }
      return null;
    },
  }),
};

/** Returns the current members in ring order. */
function ringMembers(states: ReadonlyMap<NodeId, DhtState<ChordState>>): readonly NodeId[] {
  return sortByRingOrder(
    [...states].filter(([, { overlay }]) => overlay.place === 'in').map(([id]) => id),
  );
}

export const chordInvariants: readonly ChordInvariant[] = [
  orderedSuccessors,
  askedBefore,
  oneRing,
  createOwnerInvariant(chord, 'Stoica et al. 2001'),
];
