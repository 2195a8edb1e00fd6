import type { Dht } from './distribute.ts';

/**
 * Wraps a distributed hash table with a planted bug: keys are never transferred when nodes join or
 * leave.
 */
export function withoutHandover<Inner, Message>(base: Dht<Inner, Message>): Dht<Inner, Message> {
  return {
    ...base,
    step(state, input, nowMs) {
      for (const held of state.held.values()) {
        held.isPlaced = true;
        held.placeAtMs = Infinity;
      }
      state.unplaced = 0;
      return base.step(state, input, nowMs);
    },
  };
}
