import { findPartitionPoint } from '../core/collections/binary-search.ts';
import type { OpEvent } from '../core/history/event.ts';
import { type Operation, operationsOf } from '../core/history/history.ts';
import type { History } from '../core/history/history.ts';
import type { Json } from '../core/json.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import {
  createEventTimeFormatter,
  truncateValue,
  formatKeySuffix,
  groupByKey,
  hasViolations,
  outcomeOf,
  describeUnsupportedOps,
  successOf,
  inconclusive,
  createVerdict,
  maxExamples,
  createTallies,
  type Tallies,
} from './violations.ts';
import { valueKey, formatValue } from './models/value.ts';
import { type LateElementCounter, createLateElementCounter } from './queue-takers.ts';

/** How often a queue returns an acknowledged element. */
export type Delivery = 'exactly-once' | 'at-least-once' | 'at-most-once';

export interface QueueAccountOptions {
  readonly checker: 'total-queue' | 'unordered-queue';
  readonly delivery: Delivery;
  /** Whether the run must empty the queue: if elements may be left in it, the verdict is `unknown`. */
  readonly drained: boolean;
}

interface Account extends Tallies<'lost' | 'duplicated' | 'unexpected'> {
  readonly at: (event: OpEvent) => string;
  readonly countLate: LateElementCounter;
  attempted: number;
  acknowledged: number;
  delivered: number;
  recovered: number;
  /** Missing elements that indeterminate dequeues may have taken. */
  perhapsLost: number;
  /** Those of them that were enqueued long after these dequeues had ended. */
  probablyLost: number;
  /** Whether an indeterminate `drain`, which could explain any loss, is among these dequeues. */
  isUnbounded: boolean;
  /** Elements that may still be in the queue. */
  left: number;
}

/** How often one value was enqueued and dequeued so far. */
interface Item {
  /** Enqueues that began and did not fail. */
  begun: number;
  /** Returns of enqueues that succeeded. */
  readonly acknowledged: OpEvent[];
  delivered: number;
  /** The calls of those enqueues, and the deliveries that they explain. */
  readonly movements: OpEvent[];
  isDuplicated?: true;
}

/** An acknowledged element that was never dequeued, and the operation that then found the queue empty. */
interface MissingElement {
  readonly value: Json;
  readonly enqueued: OpEvent;
  readonly empty: EmptyResult;
}

/** A dequeue that returned null, or a drain: the queue was empty at some moment between call and return. */
interface EmptyResult {
  readonly invoke: OpEvent;
  readonly complete: OpEvent;
}

const knownOps = ['enqueue', 'dequeue', 'drain'];

/**
 * Checks a queue history for lost, duplicated and unexpected elements, treating each key as a
 * separate queue: `enqueue` takes an element, `dequeue` returns one (null if the queue was empty),
 * and `drain` returns an array of all. Time is linear in the number of elements, plus O(n log n).
 */
export function checkQueueDelivery(history: History, options: QueueAccountOptions): Verdict {
  const { checker, delivery } = options;
  const operations = operationsOf(history);
  const problem =
    describeUnsupportedOps(operations, knownOps) ??
    validateElements(operations) ??
    validateDrains(operations);
  if (problem !== null) return inconclusive(checker, problem);
  const account: Account = {
    at: createEventTimeFormatter(operations),
    countLate: createLateElementCounter(history),
    ...createTallies('lost', 'duplicated', 'unexpected'),
    isUnbounded: false,
    attempted: 0,
    acknowledged: 0,
    delivered: 0,
    recovered: 0,
    perhapsLost: 0,
    probablyLost: 0,
    left: 0,
  };
  for (const own of groupByKey(operations).values()) checkQueue(account, own);
  const { at: _at, countLate: _countLate, isUnbounded: _, ...counted } = account;
  const { lost, duplicated, unexpected, ...details } = counted;
  return createVerdict({
    checker,
    violations: {
      ...(delivery !== 'at-most-once' && { lost }),
      unexpected,
      ...(delivery !== 'at-least-once' && { duplicated }),
    },
    inconclusiveReasons: listInconclusiveReasons(account, options),
    validSummary: summarize(account),
    observations: { lost, duplicated },
    details,
  });
}

/** A missing element may still come out, but one that came out cannot be taken back. */
export function hasExtraElements(delivery: Delivery): (verdict: Verdict) => boolean {
  return hasViolations('unexpected', ...(delivery === 'at-least-once' ? [] : ['duplicated']));
}

function summarize({ lost, duplicated, delivered, recovered, perhapsLost, left }: Account): string {
  const losses = lost.count() === 0 ? 'no element was lost' : `${lost.count()} elements were lost`;
  const taken =
    perhapsLost === 0 ? '' : ` if indeterminate dequeues took the ${perhapsLost} missing`;
  return `${losses}${taken}, and ${delivered} came out (${recovered} from indeterminate enqueues, ${duplicated.count()} duplicated, ${left} left)`;
}

function listInconclusiveReasons(
  { delivered, perhapsLost, probablyLost, isUnbounded, left }: Account,
  { delivery, drained }: QueueAccountOptions,
): string[] {
  const inconclusiveReasons: string[] = [];
  const forbidsLoss = delivery !== 'at-most-once';
  if (forbidsLoss && isUnbounded) {
    inconclusiveReasons.push(
      `${perhapsLost} elements are missing, but an indeterminate drain may have taken them`,
    );
  }
  if (forbidsLoss && probablyLost > 0) {
    inconclusiveReasons.push(
      `${probablyLost} acknowledged elements never came out, and only indeterminate dequeues that had ended long before could have taken them`,
    );
  }
  if (forbidsLoss && drained && left > 0) {
    inconclusiveReasons.push(
      `${left} acknowledged elements never came out and may still be in the queue`,
    );
  }
  if (delivered === 0) inconclusiveReasons.push('nothing came out of the queue');
  return inconclusiveReasons;
}

/** Rejects null as an element, because a dequeue returns null for an empty queue. */
function validateElements(operations: readonly Operation[]): string | null {
  const isOdd = operations.some(({ invoke: { op, value } }) => op === 'enqueue' && value === null);
  return isOdd
    ? 'expected elements other than null, which a dequeue returns for an empty queue'
    : null;
}

function validateDrains(operations: readonly Operation[]): string | null {
  for (const operation of operations) {
    const event = successOf(operation);
    if (event?.op !== 'drain' || Array.isArray(event.value)) continue;
    return `expected drain to return an array, got ${formatValue(event.value)}`;
  }
  return null;
}

/** Returns the elements that a successful operation removed. */
function listDequeued({ op, value }: OpEvent): readonly Json[] {
  if (op === 'enqueue' || value === null) return [];
  return op === 'drain' ? (value as readonly Json[]) : [value];
}

/** Checks one queue. */
function checkQueue(account: Account, operations: readonly Operation[]): void {
  const items = new Map<string | number, Item & { readonly value: Json }>();
  const moments = operations
    .flatMap((operation) => {
      const { invoke } = operation;
      const complete = successOf(operation);
      const begins = invoke.op === 'enqueue' && outcomeOf(operation) !== 'fail';
      return [...(begins ? [invoke] : []), ...(complete === null ? [] : [complete])];
    })
    .toSorted((one, other) => one.index - other.index);
  const inputs = new Map(operations.map(({ invoke, complete }) => [complete, invoke.value]));
  for (const event of moments) {
    if (event.op === 'enqueue') {
      const value = event.phase === 'ok' ? (inputs.get(event) ?? null) : event.value;
      const item = items.get(valueKey(value)) ?? {
        value,
        begun: 0,
        acknowledged: [],
        delivered: 0,
        movements: [],
      };
      items.set(valueKey(value), item);
      if (event.phase === 'invoke') {
        item.begun++;
        item.movements.push(event);
        account.attempted++;
      } else {
        item.acknowledged.push(event);
        account.acknowledged++;
      }
      continue;
    }
    for (const value of listDequeued(event))
      deliver(account, items.get(valueKey(value)), event, value);
  }
  const emptyAfter = createEmptyLookup(operations);
  const missing: MissingElement[] = [];
  for (const { value, acknowledged, delivered } of items.values()) {
    account.recovered += Math.max(0, delivered - acknowledged.length);
    // Of equal elements, the last acknowledged count as missing, because they are the hardest to
    // prove lost.
    for (const enqueued of acknowledged.slice(delivered)) {
      const empty = emptyAfter(enqueued);
      if (empty === null) account.left++;
      else missing.push({ value, enqueued, empty });
    }
  }
  checkMissing(account, operations, missing);
}

function deliver(account: Account, item: Item | undefined, event: OpEvent, value: Json): void {
  const who = `process ${event.process} got element ${formatValue(value)}${formatKeySuffix(event)} at ${account.at(event)}`;
  const evidence = { value: truncateValue(value), index: event.index };
  if (item === undefined || item.begun === 0) {
    const message = `${who}, which no client had begun to enqueue`;
    account.unexpected.add({ severity: 0, message, events: [event], evidence });
    return;
  }
  if (item.delivered >= item.begun) {
    const message = `${who}, although it had already come out as often as it had been enqueued`;
    if (item.isDuplicated !== true) {
      const premises = item.movements.slice(-maxExamples);
      account.duplicated.add({ severity: 0, message, events: [event], premises, evidence });
    }
    item.isDuplicated = true;
    return;
  }
  item.delivered++;
  item.movements.push(event);
  account.delivered++;
}

/**
 * Returns a lookup: of the operations that began after an event and found the queue empty, the one
 * that ended first.
 */
function createEmptyLookup(
  operations: readonly Operation[],
): (event: OpEvent) => EmptyResult | null {
  const emptyResults = operations.flatMap((operation): EmptyResult[] => {
    const complete = successOf(operation);
    if (complete === null || complete.op === 'enqueue') return [];
    const empty = complete.op === 'drain' || complete.value === null;
    return empty ? [{ invoke: operation.invoke, complete }] : [];
  });
  const soonest = [...emptyResults];
  for (let place = emptyResults.length - 2; place >= 0; place--) {
    const here = soonest[place];
    const next = soonest[place + 1];
    if (here !== undefined && next !== undefined && next.complete.index < here.complete.index) {
      soonest[place] = next;
    }
  }
  return (event) => {
    const isBefore = (at: number): boolean => (emptyResults[at]?.invoke.index ?? 0) <= event.index;
    return soonest[findPartitionPoint(emptyResults.length, isBefore)] ?? null;
  };
}

/**
 * Decides which missing elements are lost. An element left the queue before the operation that
 * found the queue empty ended, so an indeterminate dequeue that began before that end may have
 * taken it. Elements are matched in the order of these ends, and those without a dequeue are lost
 * (Hall's condition: the sets of candidate dequeues are nested).
 */
function checkMissing(
  account: Account,
  operations: readonly Operation[],
  missing: readonly MissingElement[],
): void {
  const takers = operations.filter(
    (each) => each.invoke.op !== 'enqueue' && outcomeOf(each) === 'info',
  );
  const taken: OpEvent[] = [];
  let next = 0;
  let free = 0;
  const byDeadline = missing.toSorted(
    (one, other) => one.empty.complete.index - other.empty.complete.index,
  );
  for (const { value, enqueued, empty } of byDeadline) {
    for (let taker = takers[next]; taker !== undefined; taker = takers[++next]) {
      if (taker.invoke.index > empty.complete.index) break;
      free += taker.invoke.op === 'drain' ? Infinity : 1;
    }
    if (free > 0) {
      free--;
      taken.push(enqueued);
      account.isUnbounded ||= free === Infinity;
      continue;
    }
    account.lost.add({
      severity: empty.complete.timeNs - enqueued.timeNs,
      message:
        `element ${formatValue(value)}${formatKeySuffix(enqueued)}, enqueued by ${account.at(enqueued)}, ` +
        `never came out, although the queue was empty at ${account.at(empty.complete)}`,
      events: [enqueued, empty.complete],
      evidence: {
        value: truncateValue(value),
        enqueued: enqueued.index,
        empty: empty.complete.index,
      },
    });
  }
  account.perhapsLost += taken.length;
  if (free !== Infinity) account.probablyLost += account.countLate(taken, takers);
}
