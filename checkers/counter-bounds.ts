import type { Checker } from '../core/verdict/checker.ts';
import type { OpEvent } from '../core/history/event.ts';
import { type Operation, operationsOf } from '../core/history/history.ts';
import {
  type Tally,
  createEventTimeFormatter,
  createTally,
  formatKeySuffix,
  groupByKey,
  outcomeOf,
  describeUnsupportedOps,
  successOf,
  inconclusive,
  createVerdict,
} from './violations.ts';
import { findEndOfAdds, findFinalReads, findPossibleSums } from './final-sums.ts';
import { formatValue } from './models/value.ts';

export interface CounterBoundsOptions {
  /** The initial value. Default: 0. */
  readonly init?: number;
  /**
   * `allow` checks only the final reads, for an eventually consistent counter; `forbid` checks all
   * reads. Default: `allow` if the history marks reads as final, otherwise all reads are checked.
   */
  readonly staleReads?: 'forbid' | 'allow';
}

/** A read with the lower and upper bound of its result. */
interface BoundedRead {
  readonly read: OpEvent;
  readonly invoke: OpEvent;
  readonly least: number;
  readonly most: number;
}

/**
 * Checks that every read of a counter returns a possible sum. An `add` that succeeded before the
 * read began must be included; a concurrent or indeterminate one may be; a failed one must not be.
 * Amounts may be negative. Each read is checked separately, so two reads that only contradict each
 * other pass. Each key is a separate counter. Time is O(n log n). Based on Jepsen's `counter`
 * checker, which does not support negative amounts, and for final reads on Maelstrom's `pn-counter`
 * checker.
 */
export function counterBounds({ init = 0, staleReads }: CounterBoundsOptions = {}): Checker {
  return {
    name: 'counter-bounds',
    summary: `every ${staleReads === 'allow' ? 'final ' : ''}read returned a sum that the additions up to then allow`,
    isIrrevocable: () => staleReads !== 'allow',
    check(history) {
      const operations = operationsOf(history);
      const problem =
        describeUnsupportedOps(operations, ['add', 'read']) ?? validateAmounts(operations);
      if (problem !== null) return inconclusive('counter-bounds', problem);
      const isMarked = operations.some(({ invoke }) => invoke.final === true);
      const isFinalOnly = staleReads === undefined ? isMarked : staleReads === 'allow';
      const analysis: Analysis = {
        init,
        formatTime: createEventTimeFormatter(operations),
        outside: createTally(),
        inconclusiveReasons: new Set(),
        reads: 0,
      };
      for (const own of groupByKey(operations).values()) {
        checkCounter(analysis, own, isFinalOnly ? findFinalReads(own, isMarked) : null);
      }
      const { outside, inconclusiveReasons, reads } = analysis;
      if (reads === 0) inconclusiveReasons.add(`no ${isFinalOnly ? 'final ' : ''}read succeeded`);
      return createVerdict({
        checker: 'counter-bounds',
        violations: { outside },
        inconclusiveReasons: [...inconclusiveReasons],
        validSummary: isFinalOnly
          ? `all ${reads} final reads returned a possible sum; --stale-reads forbid checks the earlier reads too`
          : `all ${reads} reads returned a possible sum`,
        details: { reads, staleReads: isFinalOnly ? 'allow' : 'forbid' },
      });
    },
  };
}

interface Analysis {
  readonly init: number;
  readonly formatTime: (event: OpEvent) => string;
  readonly outside: Tally;
  readonly inconclusiveReasons: Set<string>;
  reads: number;
}

/** Checks the final reads of one counter, or all of its reads if `finalReads` is null. */
function checkCounter(
  analysis: Analysis,
  operations: readonly Operation[],
  finalReads: ReadonlySet<OpEvent> | null,
): void {
  const { init, formatTime, outside, inconclusiveReasons } = analysis;
  const endOfAdds = findEndOfAdds(operations);
  const sums = finalReads === null ? null : findPossibleSums(operations, init);
  for (const { read, invoke, least, most } of computeReadBounds(operations, init)) {
    if (finalReads !== null && !finalReads.has(read)) continue;
    analysis.reads++;
    const value = read.value as number;
    const report = (reason: string): void =>
      outside.add({
        // Later wrong sums usually follow from the first.
        severity: -read.index,
        message: `process ${read.process} read ${value}${formatKeySuffix(read)}${finalReads === null ? '' : ' in its final read'} at ${formatTime(read)}, but ${reason}`,
        events: [read],
        evidence: { index: read.index, value, least, most },
      });
    if (value < least || value > most) {
      report(`only ${least === most ? least : `${least} to ${most}`} was possible`);
    } else if (finalReads !== null && invoke.index > endOfAdds) {
      if (sums === null) {
        inconclusiveReasons.add(
          'too many adds have an unknown outcome to check the final reads exactly',
        );
      } else if (!sums.some(([from, to]) => from <= value && value <= to)) {
        report('no subset of the adds of unknown outcome gives that sum');
      }
    }
  }
}

/** Returns the reason why sums would be inexact, or null. */
function validateAmounts(operations: readonly Operation[]): string | null {
  let size = 0;
  for (const operation of operations) {
    const { invoke } = operation;
    const event = invoke.op === 'add' ? invoke : successOf(operation);
    if (event === null) continue;
    if (!Number.isSafeInteger(event.value)) {
      return `expected ${event.op} to have a safe integer, got ${formatValue(event.value)}`;
    }
    if (event.op === 'add') size += Math.abs(event.value as number);
  }
  return Number.isSafeInteger(size)
    ? null
    : 'expected amounts whose sum is a safe integer, got larger ones';
}

interface Sums {
  /** The positive and the negative amounts of the additions that succeeded. */
  readonly must: { up: number; down: number };
  /** The same for all additions that began and did not fail. */
  readonly may: { up: number; down: number };
}

/** Keeps running sums, so that one pass over the events gives the bounds of every read. */
function* computeReadBounds(
  operations: readonly Operation[],
  init: number,
): Generator<BoundedRead> {
  const sums: Sums = { must: { up: 0, down: 0 }, may: { up: 0, down: 0 } };
  const began = new Map<Operation, { readonly up: number; readonly down: number }>();
  const moments = operations
    .filter((operation) => outcomeOf(operation) !== 'fail')
    .flatMap((operation) => [
      { operation, event: operation.invoke },
      ...(operation.complete === undefined ? [] : [{ operation, event: operation.complete }]),
    ])
    .toSorted((one, other) => one.event.index - other.event.index);
  for (const { operation, event } of moments) {
    if (event.phase === 'info') continue;
    if (event.op === 'add') {
      addTo(event.phase === 'ok' ? sums.must : sums.may, operation.invoke.value as number);
    } else if (event.phase === 'invoke') began.set(operation, { ...sums.must });
    else {
      const { up, down } = began.get(operation) ?? sums.must;
      began.delete(operation);
      yield {
        read: event,
        invoke: operation.invoke,
        least: init + up + sums.may.down,
        most: init + down + sums.may.up,
      };
    }
  }
}

function addTo(sum: { up: number; down: number }, amount: number): void {
  if (amount > 0) sum.up += amount;
  else sum.down += amount;
}
