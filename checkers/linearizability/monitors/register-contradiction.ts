import type { Model } from '../../models/model.ts';
import { type Decider, createRefutation } from '../decider.ts';
import { type ExchangeCursor, createExchangeCursor } from '../exchange-cursor.ts';
import { nothing } from '../exchanges.ts';
import type { Operations } from '../operations.ts';
import { upperBound, lowerBound } from './points.ts';
import { sortByReturn } from './sweep.ts';
import { type Shortage, ValueChanges } from './value-changes.ts';

/**
 * Detects direct contradictions on a register whose values may repeat. Returns null if there is
 * none, which leaves the decision to the search. An observed value must come from a write that had
 * begun by then. It also cannot be observed if all its writes completed before another operation
 * began that stored or observed a different value and has itself completed. Finally, each change to a
 * value needs an update of its own. This takes O(n log n), whereas a search may try all orders of a
 * hundred indeterminate operations.
 */
export function findRegisterContradiction(model: Model, operations: Operations): Decider | null {
  const found = findUnexplainedValue(model, operations);
  return found && createRefutation('contradicted-register', operations, found.at);
}

/** An operation that observed an impossible value. */
export interface UnexplainedValue {
  readonly at: number;
  /** Present if only the count of changes shows it. */
  readonly shortage?: Shortage;
}

/** Finds the operation that `findRegisterContradiction` rejects. */
export function findUnexplainedValue(
  model: Model,
  operations: Operations,
): UnexplainedValue | null {
  const exchange = createExchangeCursor(model, 'register', operations);
  const writers = indexWriters(exchange, operations, exchange.numberOf(model.stateKey(model.init)));
  if (writers === null) return null;
  const order = sortByReturn(operations);
  const completed = indexCompleted(exchange, operations, order);
  for (const at of order) {
    exchange.goTo(at);
    if (exchange.found === nothing) continue;
    const calledAt = operations.calls[at] as number;
    const returnedAt = operations.returns[at] as number;
    const doneBy = writers.get(exchange.found)?.doneBy(returnedAt) ?? null;
    const lastConflictingCall = completed.lastBefore(calledAt, exchange.found);
    if (doneBy === null || lastConflictingCall > doneBy) return { at };
  }
  // Counting pays only with indeterminate updates: a completed one rarely overlaps several changes.
  if (order.length === operations.length) return null;
  return findExcessChange(exchange, operations, order, completed);
}

/** Between holding another value and an observation of this one, the register changed to it. */
function findExcessChange(
  exchange: ExchangeCursor,
  operations: Operations,
  order: Int32Array,
  completed: CompletedOperations,
): UnexplainedValue | null {
  const updates = Map.groupBy(operations.calls.keys(), (at) => {
    exchange.goTo(at);
    return exchange.left === exchange.found ? nothing : exchange.left;
  });
  updates.delete(nothing);
  const byValue = new Map<number, ValueChanges>();
  for (const [value, own] of updates) byValue.set(value, new ValueChanges(operations, own));
  for (const at of order) {
    exchange.goTo(at);
    const changes = byValue.get(exchange.found);
    if (changes === undefined) continue;
    const start = completed.lastBefore(operations.calls[at] as number, exchange.found);
    if (!changes.add(start, operations.returns[at] as number))
      return { at, shortage: changes.findShortage() };
  }
  return null;
}

/** The writes of one value. */
interface Writers {
  /** The latest completion among the writes invoked by the given time; null if there are none. */
  doneBy(time: number): number | null;
}

/** Indexes the writes by value. Returns null if an operation is not on a register. */
function indexWriters(
  exchange: ExchangeCursor,
  operations: Operations,
  initial: number,
): ReadonlyMap<number, Writers> | null {
  // The initial value was written before any call.
  const found = new Map([[initial, { calls: [-Infinity], ends: [-Infinity] }]]);
  for (let at = 0; at < operations.length; at++) {
    if (!exchange.goTo(at)) return null;
    if (exchange.left === nothing) continue;
    let own = found.get(exchange.left);
    if (own === undefined) found.set(exchange.left, (own = { calls: [], ends: [] }));
    own.calls.push(operations.calls[at] as number);
    own.ends.push(Math.max(operations.returns[at] as number, own.ends.at(-1) ?? -Infinity));
  }
  return new Map(
    [...found].map(([value, { calls, ends }]) => {
      const times = Float64Array.from(calls);
      return [value, { doneBy: (time) => ends[upperBound(times, time) - 1] ?? null }];
    }),
  );
}

/** Completed operations and the values that the register held during them. */
interface CompletedOperations {
  /**
   * The latest call among the operations that completed before the given time and saw a different
   * value.
   */
  lastBefore(time: number, value: number): number;
}

/**
 * Tracks the two latest calls with different values: one of them differs from any queried value.
 */
function indexCompleted(
  exchange: ExchangeCursor,
  operations: Operations,
  order: Int32Array,
): CompletedOperations {
  const returns = new Float64Array(order.length);
  const latest = new Float64Array(order.length);
  const second = new Float64Array(order.length);
  const values = new Int32Array(order.length);
  let first = -Infinity;
  let other = -Infinity;
  let value = nothing;
  for (let place = 0; place < order.length; place++) {
    const at = order[place] as number;
    returns[place] = operations.returns[at] as number;
    exchange.goTo(at);
    const held = exchange.left === nothing ? exchange.found : exchange.left;
    const calledAt = operations.calls[at] as number;
    if (held === value) first = Math.max(first, calledAt);
    else if (calledAt > first) [first, other, value] = [calledAt, first, held];
    else other = Math.max(other, calledAt);
    latest[place] = first;
    second[place] = other;
    values[place] = value;
  }
  return {
    lastBefore(time, wanted) {
      const place = lowerBound(returns, time) - 1;
      if (place < 0) return -Infinity;
      return (values[place] === wanted ? second[place] : latest[place]) as number;
    },
  };
}
