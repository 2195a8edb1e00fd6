import { doneField, hasBit, stateField, getRowStride, usedField } from './configuration.ts';
import type { SearchTables } from './search-tables.ts';
import { operationKind } from './operation-classes.ts';
import type { ConfigurationStack } from './configuration-stack.ts';
import type { CallIndex } from './call-index.ts';
import { impossible } from './transitions.ts';

/** The heuristic that orders successor configurations for depth-first search. */
export interface Preference {
  /** Returns the indexes of the configurations, the most promising one last. */
  order(children: ConfigurationStack, level: number): readonly number[];
}

/** Looks this many returns ahead for the next operation that needs a certain state. */
const lookAhead = 8;

/**
 * Creates the order in which the search tries configurations: first those that have passed the
 * return, then those with fewer used indeterminate operations, which may be needed later, then
 * those in the state that the next operation needs.
 */
export function createPreference(
  tables: SearchTables,
  callIndex: CallIndex,
  words: number,
): Preference {
  const { classes, transitions, usedSets } = tables;
  const { returning, slotOf, classOf, calledBefore, levels } = callIndex;
  const stride = getRowStride(words);

  const hasWantedState = (rows: Int32Array, at: number, from: number, called: number): boolean => {
    for (let level = from; level < Math.min(from + lookAhead, levels); level++) {
      const operation = returning[level] as number;
      const isOpen = operation < called;
      if (isOpen && hasBit(rows, at + doneField, slotOf[operation] as number)) continue;
      const operationClass = classOf[operation] as number;
      if (classes.kindOf(operationClass) === operationKind.blind) continue;
      return transitions.next(rows[at + stateField] as number, operationClass) !== impossible;
    }
    return false;
  };
  const scoreOf = (children: ConfigurationStack, index: number, level: number): number => {
    const at = index * stride;
    const { rows } = children;
    const used = usedSets.sizeOf(rows[at + usedField] as number);
    const reached = children.levelAt(index);
    const called = calledBefore[level] as number;
    const wanted = hasWantedState(rows, at, reached, called) ? 3 : 0;
    return (reached - level) * 1e6 - 4 * used + wanted;
  };
  return {
    order(children, level) {
      if (children.height === 1) return [0];
      const all = Array.from({ length: children.height }, (_, index) => index);
      const scores = all.map((index) => scoreOf(children, index, level));
      return all.sort((one, other) => (scores[one] as number) - (scores[other] as number));
    },
  };
}
