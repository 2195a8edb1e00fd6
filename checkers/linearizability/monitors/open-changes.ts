import type { Operations } from '../operations.ts';

/** One possible history of a set element so far (see `element-candidates.ts`). */
export interface Candidate {
  readonly isPresent: boolean;
  /**
   * When the element was last in the other state. Operations that were called since and need that
   * state are waiting.
   */
  readonly lastOther: number;
  /** The bits of the open additions and removals that changed the element. */
  readonly used: number;
  /** The number of indeterminate additions and removals that changed the element. */
  readonly usedAdditions: number;
  readonly usedRemovals: number;
}

/** The open operations on an element. */
export interface OpenChanges {
  called(operation: number): void;
  /** Removes an operation that returned, and returns the bits of the others. */
  returned(operation: number): number;
  /** For each operation, the bit of an open addition or removal that will return; 0 for others. */
  readonly bits: Int32Array;
  /**
   * Whether an open operation has not found the element in the state that it needs since its call.
   */
  hasWaiter(candidate: Candidate): boolean;
  /**
   * Returns the candidate after a change by the given operation, by default the one that returns
   * first; null if there is none.
   */
  changed(candidate: Candidate, now: number, by?: number): Candidate | null;
}

/** Maximum number of concurrently open additions and removals, excluding indeterminate ones. */
export const maxOpenChanges = 31;

/** For each operation on an element, the state that it requires and whether it changes it. */
export interface ElementUses {
  /** 1 if it adds the element or finds it there; 0 if it removes it or finds it absent. */
  readonly wants: Uint8Array;
  /** 1 if it adds or removes the element. */
  readonly isChange: Uint8Array;
}

/**
 * Creates a tracker of the adds and removes of one set element that are in progress, from which the
 * check picks the operation that changes the element next.
 */
export function createOpenChanges(operations: Operations, uses: ElementUses): OpenChanges {
  const { calls, returns } = operations;
  const { wants, isChange } = uses;
  const bits = new Int32Array(operations.length);
  /** The bits in use. */
  let taken = 0;
  /** The open operations that will return, in no particular order. */
  const open: number[] = [];
  let indeterminateAdditions = 0;
  let indeterminateRemovals = 0;

  /** The open operation that can change the element and returns first; -1 if there is none. */
  const firstToChange = ({ isPresent, used }: Candidate): number => {
    const wanted = isPresent ? 0 : 1;
    let first = -1;
    for (const at of open) {
      if (wants[at] !== wanted || ((bits[at] as number) & ~used) === 0) continue;
      if (first === -1 || (returns[at] as number) < (returns[first] as number)) first = at;
    }
    return first;
  };
  return {
    bits,
    called(at) {
      if (returns[at] !== Infinity) {
        open.push(at);
        if (isChange[at] === 0) return;
        // The lowest free bit.
        const bit = ~taken & (taken + 1);
        bits[at] = bit;
        taken |= bit;
      } else if (isChange[at] === 1) {
        if (wants[at] === 1) indeterminateAdditions++;
        else indeterminateRemovals++;
      }
    },
    returned(at) {
      const last = open.pop() as number;
      if (last !== at) open[open.indexOf(at)] = last;
      taken &= ~(bits[at] as number);
      return taken;
    },
    hasWaiter({ isPresent, used, lastOther }) {
      const wanted = isPresent ? 0 : 1;
      for (const at of open) {
        if (wants[at] !== wanted || (calls[at] as number) <= lastOther) continue;
        if ((used & (bits[at] as number)) === 0) return true;
      }
      return false;
    },
    changed(candidate, now, by = firstToChange(candidate)) {
      let { used, usedAdditions, usedRemovals } = candidate;
      if (by !== -1) used |= bits[by] as number;
      else if (candidate.isPresent) usedRemovals++;
      else usedAdditions++;
      if (usedAdditions > indeterminateAdditions || usedRemovals > indeterminateRemovals)
        return null;
      return { isPresent: !candidate.isPresent, lastOther: now, used, usedAdditions, usedRemovals };
    },
  };
}
