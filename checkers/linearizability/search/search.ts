import type { Model } from '../../models/model.ts';
import type { Decider } from '../decider.ts';
import type { Operations } from '../operations.ts';
import { createSearchTables } from './search-tables.ts';
import { buildCallIndex } from './call-index.ts';
import { type SearchStrategy, createAlternatingSearch } from './alternating-search.ts';

export interface SearchOptions {
  /** The memory limit in megabytes, roughly. */
  readonly maxMemoryMb?: number;
  readonly strategy?: SearchStrategy;
}

/** A search within the default step budget needs less than this. */
export const defaultMaxMemoryMb = 1024;

/**
 * Creates the general search, which is exact for every model, deterministic or not, with or without
 * hooks. It advances from return to return and stores partial linearizations as configurations of a
 * few integers (`configuration.ts`). It prunes irrelevant choices (`expansion.ts`) and dominated
 * configurations (`configuration-set.ts`). It alternates between breadth-first and depth-first
 * search (`alternating-search.ts`): depth-first is faster if there are very many linearizations,
 * and breadth-first if there is none.
 */
export function createSearch(
  model: Model,
  operations: Operations,
  { maxMemoryMb = defaultMaxMemoryMb, strategy = 'both' }: SearchOptions = {},
): Decider {
  const tables = createSearchTables(model);
  const callIndex = buildCallIndex(operations, tables.classes);
  const search = createAlternatingSearch(tables, callIndex, {
    strategy,
    maxBytes: maxMemoryMb * 1e6,
  });
  return {
    name: 'search',
    steps: () => tables.work.steps,
    isFull: () => search.isFull(),
    stuck: () => {
      const operation = callIndex.returning[search.farthest()];
      return operation === undefined ? null : callIndex.placeOf(operation);
    },
    run: (maxSteps) => search.run(maxSteps),
  };
}
