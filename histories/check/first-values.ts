import {
  type HistoryEvent,
  type Key,
  type OpEvent,
  isFaultEvent,
} from '../../core/history/event.ts';
import { parseExactJson } from '../../core/exact-json.ts';
import type { History } from '../../core/history/history.ts';
import { type Json, isObject } from '../../core/json.ts';
import { valueKey, toCanonicalJson } from '../../checkers/models/value.ts';
import { UsageError } from '../../core/failure.ts';

/** The initial values of the keys of a history. */
export interface FirstValues {
  /**
   * Returns undefined if the key starts with the model's default. The key is null in a history
   * without keys.
   */
  of(key: Key | null): Json | undefined;
  /** The distinct initial values. */
  readonly values: readonly Json[];
  /** Whether some key was observed to be empty at the start. */
  readonly hasEmptyKey: boolean;
  /** The name of the write operation in this history. */
  readonly write: string;
  /** A transaction that writes all initial values, or null if the history has no transactions. */
  readonly transaction: Json | null;
  /** Why the initial value of some key cannot be inferred, or null. */
  readonly doubt: string | null;
}

/** The synthetic process that writes the initial values. No client has this number. */
export const initProcess = -1;

const writeOps: ReadonlySet<string> = new Set(['write', 'put']);
const readOps: ReadonlySet<string> = new Set(['read', 'get']);
const keyValueOps: ReadonlySet<string> = new Set(['get', 'put', 'append', 'delete']);
/** Operations on single-valued objects. Sets and counters have none of these. */
const singleValueOps: ReadonlySet<string> = new Set([...writeOps, ...keyValueOps, 'cas']);

/** The state of the inference for one key, until its initial value is overwritten. */
interface KeyState {
  /**
   * Maps each value that may have been written to the value that its cas expected, or to undefined
   * for a plain write.
   */
  readonly begun: Map<string | number, Json | undefined>;
  /** The strings that may have been appended. */
  readonly appended: string[];
  /**
   * Processes that invoked an operation before any write completed, and may still observe the
   * initial value. Each maps to its input.
   */
  readonly early: Map<number, Json>;
  /** Null if the key was initially empty. */
  first: Json | undefined;
  isUnclear: boolean;
  isOver: boolean;
}

/**
 * Infers the initial value of each key: a value that was read, or replaced by a cas, before any
 * write of it was invoked. Failed writes do not count. It takes two passes over the history.
 */
export function inferFirstValues(history: History): FirstValues {
  const failed = findFailedInvocations(history.events());
  const objects = new Map<Key | null, KeyState>();
  const ops = new Set<string>();
  let hasTransactions = false;
  const take = (event: OpEvent): void => {
    ops.add(event.op);
    if (failed.has(event.index)) return;
    const { key = null } = event;
    let object = objects.get(key);
    if (object === undefined) objects.set(key, (object = createKeyState()));
    if (object.first === undefined && (!object.isOver || object.early.size > 0))
      trackEvent(object, event);
  };
  for (const event of history.events()) {
    if (isFaultEvent(event)) continue;
    if (event.op === 'txn') {
      hasTransactions = true;
      splitTransaction(event).forEach(take);
    } else take(event);
  }
  const isSingleValued =
    [...ops].every((op) => readOps.has(op)) || [...ops].some((op) => singleValueOps.has(op));
  const found = isSingleValued ? [...objects] : [];
  const byKey = new Map<Key | null, Json>();
  for (const [key, { first = null }] of found) if (first !== null) byKey.set(key, first);
  const values = new Map([...byKey.values()].map((value) => [valueKey(value), value]));
  const [unclear] = found.find(([, { isUnclear }]) => isUnclear) ?? [];
  const write = [...ops].some((op) => keyValueOps.has(op)) ? 'put' : 'write';
  const doubt =
    unclear === undefined
      ? null
      : `${unclear === null ? 'the value' : `key ${unclear}`} was not read before the first append, so its initial value is unknown (pass it to --first-values as JSON)`;
  const transaction = hasTransactions ? toWriteTransaction(byKey) : null;
  return {
    of: (key) => byKey.get(key),
    values: [...values.values()],
    hasEmptyKey: found.some(([, { first }]) => first === null),
    write,
    transaction,
    doubt,
  };
}

/** Returns the indexes of the invocations whose operations failed. */
function findFailedInvocations(events: Iterable<HistoryEvent>): ReadonlySet<number> {
  const open = new Map<number, number>();
  const failed = new Set<number>();
  for (const event of events) {
    if (isFaultEvent(event)) continue;
    if (event.phase === 'invoke') open.set(event.process, event.index);
    else if (event.phase === 'fail') failed.add(open.get(event.process) ?? event.index);
  }
  return failed;
}

/** Splits a transaction into one operation for each read and write. */
function splitTransaction(event: OpEvent): readonly OpEvent[] {
  const { value } = event;
  if (!Array.isArray(value)) return [event];
  const parts = value as readonly Json[];
  if (!parts.every(isReadOrWrite)) return [event];
  return parts.map(([f, key, each]) => {
    return { ...event, op: f === 'r' ? 'read' : 'write', key, value: each };
  });
}

function isReadOrWrite(part: Json): part is readonly [f: 'r' | 'w', key: Key, value: Json] {
  return Array.isArray(part) && part.length === 3 && (part[0] === 'r' || part[0] === 'w');
}

function toWriteTransaction(values: ReadonlyMap<Key | null, Json>): Json | null {
  return values.size === 0 ? null : [...values].map(([key, value]) => ['w', key, value]);
}

function createKeyState(): KeyState {
  return {
    begun: new Map(),
    appended: [],
    early: new Map(),
    first: undefined,
    isUnclear: false,
    isOver: false,
  };
}

function trackEvent(object: KeyState, event: OpEvent): void {
  const { process, phase, op, value } = event;
  if (phase === 'invoke') {
    if (!object.isOver) object.early.set(process, value);
    if (op === 'append') object.appended.push(stringify(value));
    else if (op === 'cas')
      object.begun.set(valueKey(getPairElement(value, 1)), getPairElement(value, 0));
    else if (!readOps.has(op)) object.begun.set(valueKey(value), undefined);
    return;
  }
  const input = object.early.get(process) ?? null;
  const isEarly = object.early.delete(process);
  if (phase !== 'ok') return;
  const seen = readOps.has(op)
    ? value
    : op === 'cas'
      ? getPairElement(value ?? input, 0)
      : undefined;
  if (isEarly && seen !== undefined && object.first === undefined) observe(object, seen);
  // An append preserves the initial value.
  if (!readOps.has(op) && op !== 'append') object.isOver = true;
}

function observe(object: KeyState, value: Json): void {
  const { begun, appended } = object;
  const key = valueKey(value);
  if (begun.has(key)) {
    const before = begun.get(key);
    // Observing the result of a cas reveals the value it replaced. Clearing the entry prevents
    // cycles.
    begun.set(key, undefined);
    if (before !== undefined) observe(object, before);
  } else if (appended.length === 0 || value === null || value === '') object.first = value;
  else if (appended.some((text) => stringify(value).startsWith(text))) object.first = null;
  else object.isUnclear = true;
}

function stringify(value: Json): string {
  return typeof value === 'string' ? value : toCanonicalJson(value);
}

function getPairElement(pair: Json, at: 0 | 1): Json {
  return Array.isArray(pair) ? ((pair as readonly Json[])[at] ?? null) : pair;
}

/** Parses initial values given by the user, such as `{"a": 40, "b": 50}`. */
export function parseFirstValues(text: string, events: Iterable<HistoryEvent>): FirstValues {
  const given = parseValueMap(text);
  let write = 'write';
  let transaction: Json | null = null;
  for (const event of events) {
    if (isFaultEvent(event)) continue;
    if (event.op === 'txn') {
      transaction = toWriteTransaction(given);
      break;
    }
    if (!(keyValueOps.has(event.op) || writeOps.has(event.op) || event.op === 'read')) continue;
    write = keyValueOps.has(event.op) ? 'put' : 'write';
    break;
  }
  return {
    of: (key) => given.get(String(key)),
    values: [...given.values()],
    hasEmptyKey: false,
    write,
    transaction,
    doubt: null,
  };
}

function parseValueMap(text: string): ReadonlyMap<string, Json> {
  try {
    const value = parseExactJson(text);
    if (isObject(value)) {
      return new Map(Object.entries(value).map(([key, each]) => [key, each ?? null]));
    }
  } catch {
    // Reported below.
  }
  throw new UsageError(
    `expected --first-values as unknown, or as JSON such as '{"a": 40, "b": 50}', got ${text}`,
  );
}

/** Inserts a write of the initial value before the first operation on each key. */
export function* insertInitialWrites(
  events: Iterable<HistoryEvent>,
  first: FirstValues,
): Generator<HistoryEvent> {
  const seen = new Set<Key | null>();
  let added = 0;
  for (const event of events) {
    const isUntimed = event.timeNs === event.index;
    const position = (): { index: number; timeNs: number } => {
      const index = event.index + added;
      return { index, timeNs: isUntimed ? index : event.timeNs };
    };
    if (!isFaultEvent(event) && !seen.has(event.key ?? null)) {
      seen.add(event.key ?? null);
      const value = first.transaction ?? first.of(event.key ?? null);
      if (value !== undefined) {
        const own = {
          process: initProcess,
          op: first.transaction === null ? first.write : 'txn',
          value,
          ...(event.key === undefined ? {} : { key: event.key }),
        };
        yield { ...position(), ...own, phase: 'invoke' };
        added++;
        yield { ...position(), ...own, phase: 'ok' };
        added++;
      }
    }
    yield added === 0 ? event : { ...event, ...position() };
  }
}
