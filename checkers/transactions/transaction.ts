import { type OpEvent, isFaultEvent } from '../../core/history/event.ts';
import type { History } from '../../core/history/history.ts';
import type { Json } from '../../core/json.ts';
import { valueKey, formatValue } from '../models/value.ts';
import type { Work } from '../work.ts';
import {
  type Column,
  createUint8Column,
  createFloat64Column,
  createInt32Column,
  createUint32Column,
} from './column.ts';
import { type TransactionTimes, createTimeRecorder } from './transaction-times.ts';

/** Outcome codes. A transaction that never completed is `info`. */
export const outcome = { ok: 0, info: 1, fail: 2 } as const;

/** The kinds of micro-operations: `["r", …]`, `["append", …]` and `["w", …]`. */
export const micro = { read: 0, append: 1, write: 2 } as const;

/** The event index of a return that never happened. */
export const never = 0xffffffff;

/**
 * The transactions of a history as columns, in the order of their calls. Transaction `t` has the
 * micro-operations from `microStart[t]` up to `microEnd[t]`. Reads of transactions that are not
 * known to have committed are left out, because they prove nothing.
 */
export interface Transactions extends TransactionTimes {
  readonly count: number;
  /** For each transaction, one of `outcome`. */
  readonly outcome: Uint8Array;
  readonly process: Float64Array;
  /** The indexes of call and return among the client events. */
  readonly callAt: Uint32Array;
  /** `never` if it did not return; an `info` event is not a return. */
  readonly returnAt: Uint32Array;
  readonly nodeOf: (transaction: number) => string | null;
  readonly microStart: Uint32Array;
  readonly microEnd: Uint32Array;
  /** For each micro-operation, one of `micro`. */
  readonly microKind: Uint8Array;
  /** For each micro-operation, the index of its key in `keys`. */
  readonly microKey: Uint32Array;
  /** For each micro-operation, the number that `MicroValues` gave to its value. */
  readonly microValue: Int32Array;
  readonly keys: readonly Json[];
  /** The reason why the history cannot be checked, or null. */
  readonly problem: string | null;
}

/** Numbers the values of micro-operations. Each checker decides what these numbers mean. */
export interface MicroValues {
  /** The kinds of micro-operations that the checker accepts. */
  readonly allowed: readonly ('r' | 'append' | 'w')[];
  /** Called before the micro-operations of each transaction. */
  readonly begin?: () => void;
  /** Encodes the value of a completed read. Returns null if it is malformed. */
  readonly read: (key: number, value: Json) => number | null;
  /** Encodes the value of an append or write, whether it took effect or not. */
  readonly written: (key: number, value: Json) => number;
}

const spellings: Readonly<Record<string, 'r' | 'append' | 'w'>> = {
  r: 'r',
  read: 'r',
  append: 'append',
  w: 'w',
  write: 'w',
};
const codeOf = { r: micro.read, append: micro.append, w: micro.write } as const;

interface OpenTransaction {
  readonly at: number;
  readonly value: Json;
}

/**
 * The events between two `yield`s, and roughly the bytes of a transaction and of each of its parts.
 */
const eventsPerSlice = 1000;
const bytesEach = { transaction: 64, part: 64 } as const;

/**
 * Parses the `txn` operations of a history into a columnar table of transactions, in one pass and
 * without retaining any events.
 */
export function* readTransactions(history: History, values: MicroValues): Work<Transactions> {
  const table = createTable(values);
  const open = new Map<number, OpenTransaction>();
  let seen = 0;
  let bytesHeld = 0;
  for (const event of history.events()) {
    if (++seen % eventsPerSlice === 0) {
      const { transactions, parts } = table.size();
      const bytes = transactions * bytesEach.transaction + parts * bytesEach.part;
      // Looking up names and values takes longer than most steps.
      yield { steps: 20 * eventsPerSlice, bytes: bytes - bytesHeld };
      bytesHeld = bytes;
    }
    if (isFaultEvent(event)) continue;
    if (event.op !== 'txn') table.reject('only the operation txn', event.op);
    if (event.phase === 'invoke') {
      const lost = open.get(event.process);
      if (lost !== undefined) table.fill(lost.at, lost.value, outcome.info);
      open.set(event.process, { at: table.begin(event), value: event.value });
      continue;
    }
    const begun = open.get(event.process);
    if (begun === undefined) table.skip();
    else table.end(begun.at, event, begun.value);
    open.delete(event.process);
  }
  for (const { at, value } of open.values()) table.fill(at, value, outcome.info);
  return table.finish();
}

interface Table {
  begin(event: OpEvent): number;
  end(transaction: number, event: OpEvent, invoked: Json): void;
  fill(transaction: number, value: Json, how: number): void;
  /** Counts an event that does not belong to a transaction. */
  skip(): void;
  reject(expected: string, got: string): void;
  size(): { readonly transactions: number; readonly parts: number };
  finish(): Transactions;
}

function createTable(values: MicroValues): Table {
  const rows = {
    outcome: createUint8Column(),
    process: createFloat64Column(),
    callAt: createUint32Column(),
    returnAt: createUint32Column(),
  };
  const moments = createTimeRecorder();
  const spans = { microStart: createUint32Column(), microEnd: createUint32Column() };
  const micros = createMicros(values);
  const nodes = createNodes();
  let events = 0;
  const table: Table = {
    begin(event) {
      const transaction = rows.outcome.length();
      rows.outcome.push(outcome.info);
      rows.process.push(event.process);
      rows.callAt.push(events++);
      rows.returnAt.push(never);
      moments.call(event);
      spans.microStart.push(0);
      spans.microEnd.push(0);
      nodes.push(event.node);
      return transaction;
    },
    end(transaction, event, invoked) {
      const how = outcome[event.phase === 'invoke' ? 'info' : event.phase];
      const place = events++;
      if (how === outcome.ok) {
        rows.returnAt.set(transaction, place);
        moments.done(transaction, event);
      }
      rows.outcome.set(transaction, how);
      nodes.set(transaction, event.node);
      table.fill(transaction, how === outcome.ok ? event.value : (invoked ?? event.value), how);
    },
    fill(transaction, value, how) {
      spans.microStart.set(transaction, micros.length());
      micros.push(value, how === outcome.ok);
      spans.microEnd.set(transaction, micros.length());
    },
    skip() {
      events++;
    },
    reject: micros.reject,
    size: () => ({ transactions: rows.outcome.length(), parts: micros.length() }),
    finish: () => ({
      count: rows.outcome.length(),
      nodeOf: nodes.of,
      ...moments.finish(),
      ...valuesOf(rows),
      ...valuesOf(spans),
      ...micros.finish(),
    }),
  };
  return table;
}

interface Micros {
  readonly length: () => number;
  /** Adds the micro-operations of a transaction. Without `committed` it leaves out the reads. */
  readonly push: (value: Json, committed: boolean) => void;
  readonly reject: (expected: string, got: string) => void;
  readonly finish: () => Pick<
    Transactions,
    'microKind' | 'microKey' | 'microValue' | 'keys' | 'problem'
  >;
}

function createMicros({ allowed, begin, read, written }: MicroValues): Micros {
  const columns = {
    microKind: createUint8Column(),
    microKey: createUint32Column(),
    microValue: createInt32Column(),
  };
  const keys: Json[] = [];
  const known = new Map<string | number, number>();
  let problem: string | null = null;
  const reject = (expected: string, got: string): void => {
    problem ??= `expected ${expected}, got ${got}`;
  };
  const keyOf = (name: Json): number => {
    const text = valueKey(name);
    let key = known.get(text);
    if (key === undefined) {
      key = keys.push(name) - 1;
      known.set(text, key);
    }
    return key;
  };
  const shapes = allowed.map((kind) => `["${kind}", key, value]`).join(' and ');
  const pushOne = (each: Json, committed: boolean): void => {
    const [name, key, value] = Array.isArray(each) ? (each as readonly Json[]) : [];
    const kind = typeof name === 'string' ? spellings[name] : undefined;
    if (kind === undefined || key === undefined || !allowed.includes(kind)) {
      reject(`transactions of ${shapes}`, formatValue(each));
      return;
    }
    if (kind === 'r' && !committed) return;
    const id = keyOf(key);
    const number = kind === 'r' ? read(id, value ?? null) : written(id, value ?? null);
    if (number === null) {
      reject('reads of values that can have been written', formatValue(each));
      return;
    }
    columns.microKind.push(codeOf[kind]);
    columns.microKey.push(id);
    columns.microValue.push(number);
  };
  return {
    length: columns.microKind.length,
    push(value, committed) {
      begin?.();
      if (!Array.isArray(value)) reject(`a txn to be a list of ${shapes}`, formatValue(value));
      else for (const each of value as readonly Json[]) pushOne(each, committed);
    },
    reject,
    finish: () => ({ ...valuesOf(columns), keys, problem }),
  };
}

/** Creates the column of responding nodes, for histories that name nodes. */
function createNodes(): {
  push: (node: string | undefined) => void;
  set: (transaction: number, node: string | undefined) => void;
  of: (transaction: number) => string | null;
} {
  const names: string[] = [];
  const column = createInt32Column();
  const idOf = (node: string | undefined): number => {
    if (node === undefined) return -1;
    const id = names.indexOf(node);
    return id >= 0 ? id : names.push(node) - 1;
  };
  return {
    push: (node) => column.push(idOf(node)),
    set(transaction, node) {
      if (node !== undefined) column.set(transaction, idOf(node));
    },
    of: (transaction) => names[column.at(transaction)] ?? null,
  };
}

type ValuesOf<T> = { [K in keyof T]: T[K] extends Column<infer A> ? A : never };

function valuesOf<T extends Record<string, { values: () => unknown }>>(columns: T): ValuesOf<T> {
  const entries = Object.entries(columns).map(([name, { values }]) => [name, values()] as const);
  return Object.fromEntries(entries) as ValuesOf<T>;
}
