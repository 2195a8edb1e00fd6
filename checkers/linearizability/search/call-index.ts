import { encodeExchange } from '../exchanges.ts';
import { sortIndexes } from '../../../core/collections/sort-indexes.ts';
import type { Operations } from '../operations.ts';
import type { OperationClasses } from './operation-classes.ts';

/**
 * The calls and returns of a partition, in columns. Operations are numbered in the order of their calls.
 * A *level* is a return; levels are in the order of time.
 */
export interface CallIndex {
  readonly operations: number;
  readonly levels: number;
  /** The number of slots, enough for all operations that are open at once. */
  readonly slots: number;
  readonly classOf: Int32Array;
  /** For each operation, its slot while it is open; -1 if it never returned. */
  readonly slotOf: Int32Array;
  /** For each level, the operation that returns. */
  readonly returning: Int32Array;
  /** For each level, the number of operations that were called before the return. */
  readonly calledBefore: Int32Array;
  /** Returns an operation's index in the original partition. */
  placeOf(operation: number): number;
}

/**
 * Builds the arrays that the linearizability search walks: the operations in call and return order,
 * each with its equivalence class and bit position. Intervals are closed: at equal times, calls
 * come before returns, so the operations overlap.
 */
export function buildCallIndex(operations: Operations, classes: OperationClasses): CallIndex {
  const count = operations.length;
  const byCall = orderOfCalls(operations);
  const classAt = createClassLookup(operations, classes);
  const classOf = new Int32Array(count);
  const slotOf = new Int32Array(count);
  const placeOf = (operation: number): number =>
    byCall === null ? operation : (byCall[operation] as number);
  const returnOf =
    byCall === null
      ? operations.returns
      : Float64Array.from(byCall, (place) => operations.returns[place] as number);
  const byReturn = sortIndexes(returnOf);
  const calledBefore = new Int32Array(count);
  const free: number[] = [];
  let slots = 0;
  let levels = 0;

  const passReturns = (until: number, called: number): void => {
    for (; levels < count; levels++) {
      const first = byReturn[levels] as number;
      if ((returnOf[first] as number) >= until) return;
      free.push(slotOf[first] as number);
      calledBefore[levels] = called;
    }
  };
  for (let number = 0; number < count; number++) {
    const place = placeOf(number);
    passReturns(operations.calls[place] as number, number);
    classOf[number] = classAt(place);
    slotOf[number] = returnOf[number] === Infinity ? -1 : (free.pop() ?? slots++);
  }
  passReturns(Infinity, count);
  return {
    operations: count,
    levels,
    slots,
    classOf,
    slotOf,
    returning: byReturn.subarray(0, levels),
    calledBefore: calledBefore.subarray(0, levels),
    placeOf,
  };
}

/** Operations with the same exchange are in one class, so only one of them is materialized. */
function createClassLookup(
  operations: Operations,
  classes: OperationClasses,
): (at: number) => number {
  const classOfExchange = new Map<number, number>();
  return (at) => {
    const exchange = encodeExchange(operations.exchanges, at);
    if (exchange === null) return classes.classOf(operations.operation(at));
    let known = classOfExchange.get(exchange);
    if (known === undefined) {
      classOfExchange.set(exchange, (known = classes.classOf(operations.operation(at))));
    }
    return known;
  };
}

/** Sorts operations by their calls; null if they are sorted already. */
function orderOfCalls({ calls }: Operations): Int32Array | null {
  const isSorted = calls.every((call, at) => at === 0 || call >= (calls[at - 1] as number));
  if (isSorted) return null;
  const callOf = (at: number): number => calls[at] as number;
  return Int32Array.from(calls.keys()).sort((one, other) => callOf(one) - callOf(other));
}
