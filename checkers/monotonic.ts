import { compareExact, decodeNumber, encodeInteger } from '../core/exact-json.ts';
import type { Checker } from '../core/verdict/checker.ts';
import type { OpEvent } from '../core/history/event.ts';
import { type Operation, operationsOf } from '../core/history/history.ts';
import {
  type Tally,
  createEventTimeFormatter,
  createTally,
  formatKeySuffix,
  groupByKey,
  createVerdict,
} from './violations.ts';
import { formatValue } from './models/value.ts';
import { type Reading as AnyReading, pairWithPriorMaximum } from './rising.ts';

export interface MonotonicOptions {
  /** The operation whose results must not decrease. Default: `read`. */
  readonly reading?: string;
  /**
   * Use `strict` if each result must be greater than earlier ones, as with timestamps. Default:
   * `weak`.
   */
  readonly growth?: 'strict' | 'weak';
  /**
   * Whether a decrease across processes is allowed. Within one process it is always a violation.
   * Default: it is a violation.
   */
  readonly realTime?: 'forbid' | 'allow';
}

type Reading = AnyReading<number | bigint>;

interface Analysis {
  readonly at: (event: OpEvent) => string;
  readonly strict: boolean;
  readonly inSession: Tally;
  readonly inRealTime: Tally;
  readonly malformed: OpEvent[];
}

/**
 * Checks that a value never decreases, such as a sequence number, a timestamp or a grow-only
 * counter. A read must not return less than a read that completed before it began, by the same
 * process (`inSession`) or by another (`inRealTime`). Concurrent reads may disagree. The checker
 * assumes that no other operation decreases the value. Keys are independent. Time is O(n log n).
 * Based on the `monotonic` test of Jepsen's CockroachDB suite, with real time instead of database
 * time.
 */
export function monotonic(options: MonotonicOptions = {}): Checker {
  const { reading = 'read', growth = 'weak', realTime = 'forbid' } = options;
  const strict = growth === 'strict';
  const compared = strict ? 'greater than' : 'at least as great as';
  return {
    name: 'monotonic',
    summary:
      realTime === 'forbid'
        ? `every result of ${reading} was ${compared} those that had returned before it began`
        : `every result of ${reading} was ${compared} those that its process had seen before`,
    isIrrevocable: () => true,
    check(history) {
      const operations = operationsOf(history).filter(({ invoke }) => invoke.op === reading);
      const at = createEventTimeFormatter(operations);
      const inSession = createTally();
      const inRealTime = createTally();
      const analysis: Analysis = { at, strict, inSession, inRealTime, malformed: [] };
      let comparisons = 0;
      for (const own of groupByKey(operations).values()) comparisons += checkValue(analysis, own);
      const inconclusiveReasons: string[] = [];
      const [malformed] = analysis.malformed;
      if (malformed !== undefined) {
        inconclusiveReasons.push(
          `expected each ${reading} to return a number, got ${formatValue(malformed.value)} at ${at(malformed)}`,
        );
      }
      if (comparisons === 0)
        inconclusiveReasons.push(`no two results of ${reading} could be compared`);
      return createVerdict({
        checker: 'monotonic',
        violations: realTime === 'forbid' ? { inSession, inRealTime } : { inSession },
        inconclusiveReasons,
        validSummary: `the value never decreased in ${comparisons} comparisons`,
        observations: { inRealTime },
        details: { judged: comparisons },
      });
    },
  };
}

/** Checks the reads of one key. Returns how many had an earlier read to compare with. */
function checkValue(analysis: Analysis, operations: readonly Operation[]): number {
  const highestOf = new Map<number, Reading>();
  let comparisons = 0;
  const numberIn = (_operation: Operation, event: OpEvent): Reading['value'] | null => {
    const number = decodeNumber(event.value);
    if (typeof number === 'bigint' || Number.isFinite(number)) return number;
    analysis.malformed.push(event);
    return null;
  };
  for (const { reading, before } of pairWithPriorMaximum(operations, numberIn)) {
    const { process } = reading.event;
    const own = highestOf.get(process);
    if (before !== undefined || own !== undefined) comparisons++;
    if (own !== undefined) compare(analysis, analysis.inSession, own, reading);
    if (before !== undefined && before.event.process !== process) {
      compare(analysis, analysis.inRealTime, before, reading);
    }
    if (own === undefined || reading.value > own.value) highestOf.set(process, reading);
  }
  return comparisons;
}

function compare({ at, strict }: Analysis, tally: Tally, before: Reading, after: Reading): void {
  const encode = ({ value }: Reading) => (typeof value === 'bigint' ? encodeInteger(value) : value);
  const decrease = compareExact(encode(before), encode(after));
  if (strict ? decrease < 0 : decrease <= 0) return;
  const { event } = after;
  const again = decrease === 0 ? ' again' : '';
  tally.add({
    severity: decrease,
    message: `process ${event.process} got ${after.value}${again}${formatKeySuffix(event)} at ${at(event)}, after process ${before.event.process} had got ${before.value} at ${at(before.event)}`,
    events: [before.event, event],
    evidence: {
      before: encode(before),
      beforeIndex: before.event.index,
      after: encode(after),
      afterIndex: event.index,
    },
  });
}
