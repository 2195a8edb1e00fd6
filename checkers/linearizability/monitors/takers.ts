import type { Model } from '../../models/model.ts';
import type { CollectionName } from '../../models/view.ts';
import type { Decider } from '../decider.ts';
import type { Operations } from '../operations.ts';
import { type Collection, type Lifetimes, buildCollection } from './collection.ts';
import { findFirstViolation } from './first-violation.ts';

/**
 * Returns null if a collection with these lifetimes is linearizable, assuming that indeterminate
 * removals remove nothing. Otherwise estimates the first return that cannot be linearized.
 */
export type Rule = (collection: Collection, lifetimes: Lifetimes) => number | null;

/** Work limit for inferring which values the indeterminate removals took. */
const maxWork = 10_000_000;

/**
 * Creates a linearizability check for a collection of unique values from a `rule` that ignores
 * indeterminate removals (*takers*); returns null if the operations are of another kind, or if the
 * result depends on the takers in a way that this algorithm cannot decide. The rule must be
 * monotonic: it must still hold if a value without a known removal leaves earlier.
 */
export function createCollectionMonitor(
  model: Model,
  object: CollectionName,
  operations: Operations,
  rule: Rule,
): Decider | null {
  const collection = buildCollection(model, object, operations);
  if (collection === null) return null;
  const hasTakers = collection.takers.length > 0;
  const early = hasTakers ? decideWithTakers(collection, rule) : null;
  if (hasTakers && early === null) return null;
  let steps = 0;
  let isValid = true;
  return {
    name: `unique-${object}`,
    steps: () => steps,
    stuck() {
      if (isValid || hasTakers) return null;
      return findFirstViolation(operations, (each) => {
        const prefix = buildCollection(model, object, each);
        return prefix === null ? null : findViolation(prefix, rule);
      });
    },
    run() {
      steps = operations.length;
      isValid = early ?? findViolation(collection, rule) === null;
      return isValid ? 'valid' : 'invalid';
    },
  };
}

function findViolation(collection: Collection, rule: Rule): number | null {
  const [wrong] = collection.wrong;
  if (wrong !== undefined) return collection.operations.returns[wrong] ?? Infinity;
  return rule(collection, collection);
}

/**
 * A *leftover* is a value without a known removal. Each taker may have taken one leftover, at any
 * time after its call, or nothing.
 *
 * 1. If the rule holds although nothing was taken, the history is linearizable.
 * 2. If the rule does not hold even if every leftover leaves at the call of the first taker, it is
 *    not.
 * 3. Otherwise some leftovers must be taken. Leave as many as the rule allows, one after the other,
 *    and let the others be taken as late as the rule allows. If each has a taker by then, the
 *    history is linearizable.
 * 4. If not, another choice might work. Find the deadline by which each leftover must be taken even
 *    if all others leave at the call of the first taker: it holds in every linearization. If there
 *    are not enough takers for these deadlines, the history is not linearizable.
 *
 * In any other case the result is null.
 */
function decideWithTakers(collection: Collection, rule: Rule): boolean | null {
  if (collection.wrong.length > 0) return false;
  const { takers, size, insertedFrom, removedFrom, removedTo } = collection;
  const leftovers: number[] = [];
  for (let row = 0; row < size; row++) if (removedTo[row] === Infinity) leftovers.push(row);
  const takenFrom = Float64Array.from(removedFrom);
  let checksLeft = Math.ceil(maxWork / collection.operations.length);
  const takeFrom = (row: number, moment: number): void => {
    takenFrom[row] = Math.min(Math.max(moment, insertedFrom[row] ?? 0), removedFrom[row] ?? 0);
  };
  const ruleHolds = (): boolean => {
    checksLeft--;
    return rule(collection, { ...collection, removedFrom: takenFrom }) === null;
  };
  if (ruleHolds()) return true;
  const [firstTaker = Infinity] = takers;
  for (const row of leftovers) takeFrom(row, firstTaker);
  if (!ruleHolds()) return false;

  const needed = leaveUntaken(leftovers);
  if (needed === null) return null;
  if (hasEnoughTakers(takers, needed.map(latestFor))) return true;
  const necessary = needed.map((row) => {
    for (const other of leftovers) takeFrom(other, firstTaker);
    takenFrom[row] = removedFrom[row] ?? 0;
    return ruleHolds() ? Infinity : latestFor(row);
  });
  return checksLeft > 0 && !hasEnoughTakers(takers, necessary) ? false : null;

  /** Leaves as many of these values as possible, and returns the others. */
  function leaveUntaken(rows: readonly number[]): number[] | null {
    const [only] = rows;
    if (only === undefined) return [];
    if (checksLeft <= 0) return null;
    for (const row of rows) takenFrom[row] = removedFrom[row] ?? 0;
    if (ruleHolds()) return [];
    for (const row of rows) takeFrom(row, firstTaker);
    if (rows.length === 1) return [only];
    const middle = rows.length >> 1;
    // Later values are more likely to be left.
    const later = leaveUntaken(rows.slice(middle));
    const earlier = leaveUntaken(rows.slice(0, middle));
    return later === null || earlier === null ? null : [...earlier, ...later];
  }

  /** The latest call of a taker by which a value can be taken. The value counts as taken then. */
  function latestFor(row: number): number {
    let low = 0;
    for (let high = takers.length - 1; low < high && checksLeft > 0;) {
      const middle = (low + high + 1) >> 1;
      takeFrom(row, takers[middle] ?? 0);
      if (ruleHolds()) low = middle;
      else high = middle - 1;
    }
    const latest = takers[low] ?? 0;
    takeFrom(row, latest);
    return latest;
  }
}

/** Whether there is a different taker, called in time, for each deadline (Hall's theorem). */
function hasEnoughTakers(takers: Float64Array, deadlines: readonly number[]): boolean {
  const sorted = [...deadlines].sort((one, other) => (one < other ? -1 : 1));
  return sorted.every((deadline, place) => (takers[place] ?? Infinity) <= deadline);
}
