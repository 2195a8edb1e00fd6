import type { Model } from '../../models/model.ts';
import { valueKey } from '../../models/value.ts';
import { viewAs } from '../../models/view-as.ts';
import type { CollectionName } from '../../models/view.ts';
import type { Operations } from '../operations.ts';

/**
 * The operations on a collection whose inserted values are all different. There is one row for each
 * value that was definitely inserted, in the order of the insertions' calls.
 *
 * A value is inserted before it is removed, so each row cuts the two intervals: the insertion ends
 * no later than the removal, and the removal begins no earlier than the insertion. A removal that
 * may not have happened has no end. If no removal of a value is known, its removal is at infinity.
 *
 * An indeterminate insertion is known to have happened if its value was removed. Any other one can be left
 * out, together with the removal of unknown result that may have taken its value.
 */
export interface Collection extends Lifetimes {
  readonly operations: Operations;
  /** For each row, the insertion, and the removal that took the value or may have; -1 for none. */
  readonly insertions: Int32Array;
  readonly removals: Int32Array;
  /** Removals that found the collection empty. */
  readonly empties: readonly number[];
  /** The calls of the indeterminate removals, in ascending order. */
  readonly takers: Float64Array;
  /**
   * Removals of values that were never inserted, that were inserted later, or that had been removed
   * before.
   */
  readonly wrong: readonly number[];
  /** Whether some removals of known result may not have happened. */
  readonly hasOptional: boolean;
  /** Whether some value has several removals. Later returns then decide which of them happened. */
  readonly isContested: boolean;
}

/** For each row, the intervals in which the value was inserted and removed. */
export interface Lifetimes {
  readonly size: number;
  readonly insertedFrom: Float64Array;
  readonly insertedTo: Float64Array;
  readonly removedFrom: Float64Array;
  readonly removedTo: Float64Array;
}

/**
 * Matches each value inserted into a queue or stack with its removal, and lists the removals that
 * were empty, indeterminate or impossible. Returns null if an operation is not on such a
 * collection, or if a value is inserted twice.
 */
export function buildCollection(
  model: Model,
  object: CollectionName,
  operations: Operations,
): Collection | null {
  const insertions = indexInsertions(model, object, operations);
  if (insertions === null) return null;
  // For each insertion, the removal of its value.
  const removalOf = new Int32Array(operations.length).fill(-1);
  const empties: number[] = [];
  const takers: number[] = [];
  const wrong: number[] = [];
  let hasOptional = false;
  let isContested = false;
  for (let at = 0; at < operations.length; at++) {
    const view = viewAs(model, object, operations.operation(at));
    if (view?.kind === 'take') takers.push(operations.calls[at] as number);
    if (view?.kind === 'empty') empties.push(at);
    if (view?.kind !== 'remove') continue;
    if (operations.returns[at] === Infinity) hasOptional = true;
    const insertion = insertions.get(valueKey(view.value)) ?? -1;
    const other = removalOf[insertion] ?? -1;
    if (insertion === -1) wrong.push(at);
    else if (other === -1) removalOf[insertion] = at;
    else {
      isContested = true;
      const [first, second] = orderRemovals(operations, other, at);
      removalOf[insertion] = first;
      wrong.push(second);
    }
  }
  const { early, ...columns } = buildColumns(operations, insertions, removalOf);
  const certain = (at: number): boolean => operations.returns[at] !== Infinity;
  return {
    ...columns,
    operations,
    empties: empties.filter(certain),
    takers: Float64Array.from(takers).sort(),
    wrong: [...wrong, ...early].filter(certain),
    hasOptional,
    isContested,
  };
}

/** The insertion of each value; null if some value has several. */
function indexInsertions(
  model: Model,
  object: CollectionName,
  operations: Operations,
): ReadonlyMap<string | number, number> | null {
  const insertions = new Map<string | number, number>();
  for (let at = 0; at < operations.length; at++) {
    const view = viewAs(model, object, operations.operation(at));
    if (view === null) return null;
    if (view.kind !== 'insert') continue;
    const key = valueKey(view.value);
    if (insertions.has(key)) return null;
    insertions.set(key, at);
  }
  return insertions;
}

/** Orders two removals of one value: the one that definitely happened comes first. */
function orderRemovals(
  operations: Operations,
  one: number,
  other: number,
): readonly [number, number] {
  const { calls, returns } = operations;
  const first = returns[one] as number;
  const second = returns[other] as number;
  const isInOrder =
    first === second ? (calls[one] as number) <= (calls[other] as number) : first < second;
  return isInOrder ? [one, other] : [other, one];
}

interface Columns extends Lifetimes {
  readonly insertions: Int32Array;
  readonly removals: Int32Array;
  /** Removals that returned before the insertion of their value was called. */
  readonly early: readonly number[];
}

function buildColumns(
  operations: Operations,
  insertions: ReadonlyMap<string | number, number>,
  removalOf: Int32Array,
): Columns {
  const column = (): Float64Array => new Float64Array(insertions.size);
  const insertedFrom = column();
  const insertedTo = column();
  const removedFrom = column();
  const removedTo = column();
  const inserted = new Int32Array(insertions.size);
  const removals = new Int32Array(insertions.size);
  const early: number[] = [];
  let size = 0;
  for (const insertion of insertions.values()) {
    const removal = removalOf[insertion] ?? -1;
    const calledAt = operations.calls[insertion] as number;
    const returnedAt = operations.returns[insertion] as number;
    const to = operations.returns[removal] ?? Infinity;
    if (to < calledAt) early.push(removal);
    // The value was not definitely inserted: neither its insertion nor its removal returned, or the
    // removal came too early.
    if (to < calledAt || (returnedAt === Infinity && to === Infinity)) continue;
    insertedFrom[size] = calledAt;
    insertedTo[size] = Math.min(returnedAt, to);
    removedFrom[size] = Math.max(calledAt, operations.calls[removal] ?? Infinity);
    removedTo[size] = to;
    inserted[size] = insertion;
    removals[size] = removal;
    size++;
  }
  const lifetimes = { size, insertedFrom, insertedTo, removedFrom, removedTo };
  return { ...lifetimes, insertions: inserted, removals, early };
}
