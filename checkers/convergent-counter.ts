import type { Checker } from '../core/verdict/checker.ts';
import type { OpEvent } from '../core/history/event.ts';
import { type Operation, operationsOf } from '../core/history/history.ts';
import { describeEarlyRead, isSettledRead, listLastFinalReads, nameReader } from './final-reads.ts';
import {
  type HistoryViolation,
  type Tally,
  createEventTimeFormatter,
  createVerdict,
  describeUnsupportedOps,
  formatKeySuffix,
  groupByKey,
  inconclusive,
  outcomeOf,
  successOf,
  hasViolations,
  createTallies,
  type Tallies,
} from './violations.ts';
import { formatValue } from './models/value.ts';

export interface ConvergentCounterOptions {
  readonly init: number;
  /** The time that replicas have to catch up with the last update of a key. */
  readonly settleMs: number;
}

interface Analysis extends ConvergentCounterOptions, Tallies<'impossible' | 'lost' | 'diverged'> {
  readonly at: (event: OpEvent) => string;
  readonly inconclusiveReasons: string[];
  finalReads: number;
}

interface Range {
  min: number;
  max: number;
}

const name = 'convergent-counter';

/**
 * Checks counters whose replicas may lag. Any read may return the sum of some of the updates that
 * had begun. The final reads of all nodes must agree, and include every acknowledged update. The
 * result of `add-and-get` is ignored, since it is only one replica's view. Time is O(n log n).
 */
export function convergentCounter(options: ConvergentCounterOptions): Checker {
  return {
    name,
    summary: 'all replicas converged on a sum that includes every acknowledged update once',
    isIrrevocable: hasViolations('impossible'),
    check(history) {
      const operations = operationsOf(history);
      const problem =
        describeUnsupportedOps(operations, ['add', 'decrement', 'add-and-get', 'read']) ??
        validateAmounts(operations, options.init);
      if (problem !== null) return inconclusive(name, problem);
      const violations = createTallies('impossible', 'lost', 'diverged');
      const analysis: Analysis = {
        ...options,
        ...violations,
        at: createEventTimeFormatter(operations),
        inconclusiveReasons: [],
        finalReads: 0,
      };
      for (const own of groupByKey(operations).values()) {
        checkAllReads(analysis, own);
        checkFinalReads(analysis, own);
      }
      const { finalReads, inconclusiveReasons } = analysis;
      if (finalReads === 0) inconclusiveReasons.push('no final read succeeded');
      return createVerdict({
        checker: name,
        violations,
        inconclusiveReasons,
        validSummary: `${finalReads} final reads agree, and include every acknowledged update once`,
        details: { finalReads },
      });
    },
  };
}

function validateAmounts(operations: readonly Operation[], init: number): string | null {
  const odd = operations.find(
    ({ invoke }) => invoke.op !== 'read' && !Number.isSafeInteger(invoke.value),
  )?.invoke;
  if (odd) return `expected ${odd.op} of a safe integer, got ${formatValue(odd.value)}`;
  const size = operations
    .filter(isUpdate)
    .reduce((sum, { invoke }) => sum + Math.abs(getAmount(invoke)), Math.abs(init));
  return size <= Number.MAX_SAFE_INTEGER
    ? null
    : 'expected amounts whose sum is a safe integer, got larger ones';
}

function isUpdate(operation: Operation): boolean {
  return operation.invoke.op !== 'read' && outcomeOf(operation) !== 'fail';
}

function getAmount({ op, value }: OpEvent): number {
  return op === 'decrement' ? -Number(value) : Number(value);
}

/** Widens a range by an update that may or may not count. */
function widen(range: Range, amount: number): void {
  if (amount > 0) range.max += amount;
  else range.min += amount;
}

/** A counter may read as null before its first update. */
function isWithin({ min, max }: Range, { value }: OpEvent): boolean {
  const sum = value ?? 0;
  return typeof sum === 'number' && min <= sum && sum <= max;
}

function describeRead({ at }: Analysis, read: OpEvent): string {
  return `${nameReader(read)} returned ${formatValue(read.value)}${formatKeySuffix(read)} at ${at(read)}`;
}

function describeOutside(analysis: Analysis, read: OpEvent, { min, max }: Range): HistoryViolation {
  return {
    severity: 0,
    message: `${describeRead(analysis, read)}, but the updates add up to ${min === max ? min : `between ${min} and ${max}`}`,
    events: [read],
    evidence: { index: read.index, min, max },
  };
}

function checkAllReads(analysis: Analysis, operations: readonly Operation[]): void {
  const events = operations
    .flatMap((each) => (isUpdate(each) ? each.invoke : (successOf(each) ?? [])))
    .sort((one, other) => one.index - other.index);
  const range = { min: analysis.init, max: analysis.init };
  for (const event of events) {
    if (event.op !== 'read') widen(range, getAmount(event));
    else if (!isWithin(range, event)) {
      analysis.impossible.add(describeOutside(analysis, event, range));
    }
  }
}

function checkFinalReads(analysis: Analysis, operations: readonly Operation[]): void {
  const { init, settleMs, inconclusiveReasons } = analysis;
  const updates = operations.filter(isUpdate);
  const range = { min: init, max: init };
  let lastUpdateNs = -Infinity;
  for (const { invoke, complete = invoke } of updates) {
    lastUpdateNs = Math.max(lastUpdateNs, complete.timeNs);
    const amount = getAmount(invoke);
    if (complete.phase === 'ok') {
      range.min += amount;
      range.max += amount;
    } else widen(range, amount);
  }

  const reads = listLastFinalReads(operations.filter(({ invoke }) => invoke.op === 'read'));
  const results = reads.flatMap((read) => successOf(read) ?? []);
  analysis.finalReads += results.length;
  const [first] = results;
  if (first === undefined) {
    const acknowledged = updates.find((update) => outcomeOf(update) === 'ok');
    if (acknowledged === undefined) return;
    inconclusiveReasons.push(`there is no final read${formatKeySuffix(acknowledged.invoke)}`);
    return;
  }
  const isDue = reads.every((read) => isSettledRead(read, lastUpdateNs, settleMs));
  const report = (tally: Tally, violation: HistoryViolation): void => {
    if (isDue) tally.add(violation);
    else inconclusiveReasons.push(describeEarlyRead(violation.message, settleMs));
  };
  const outside = results.find((read) => !isWithin(range, read));
  const other = results.find(({ value }) => (value ?? 0) !== (first.value ?? 0));
  if (outside !== undefined) report(analysis.lost, describeOutside(analysis, outside, range));
  else if (other !== undefined) {
    report(analysis.diverged, {
      severity: 0,
      message: `after all updates, ${describeRead(analysis, first)}, and ${describeRead(analysis, other)}`,
      events: [first, other],
      evidence: { indexes: [first.index, other.index] },
    });
  }
}
