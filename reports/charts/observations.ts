import { type FaultEvent, type Key, type OpEvent, isFaultEvent } from '../../core/history/event.ts';
import type { History } from '../../core/history/history.ts';
import { reasonOf } from '../../core/history/reason.ts';
import { type Choice, sampleOperations } from './sample-operations.ts';

/**
 * Operation outcomes. `open` never completed, and `mismatch` is a `fail` with a definite negative
 * response. The constants below are indexes into this array.
 */
export const outcomes = ['ok', 'fail', 'info', 'open', 'mismatch'] as const;
export const ok = 0;
export const fail = 1;
export const info = 2;
export const open = 3;
export const mismatch = 4;

/**
 * A history reduced to columns of 36 bytes per operation, in order of invocation. Events are not
 * kept, because the history may not fit in memory. Of a long history, the columns have a sample.
 */
export interface Observations {
  /** Number of operations in the history, including those that the columns lack. */
  readonly total: number;
  /** Number of operations in the columns. */
  readonly length: number;
  /** How many operations each one in the sample stands for. */
  readonly stride: number;
  /** 0 for an operation that is present only because it stands out. Rates and quantiles must not count it. */
  readonly isSampled: Uint8Array;
  /** Its position among all operations of the history. */
  readonly ordinal: Uint32Array;
  /** The due time, or the invocation time if there is none. */
  readonly dueNs: Float64Array;
  /** When it was invoked. */
  readonly callNs: Float64Array;
  /** The completion time, or NaN if the operation never completed. */
  readonly endNs: Float64Array;
  readonly outcome: Uint8Array;
  /** 1 if the operation timed out. */
  readonly timedOut: Uint8Array;
  /** Index into `ops`. */
  readonly op: Uint8Array;
  readonly ops: readonly string[];
  /** The number of the operation's key in `keys`. */
  readonly key: Uint32Array;
  /** Numbers the keys from 1. 0 means no key, or a key beyond the limit. */
  readonly keys: ReadonlyMap<Key, number>;
  readonly faults: readonly FaultEvent[];
  readonly lastNs: number;
}

/** With more, the columns and the sorting for the charts would take over a hundred megabytes. */
const maxOperations = 500_000;
/** Maximum number of distinct operation types. The rest share the last name. */
const maxOps = 200;
/** Maximum number of distinct keys. */
const maxKeys = 1 << 20;

/**
 * Collects the times and outcomes of a history's operations into columns for charts. A history with more than `bound`
 * is read again for a sample, to which the operations that satisfy `isEvidence` are added.
 */
export function observe(
  history: History,
  bound = maxOperations,
  isEvidence: (invoke: OpEvent, endNs: number) => boolean = () => false,
): Observations {
  const all = collect(history, (ordinal) => (ordinal < bound ? 'sampled' : undefined));
  if (all.total <= bound) return { ...all, stride: 1 };
  const { stride, getChoice } = sampleOperations(history, all.total, bound, isEvidence);
  return { ...collect(history, getChoice), stride };
}

function collect(
  history: History,
  getChoice: (ordinal: number) => Choice | undefined,
): Omit<Observations, 'stride'> {
  const columns = growingColumns();
  const pending = new Map<number, number>();
  const faults: FaultEvent[] = [];
  let total = 0;
  let lastNs = 0;
  for (const event of history.events()) {
    lastNs = Math.max(lastNs, event.timeNs);
    if (isFaultEvent(event)) {
      faults.push(event);
    } else if (event.phase === 'invoke') {
      const choice = getChoice(total);
      if (choice === undefined) pending.delete(event.process);
      else pending.set(event.process, columns.add(event, total, choice));
      total += 1;
    } else {
      const at = pending.get(event.process);
      if (at === undefined) continue;
      pending.delete(event.process);
      columns.complete(at, event);
    }
  }
  return { ...columns.finish(), total, faults, lastNs };
}

function growingColumns() {
  let length = 0;
  let dueNs = new Float64Array(1024);
  let callNs = new Float64Array(1024);
  let endNs = new Float64Array(1024);
  let outcome = new Uint8Array(1024);
  let timedOut = new Uint8Array(1024);
  let op = new Uint8Array(1024);
  let key = new Uint32Array(1024);
  let ordinal = new Uint32Array(1024);
  let isSampled = new Uint8Array(1024);
  const names = new Map<string, number>();
  const keys = new Map<Key, number>();
  const grow = (): void => {
    const size = length * 2;
    dueNs = grown(dueNs, new Float64Array(size));
    callNs = grown(callNs, new Float64Array(size));
    endNs = grown(endNs, new Float64Array(size));
    outcome = grown(outcome, new Uint8Array(size));
    timedOut = grown(timedOut, new Uint8Array(size));
    op = grown(op, new Uint8Array(size));
    key = grown(key, new Uint32Array(size));
    ordinal = grown(ordinal, new Uint32Array(size));
    isSampled = grown(isSampled, new Uint8Array(size));
  };
  return {
    /** Returns the index of the operation. */
    add(event: OpEvent, position: number, choice: Choice): number {
      if (length === dueNs.length) grow();
      dueNs[length] = event.dueNs ?? event.timeNs;
      callNs[length] = event.timeNs;
      endNs[length] = Number.NaN;
      outcome[length] = open;
      op[length] = numberOfName(names, event.op);
      key[length] = event.key === undefined ? 0 : numberOfKey(keys, event.key);
      ordinal[length] = position;
      isSampled[length] = choice === 'sampled' ? 1 : 0;
      return length++;
    },
    complete(at: number, event: OpEvent): void {
      endNs[at] = event.timeNs;
      outcome[at] = outcomeOf(event);
      timedOut[at] = event.phase !== 'ok' && event.reason === 'timeout' ? 1 : 0;
    },
    finish: () => ({
      length,
      dueNs: dueNs.subarray(0, length),
      callNs: callNs.subarray(0, length),
      endNs: endNs.subarray(0, length),
      outcome: outcome.subarray(0, length),
      timedOut: timedOut.subarray(0, length),
      op: op.subarray(0, length),
      ops: [...names.keys()],
      key: key.subarray(0, length),
      keys,
      ordinal: ordinal.subarray(0, length),
      isSampled: isSampled.subarray(0, length),
    }),
  };
}

/** Returns the index in `outcomes` of a completion's outcome. */
export function outcomeOf(event: OpEvent): number {
  if (event.phase === 'ok') return ok;
  if (event.phase !== 'fail') return info;
  return reasonOf(event) === 'mismatch' ? mismatch : fail;
}

function numberOfName(names: Map<string, number>, name: string): number {
  const known = names.get(name);
  if (known !== undefined) return known;
  const number = Math.min(names.size, maxOps - 1);
  if (names.size < maxOps) names.set(names.size < maxOps - 1 ? name : 'others', number);
  return number;
}

function numberOfKey(keys: Map<Key, number>, key: Key): number {
  const known = keys.get(key);
  if (known !== undefined) return known;
  if (keys.size >= maxKeys) return 0;
  keys.set(key, keys.size + 1);
  return keys.size;
}

function grown<Column extends Float64Array | Uint32Array | Uint8Array>(
  from: Column,
  into: Column,
): Column {
  into.set(from);
  return into;
}

/**
 * Returns the milliseconds from an operation's invocation to its completion. For an incomplete
 * operation it returns a lower bound: the time until the end of the history.
 */
export function serviceTimeMs(seen: Observations, at: number): number {
  const endNs = seen.endNs[at] ?? Number.NaN;
  return ((Number.isNaN(endNs) ? seen.lastNs : endNs) - (seen.callNs[at] ?? 0)) / 1e6;
}

/** Returns the milliseconds from an operation's due time to its invocation. */
export function scheduleDelayMs(seen: Observations, at: number): number {
  return ((seen.callNs[at] ?? 0) - (seen.dueNs[at] ?? 0)) / 1e6;
}

/** Returns the milliseconds from an operation's due time to its completion. */
export function latencyMs(seen: Observations, at: number): number {
  return scheduleDelayMs(seen, at) + serviceTimeMs(seen, at);
}

/** Returns a column's value at an index, or NaN if it is out of range. */
export function columnAt(column: Float64Array | Uint32Array | Uint8Array, at: number): number {
  return column[at] ?? Number.NaN;
}
