import { findIndexes } from '../linearizability/operations.ts';
import { type Partition, filterPartition } from '../linearizability/partition.ts';
import type { Model } from '../models/model.ts';
import { buildProgram } from './program.ts';
import { searchForOrder } from './search.ts';

/** Step budgets for checking one smaller candidate, and for all of them. */
const stepsPerAttempt = 20_000;
const totalSteps = 1_000_000;

/**
 * Shrinks per-key sub-histories that are not sequentially consistent to a smaller counterexample,
 * within a step budget. It removes only whole sub-histories, groups of operations that the model's
 * `tokens` link, and read-only operations; these removals preserve validity, so a violation in the
 * result is also one in the original.
 */
export function shrink(model: Model, parts: readonly Partition[]): readonly Partition[] {
  let stepsLeft = totalSteps;
  const fails = (some: readonly Partition[]): boolean => {
    if (stepsLeft <= 0) return false;
    const search = searchForOrder(buildProgram(model, some));
    const answer = search.run(stepsPerAttempt);
    stepsLeft -= search.steps() + some.reduce((sum, { operations }) => sum + operations.length, 0);
    return answer === 'none';
  };
  const few = removeGroups(
    parts,
    parts.map((part) => [part]),
    fails,
  );
  return few.reduce<readonly Partition[]>((all, part) => {
    const place = all.indexOf(part);
    const failsWith = (other: Partition): boolean => fails(all.with(place, other));
    const byTokens = withoutGroups(part, groupByTokens(model, part), failsWith);
    return all.with(place, withoutGroups(byTokens, readsOf(model, byTokens), failsWith));
  }, few);
}

function readsOf(model: Model, { operations }: Partition): number[][] {
  const isRead = (at: number): boolean => model.readOnly?.(operations.operation(at)) === true;
  return findIndexes(operations, isRead).map((at) => [at]);
}

/** Groups of operations that share tokens, directly or through others. */
function groupByTokens(model: Model, { operations }: Partition): number[][] {
  const groups = new Map<string, number[]>();
  const tokensOf = (at: number): readonly string[] =>
    model.tokens?.(operations.operation(at)) ?? [];
  for (let at = 0; at < operations.length; at++) {
    const tokens = tokensOf(at);
    const joined = new Set(tokens.map((token) => groups.get(token) ?? []));
    const together = [at, ...[...joined].flat()];
    for (const place of tokens.length === 0 ? [] : together) {
      for (const token of tokensOf(place)) groups.set(token, together);
    }
  }
  return [...new Set(groups.values())];
}

function withoutGroups(
  part: Partition,
  groups: readonly (readonly number[])[],
  fails: (part: Partition) => boolean,
): Partition {
  const all = [...part.records().keys()];
  const tied = new Set(groups.flat());
  const rest = all.filter((at) => !tied.has(at));
  const keep = (some: readonly number[]): Partition => {
    const kept = new Set([...some, ...rest]);
    return filterPartition(part, (at) => kept.has(at));
  };
  return keep(removeGroups(groups.flat(), groups, (some) => fails(keep(some))));
}

/** Removes groups of items as long as the rest fails: first half of them at once, then fewer and fewer. */
function removeGroups<Item>(
  items: readonly Item[],
  groups: readonly (readonly Item[])[],
  fails: (items: readonly Item[]) => boolean,
): readonly Item[] {
  const gone = new Set<Item>();
  let left = [...groups];
  for (let size = Math.ceil(left.length / 2); size >= 1; size = size === 1 ? 0 : (size + 1) >> 1) {
    for (let from = 0; from < left.length;) {
      const chunk = left.slice(from, from + size).flat();
      for (const item of chunk) gone.add(item);
      if (fails(items.filter((item) => !gone.has(item)))) left = left.toSpliced(from, size);
      else {
        for (const item of chunk) gone.delete(item);
        from += size;
      }
    }
  }
  return items.filter((item) => !gone.has(item));
}
