import type { Invariant } from '../../../core/protocol/invariant.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import { servableKeys, slotNames } from './slots.ts';
import type { RingState } from './state.ts';

const oneOwner: Invariant<RingState> = {
  name: 'one owner',
  summary: 'At most one node serves a slot, and at least one has its keys.',
  watch() {
    const states = new Map<NodeId, RingState>();
    const seen = new WeakMap<RingState, number>();
    return {
      check(node, state) {
        const { slotsGiven, slotsTaken, slotsDropped } = state.counters;
        const moves = slotsGiven + slotsTaken + slotsDropped;
        if (seen.get(state) === moves) return null;
        seen.set(state, moves);
        states.set(node, state);
        return states.size < state.nodes.length ? null : findSlotViolation([...states.values()]);
      },
    };
  },
};

function findSlotViolation(states: readonly RingState[]): string | null {
  for (const [slot, name] of slotNames.entries()) {
    let owner: NodeId | null = null;
    for (const { self, slots } of states) {
      if (servableKeys(slots[slot]) === null) continue;
      if (owner !== null) return `${owner} and ${self} serve ${name}`;
      owner = self;
    }
    if (owner === null && !states.some(({ slots }) => slots[slot]?.keys))
      return `no node has the keys of ${name}`;
  }
  return null;
}

export const ringInvariants: readonly Invariant<RingState>[] = [oneOwner];
