import { type OperationClasses, operationKind } from './operation-classes.ts';
import { type Transitions, impossible } from './transitions.ts';
import type { UsedSets } from './used-sets.ts';

/**
 * The indeterminate operations called so far. Each may take effect once, at any time after its
 * call. Operations of one class are interchangeable, so they are only counted.
 */
export interface IndeterminateOperations {
  /**
   * The number of classes. Classes are numbered in the order of their appearance and are never
   * removed.
   */
  count(): number;
  add(operationClass: number): void;
  /** Undoes an `add`. */
  remove(operationClass: number): void;
  classAt(indeterminateClass: number): number;
  /** The classes of blind operations. */
  readonly blinds: readonly number[];
  /** The number of operations of a class. */
  available(indeterminateClass: number): number;
  /** The classes that change this state and are not blind. */
  updatesAt(state: number): readonly number[];
  /** Whether a configuration has an unused operation that changes this state. */
  canUpdate(state: number, used: number): boolean;
  isLeft(indeterminateClass: number, used: number): boolean;
}

/**
 * Creates the search's table of invoked operations whose outcome is unknown, grouped by
 * equivalence.
 */
export function createIndeterminateOperations(
  classes: OperationClasses,
  transitions: Transitions,
  usedSets: UsedSets,
): IndeterminateOperations {
  const classOf: number[] = [];
  const counts: number[] = [];
  const numbers = new Map<number, number>();
  const updates: number[] = [];
  const blinds: number[] = [];
  /** For each state, the classes that change it, among the first `looked` ones. */
  const changing: { list: number[]; looked: number }[] = [];
  const none: readonly number[] = [];

  const isLeft = (indeterminateClass: number, used: number): boolean =>
    usedSets.countOf(used, indeterminateClass) < (counts[indeterminateClass] as number);
  const updatesAt = (state: number): readonly number[] => {
    if (updates.length === 0) return none;
    const known = (changing[state] ??= { list: [], looked: 0 });
    for (; known.looked < updates.length; known.looked++) {
      const indeterminateClass = updates[known.looked] as number;
      const next = transitions.next(state, classOf[indeterminateClass] as number);
      if (next !== impossible && next !== state) known.list.push(indeterminateClass);
    }
    return known.list;
  };
  return {
    count: () => classOf.length,
    add(operationClass) {
      let number = numbers.get(operationClass);
      if (number === undefined) {
        number = classOf.push(operationClass) - 1;
        counts.push(0);
        numbers.set(operationClass, number);
        const kind = classes.kindOf(operationClass);
        if (kind === operationKind.blind) blinds.push(number);
        if (kind === operationKind.update) updates.push(number);
      }
      counts[number] = (counts[number] as number) + 1;
    },
    remove(operationClass) {
      const number = numbers.get(operationClass) as number;
      counts[number] = (counts[number] as number) - 1;
    },
    classAt: (indeterminateClass) => classOf[indeterminateClass] as number,
    blinds,
    available: (indeterminateClass) => counts[indeterminateClass] as number,
    updatesAt,
    canUpdate(state, used) {
      for (const each of updatesAt(state)) if (isLeft(each, used)) return true;
      return false;
    },
    isLeft,
  };
}
