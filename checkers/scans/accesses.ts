// Splits each operation on an ordered map into reads and writes of single entries, and finds what
// is wrong with a result by itself.
import {
  type Entry,
  type EntryRange,
  type EntryStep,
  hasSameSteps,
  isEntry,
  isEntryStep,
  isInRange,
} from '../../core/history/entries.ts';
import type { OpEvent } from '../../core/history/event.ts';
import type { Operation } from '../../core/history/history.ts';
import { type Json, isObject } from '../../core/json.ts';
import { formatValue, sameValue } from '../models/value.ts';
import { outcomeOf, successOf } from '../violations.ts';

/** A read or a write of one entry. An absent entry has the value null, and a deletion writes it. */
export interface Access {
  readonly isWrite: boolean;
  readonly name: string;
  readonly value: Json;
}

/** What is wrong with a result, whatever other operations did. */
export interface Defect {
  readonly kind: 'outsideRange' | 'repeated' | 'unordered' | 'ownUpdateMissed';
  /** A predicate, such as `returned "c" twice`. */
  readonly what: string;
}

export interface SplitOperation {
  readonly operation: Operation;
  readonly accesses: readonly Access[];
  readonly defect?: Defect | undefined;
}

/** An argument or a result does not have the form of its operation. */
export class MalformedOperation extends Error {
  constructor({ op, value, index }: OpEvent, expected: string) {
    super(`expected ${op} to have ${expected}, got ${formatValue(value)} at event ${index}`);
  }
}

/** Splits the operations of one map, except those that failed. Throws `MalformedOperation`. */
export function splitOperations(operations: readonly Operation[]): readonly SplitOperation[] {
  const possible = operations.filter((operation) => outcomeOf(operation) !== 'fail');
  // An entry that no client wrote is always absent, so a range need not include it.
  const names = [...new Set(possible.flatMap(({ invoke }) => listWrittenNames(invoke)))].sort();
  return possible.map((operation) => ({ operation, ...splitOperation(operation, names) }));
}

type Parts = Omit<SplitOperation, 'operation'>;

function splitOperation(operation: Operation, names: readonly string[]): Parts {
  const { invoke } = operation;
  const result = successOf(operation);
  switch (invoke.op) {
    case 'put-entry':
      return { accesses: [write(...parseEntry(invoke))] };
    case 'delete-entry':
      return { accesses: [write(parseName(invoke), null)] };
    case 'delete-range': {
      const range = parseRange(invoke);
      const deleted = names.filter((name) => isInRange(name, range));
      return { accesses: deleted.map((name) => write(name, null)) };
    }
    case 'txn-with-deletes':
      return splitTransaction(parseSteps(invoke), result);
    case 'get-entry':
      return { accesses: result === null ? [] : [read(parseName(invoke), result.value)] };
    default: {
      const range = invoke.op === 'scan' ? parseRange(invoke) : undefined;
      return result === null ? { accesses: [] } : splitScan(parseEntries(result), range, names);
    }
  }
}

/** A scan also reads the absence of each entry that it leaves out. */
function splitScan(
  entries: readonly Entry[],
  range: EntryRange | undefined,
  names: readonly string[],
): Parts {
  const isWanted = (name: string): boolean => range === undefined || isInRange(name, range);
  const values = new Map<string, Json>([...names.map((name) => [name, null] as const), ...entries]);
  return {
    accesses: [...values].filter(([name]) => isWanted(name)).map((entry) => read(...entry)),
    defect: findScanDefect(entries, isWanted),
  };
}

function findScanDefect(
  entries: readonly Entry[],
  isWanted: (name: string) => boolean,
): Defect | undefined {
  const seen = new Set<string>();
  let previous = '';
  for (const [name] of entries) {
    const what = `returned ${formatValue(name)}`;
    if (!isWanted(name))
      return { kind: 'outsideRange', what: `${what}, which is not in its range` };
    if (seen.has(name)) return { kind: 'repeated', what: `${what} twice` };
    if (name < previous)
      return { kind: 'unordered', what: `${what} after ${formatValue(previous)}` };
    seen.add(name);
    previous = name;
  }
  return undefined;
}

/** Others can see only the last update of each entry, and the transaction must see its own. */
function splitTransaction(request: readonly EntryStep[], result: OpEvent | null): Parts {
  if (result !== null && !hasSameSteps(result.value, request))
    throw new MalformedOperation(result, 'the steps of its invocation');
  const results = result?.value as readonly EntryStep[] | undefined;
  const reads: Access[] = [];
  const updates = new Map<string, Json>();
  let defect: Defect | undefined;
  for (const [at, [action, name, written]] of request.entries()) {
    if (action !== 'r') updates.set(name, action === 'd' ? null : written);
    const found = results?.[at]?.[2];
    if (action !== 'r' || found === undefined) continue;
    const own = updates.get(name);
    if (own === undefined) reads.push(read(name, found));
    else if (!sameValue(own, found)) {
      const update = own === null ? 'deleted it' : `written ${formatValue(own)} to it`;
      const what = `read ${formatValue(name)} as ${formatValue(found)} after it had ${update}`;
      defect ??= { kind: 'ownUpdateMissed', what };
    }
  }
  return { accesses: [...reads, ...[...updates].map((entry) => write(...entry))], defect };
}

function read(name: string, value: Json): Access {
  return { isWrite: false, name, value };
}

function write(name: string, value: Json): Access {
  return { isWrite: true, name, value };
}

function listWrittenNames(invoke: OpEvent): readonly string[] {
  if (invoke.op === 'put-entry') return [parseEntry(invoke)[0]];
  if (invoke.op !== 'txn-with-deletes') return [];
  return parseSteps(invoke).flatMap(([action, name]) => (action === 'w' ? name : []));
}

function parseName(event: OpEvent): string {
  if (typeof event.value === 'string') return event.value;
  throw new MalformedOperation(event, 'the name of an entry');
}

function parseEntry(event: OpEvent): Entry {
  if (isEntry(event.value)) return event.value;
  throw new MalformedOperation(event, 'a name and a value, such as ["a", 1]');
}

function parseEntries(event: OpEvent): readonly Entry[] {
  const { value } = event;
  if (Array.isArray(value) && value.every(isEntry)) return value;
  throw new MalformedOperation(event, 'a list of entries, such as [["a", 1]]');
}

function parseSteps(event: OpEvent): readonly EntryStep[] {
  const { value } = event;
  if (Array.isArray(value) && value.every(isEntryStep)) return value;
  throw new MalformedOperation(event, 'steps such as [["w", "a", 1], ["d", "b", null]]');
}

function parseRange(event: OpEvent): EntryRange {
  const { first, last } = isObject(event.value) ? event.value : { first: null, last: null };
  if (typeof first === 'string' && typeof last === 'string') return { first, last };
  throw new MalformedOperation(event, 'a range such as {"first": "a", "last": "c"}');
}
