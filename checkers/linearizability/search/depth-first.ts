import { getRowStride } from './configuration.ts';
import { createConfigurationSet } from './configuration-set.ts';
import type { IndeterminateOperations } from './indeterminate.ts';
import type { LevelCursor } from './cursor.ts';
import { createExpansion } from './expansion.ts';
import type { SearchTables } from './search-tables.ts';
import { createConfigurationStack } from './configuration-stack.ts';
import { createPreference } from './preference.ts';
import type { Window } from './window.ts';

/**
 * Depth-first search with backtracking. It is faster than breadth-first search if there are very
 * many linearizations, and slower if there is none.
 */
export interface DepthFirstSearch {
  bytes(): number;
  /** The maximum number of returns that any configuration has passed. */
  farthest(): number;
  /** Starts from these configurations of a level. */
  start(level: number, rows: Int32Array, indexes: readonly number[]): void;
  /** Runs until the result is known. Returns null after `maxSteps` steps in total. */
  run(maxSteps: number): 'valid' | 'invalid' | null;
}

/** A search's position in the call index, with the operations that are open there. */
export interface SearchPosition {
  readonly window: Window;
  readonly crashed: IndeterminateOperations;
  readonly cursor: LevelCursor;
}

/** Creates a backtracking depth-first search for a linearization. */
export function createDepthFirstSearch(
  tables: SearchTables,
  { window, crashed, cursor }: SearchPosition,
): DepthFirstSearch {
  const { work } = tables;
  const { callIndex } = cursor;
  const expansion = createExpansion(tables, window, crashed);
  const preference = createPreference(tables, callIndex, window.words);
  /** Configurations that were expanded: they failed, or they led to the present one. */
  const tried = createConfigurationSet(tables, window);
  const stack = createConfigurationStack(window.words);
  const children = createConfigurationStack(window.words);
  const stride = getRowStride(window.words);
  const row = new Int32Array(stride);
  let level = 0;
  let farthest = 0;
  const sink = {
    pass: (child: Int32Array): void => children.push(child, 0, level + 1),
    push: (child: Int32Array): void => children.push(child, 0, level),
  };
  const visit = (): void => {
    work.steps++;
    cursor.moveTo(level);
    const slot = callIndex.slotOf[callIndex.returning[level] as number] as number;
    children.clear();
    if (!expansion.passNow(row, 0, slot, sink) && tried.offer(row, 0, level)) {
      expansion.expand(row, 0, slot, sink);
    }
    if (children.height === 0) return;
    for (const index of preference.order(children, level)) {
      stack.push(children.rows, index * stride, children.levelAt(index));
    }
  };
  return {
    farthest: () => farthest,
    bytes: () => tried.bytes() + stack.bytes(),
    start(from, rows, indexes) {
      farthest = from;
      for (const index of indexes) stack.push(rows, index * stride, from);
    },
    run(maxSteps) {
      while (stack.height > 0) {
        if (work.steps >= maxSteps) return null;
        level = stack.pop(row);
        farthest = Math.max(farthest, level);
        if (level === callIndex.levels) return 'valid';
        visit();
      }
      return 'invalid';
    },
  };
}
