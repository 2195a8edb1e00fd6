import type { Operations } from '../operations.ts';
import { sortIndexes } from '../../../core/collections/sort-indexes.ts';

/** Visits the calls and returns of a history. */
export interface Visitor {
  called(operation: number): void;
  /** Returns false if the operation cannot be linearized. */
  returned(operation: number): boolean;
}

/** Iterates over a history's events in time order. At equal times, calls come first. */
export interface Sweep {
  /**
   * Advances past the next return. Returns null after the last one, and false if it cannot be
   * linearized.
   */
  next(): boolean | null;
  /** The operation that returns next; null after the last one. */
  upcoming(): number | null;
}

/**
 * Creates a cursor that visits calls and returns in time order. The operations must be in call
 * order, and `returns` must come from `sortByReturn`.
 */
export function createSweep(
  operations: Operations,
  visitor: Visitor,
  returns: Int32Array = sortByReturn(operations),
): Sweep {
  let passed = 0;
  let called = 0;
  return {
    upcoming: () => returns[passed] ?? null,
    next() {
      const at = returns[passed];
      if (at === undefined) return null;
      const returnedAt = operations.returns[at] as number;
      for (; called < operations.length; called++) {
        if ((operations.calls[called] as number) > returnedAt) break;
        visitor.called(called);
      }
      if (!visitor.returned(at)) return false;
      passed++;
      return true;
    },
  };
}

/** Returns the first operation whose return cannot be linearized, or null if there is none. */
export function sweepUntilViolation(
  operations: Operations,
  visitor: Visitor,
  returns: Int32Array = sortByReturn(operations),
): number | null {
  const sweep = createSweep(operations, visitor, returns);
  for (;;) {
    const passed = sweep.next();
    if (passed !== true) return passed === null ? null : sweep.upcoming();
  }
}

/** Returns the completed operations in return order, breaking ties by call order. */
export function sortByReturn(operations: Operations): Int32Array {
  const { returns } = operations;
  const order = sortIndexes(returns);
  // Operations that never returned come last.
  let count = order.length;
  while (count > 0 && returns[order[count - 1] as number] === Infinity) count--;
  return order.subarray(0, count);
}
