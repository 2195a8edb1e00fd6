// The entries of `api.accept`: `[A, B] OUTCOME`, or `[A, B]` for a pair that is not raced at all.
import { matchesPattern } from '../../core/api/patterns.ts';

/** An empty `outcome` stands for every outcome of the pair. */
export function formatEntry(operations: readonly string[], outcome: string): string {
  return `[${operations.join(', ')}] ${outcome}`.trim();
}

export function isDeclared(
  entries: readonly string[],
  operations: readonly [string, string],
  outcome = '',
): boolean {
  return [operations, operations.toReversed()].some((pair) =>
    ['', outcome].some((each) => matchesPattern(entries, formatEntry(pair, each))),
  );
}
