import { doneField, growArray, stateField } from './configuration.ts';
import type { OpenOperations } from './open-operations.ts';
import { operationKind } from './operation-classes.ts';
import { type Transitions, impossible } from './transitions.ts';

/**
 * Determines which open operations are possible in a state. Results are cached per state and
 * window.
 */
export interface PossibleOperations {
  /** Marks the open reads that fit the state of a configuration as done; true if there were any. */
  settle(rows: Int32Array, at: number): boolean;
  /** Whether an open update that is not done is possible in the state of a configuration. */
  hasUpdate(rows: Int32Array, at: number): boolean;
}

const firstCapacity = 16;

/** Creates a cached lookup of the open operations that the model allows in a state. */
export function createPossibleOperations(
  open: OpenOperations,
  transitions: Transitions,
): PossibleOperations {
  const { words } = open;
  /**
   * For each state, the bits of the possible reads and updates, and the version of the window for which
   * they hold.
   */
  const known = {
    versions: new Int32Array(firstCapacity),
    reads: new Int32Array(firstCapacity * words),
    updates: new Int32Array(firstCapacity * words),
  };
  /** Returns where the bits of a state begin, and brings them up to date. */
  const bitsOf = (state: number): number => {
    if (state >= known.versions.length) {
      known.versions = growArray(known.versions, state + 1);
      known.reads = growArray(known.reads, known.versions.length * words);
      known.updates = growArray(known.updates, known.versions.length * words);
    }
    const base = state * words;
    if (known.versions[state] === open.version) return base;
    known.versions[state] = open.version;
    compute(state, base);
    return base;
  };
  const compute = (state: number, base: number): void => {
    const { slots, kindAt, classAt } = open;
    const { reads, updates } = known;
    for (let word = base; word < base + words; word++) {
      reads[word] = 0;
      updates[word] = 0;
    }
    for (let place = 0; place < open.open; place++) {
      const slot = slots[place] as number;
      const kind = kindAt[slot] as number;
      if (kind === operationKind.blind) continue;
      if (transitions.next(state, classAt[slot] as number) === impossible) continue;
      const fitting = kind === operationKind.read ? reads : updates;
      const word = base + (slot >> 5);
      fitting[word] = (fitting[word] as number) | (1 << (slot & 31));
    }
  };
  return {
    settle(rows, at) {
      const base = bitsOf(rows[at + stateField] as number);
      const { reads } = known;
      let found = 0;
      for (let word = 0; word < words; word++) {
        const field = at + doneField + word;
        const done = rows[field] as number;
        const fitting = (reads[base + word] as number) & ~done;
        found |= fitting;
        rows[field] = done | fitting;
      }
      return found !== 0;
    },
    hasUpdate(rows, at) {
      const base = bitsOf(rows[at + stateField] as number);
      const { updates } = known;
      for (let word = 0; word < words; word++) {
        const done = rows[at + doneField + word] as number;
        if (((updates[base + word] as number) & ~done) !== 0) return true;
      }
      return false;
    },
  };
}
