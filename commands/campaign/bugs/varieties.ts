// An approximate bug may be several bugs, so a campaign shows a few of its runs that differ.
import type { Occurrence } from './occurrences.ts';

/** More would crowd the summary, and each costs a further simulation if it is saved. */
const maxVarieties = 3;

/**
 * Adds an occurrence to the first ones of the earliest varieties. "First" goes by seed, so that the result
 * is the same for any order of finishing, and so that the shard of each chosen run has chosen it too.
 */
export function addVariety(firsts: readonly Occurrence[], occurrence: Occurrence): Occurrence[] {
  const varieties = Map.groupBy([...firsts, occurrence].sort(bySeed), describeVariety);
  return [...varieties.values()].slice(0, maxVarieties).flatMap((same) => same.slice(0, 1));
}

/** Returns the varieties to show beside a bug's example. */
export function listOtherVarieties(
  firsts: readonly Occurrence[],
  example: Occurrence,
): Occurrence[] {
  return firsts
    .filter((each) => describeVariety(each) !== describeVariety(example))
    .slice(0, maxVarieties - 1);
}

/** Returns a string that differs for runs that are likely to show different bugs. */
function describeVariety({ bug: { title, symptom, faultClasses = [] } }: Occurrence): string {
  return [title, symptom?.link, ...faultClasses].join();
}

function bySeed({ line: one }: Occurrence, { line: other }: Occurrence): number {
  return one.seed - other.seed || one.combination - other.combination;
}
