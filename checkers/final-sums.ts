import type { OpEvent } from '../core/history/event.ts';
import type { Operation } from '../core/history/history.ts';
import { listLastRecoveryReads } from './final-reads.ts';
import { outcomeOf, successOf } from './violations.ts';

/** Closed ranges of integers, sorted and not adjacent. */
export type Ranges = readonly (readonly [least: number, most: number])[];

/** Subset sum is NP-complete. These bound the memory and the time for one counter. */
const maxRanges = 100_000;
const maxVisitedRanges = 5_000_000;

/** The index of the last event of any `add`; -1 if there is none. */
export function findEndOfAdds(operations: readonly Operation[]): number {
  return operations
    .filter(({ invoke }) => invoke.op === 'add')
    .reduce((last, { invoke, complete }) => Math.max(last, (complete ?? invoke).index), -1);
}

/**
 * The completions of the reads of one counter that must show every acknowledged `add`: those marked as
 * final, or else those of a run's recovery stage, or else the last read of each process, if it began after all adds.
 */
export function findFinalReads(
  operations: readonly Operation[],
  isMarked: boolean,
): ReadonlySet<OpEvent> {
  const endOfAdds = findEndOfAdds(operations);
  const reads = operations.filter(({ invoke }) => invoke.op === 'read');
  const lastByProcess = new Map(reads.map((read) => [read.invoke.process, read]));
  const recovered = listLastRecoveryReads(reads);
  const last = recovered.length > 0 ? recovered : [...lastByProcess.values()];
  const final = isMarked
    ? reads.filter(({ complete }) => complete?.final === true)
    : last.filter(({ invoke }) => invoke.index > endOfAdds);
  return new Set(final.flatMap((read) => successOf(read) ?? []));
}

/**
 * The values that a counter can have after all adds: the acknowledged amounts plus any subset of those
 * of unknown outcome, as in Maelstrom's `pn-counter` checker. Null if there are too many.
 */
export function findPossibleSums(operations: readonly Operation[], init: number): Ranges | null {
  const listAmounts = (outcome: 'ok' | 'info'): number[] =>
    operations
      .filter((operation) => operation.invoke.op === 'add' && outcomeOf(operation) === outcome)
      .map(({ invoke }) => invoke.value as number);
  const certain = listAmounts('ok').reduce((sum, amount) => sum + amount, init);
  let ranges: Ranges = [[certain, certain]];
  let visited = 0;
  // Small amounts first: they close the gaps, which keeps the list short.
  for (const amount of listAmounts('info').sort((one, other) => Math.abs(one) - Math.abs(other))) {
    visited += ranges.length;
    if (visited > maxVisitedRanges || ranges.length > maxRanges) return null;
    const shifted: Ranges = ranges.map(([min, max]) => [min + amount, max + amount]);
    ranges = mergeRanges([...ranges, ...shifted]);
  }
  return ranges;
}

function mergeRanges(ranges: Ranges): Ranges {
  const merged: [number, number][] = [];
  for (const [min, max] of ranges.toSorted(([one], [other]) => one - other)) {
    const last = merged.at(-1);
    if (last !== undefined && min <= last[1] + 1) last[1] = Math.max(last[1], max);
    else merged.push([min, max]);
  }
  return merged;
}
