import type { Operation } from '../../core/history/history.ts';
import type { Json } from '../../core/json.ts';
import { findViolation } from './cycle.ts';
import { type Guarantee, buildEdges, guarantees } from './guarantees.ts';

/**
 * Finds the minimal sets of guarantees that a register's history cannot satisfy together; null if
 * the budget ran out. In each set at least one guarantee is violated, so a set of one identifies
 * it.
 */
export function findConflicts(
  operations: readonly Operation[],
  init: Json,
  { wanted, budget }: { readonly wanted: readonly Guarantee[]; readonly budget: { steps: number } },
): readonly (readonly Guarantee[])[] | null {
  const conflicts: (readonly Guarantee[])[] = [];
  for (const some of listSubsets(wanted)) {
    const known = conflicts.some((conflict) => conflict.every((each) => some.includes(each)));
    const violation = known ? null : findViolation(buildEdges(operations, init, some), budget);
    if (violation === 'unknown') return null;
    if (violation !== null) conflicts.push(some);
  }
  return conflicts;
}

/** All subsets but the empty one, small ones first. */
function listSubsets(wanted: readonly Guarantee[]): readonly (readonly Guarantee[])[] {
  let subsets: (readonly Guarantee[])[] = [[]];
  for (const each of guarantees.filter((guarantee) => wanted.includes(guarantee))) {
    subsets = [...subsets, ...subsets.map((some) => [...some, each])];
  }
  return subsets.slice(1).sort((one, other) => one.length - other.length);
}
