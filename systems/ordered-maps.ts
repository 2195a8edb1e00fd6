// Keeps the ordered maps of a workload in a store. The entry "c" of the map 7 is the key `7-key-c`.
//
// These keys are adjacent in every collation, and no number sorts between them. A range therefore holds
// neither the keys of other maps nor those of other workloads, which its deletion would destroy.
import { tryParseExactJson } from '../core/exact-json.ts';
import {
  type Entry,
  type EntryRange,
  type EntryStep,
  allEntries,
  entryNames,
  hasSameSteps,
  isEntry,
} from '../core/history/entries.ts';
import type { Op, OpName, Outcome } from '../core/history/event.ts';
import { type Json, isObject } from '../core/json.ts';
import type { Client, System } from '../core/system/system.ts';
import { translateOperations } from '../core/workload/translate-operations.ts';

/** The operation of the client that each derived one needs. */
const sources: Readonly<Record<OpName, OpName>> = {
  'get-entry': 'read',
  'put-entry': 'write',
  'delete-entry': 'delete',
  'read-entries': 'txn-with-deletes',
};

/** Returns the operation of a client with which it performs an operation on a map. */
export function getSourceOperation(op: OpName): OpName {
  return sources[op] ?? op;
}

/** Adds the operations on ordered maps that the client's own allow. */
export function withOrderedMaps(system: System): System {
  const { driver } = system;
  const has = (op: OpName): boolean => driver.operations.includes(op);
  const derived = Object.keys(sources).filter((op) => has(getSourceOperation(op)));
  const readAll = has('scan')
    ? { op: 'scan', value: allEntries }
    : { op: 'read-entries', value: null };
  return {
    ...system,
    driver: {
      ...driver,
      operations: [...driver.operations, ...derived],
      ignoresKeys: () => false,
      connect: translateOperations(driver, (client, op) =>
        op.op === 'read' ? readOwnEntries(client, { ...op, ...readAll }) : invoke(client, op),
      ),
    },
  };
}

/**
 * The runner reads a key to learn whether it is in use, which for a map means any entry. A faulty scan
 * also returns entries of other maps, which would make every key look used before the test can show that bug.
 */
async function readOwnEntries(client: Client, readAll: Op): Promise<Outcome> {
  const { first, last } = allEntries;
  return mapResult(await invoke(client, readAll), (entries) =>
    (entries as readonly Entry[]).filter(([name]) => first <= name && name < `${last}0`),
  );
}

async function invoke(client: Client, { op, key = 0, value }: Op): Promise<Outcome> {
  const prefix = `${key}-key-`;
  switch (op) {
    case 'get-entry':
      return client.invoke({ op: 'read', key: prefix + (value as string), value: null });
    case 'delete-entry': {
      const sent = { op: 'delete', key: prefix + (value as string), value: null };
      return mapResult(await client.invoke(sent), () => value);
    }
    case 'put-entry': {
      const [name, written] = value as Entry;
      const sent = { op: 'write', key: prefix + name, value: written };
      return mapResult(await client.invoke(sent), () => value);
    }
    case 'scan':
    case 'delete-range': {
      const { first, last } = value as EntryRange;
      // `to` is never a key, so it does not matter whether the store includes it. A digit sorts
      // before every letter, so `to` also precedes the entries that begin with `last`.
      const bounds = { from: prefix + first, to: `${prefix}${last}0` };
      const outcome = await client.invoke({ op, key: bounds.from, value: bounds });
      return mapResult(outcome, (result) => (op === 'scan' ? parseScan(result, prefix) : value));
    }
    case 'read-entries': {
      const steps = entryNames.map((name): EntryStep => ['r', name, null]);
      return mapResult(await transact(client, steps, prefix), (results) =>
        (results as readonly EntryStep[]).flatMap(([, name, found]) =>
          found === null ? [] : [[name, found]],
        ),
      );
    }
    default:
      return transact(client, value as readonly EntryStep[], prefix);
  }
}

async function transact(
  client: Client,
  steps: readonly EntryStep[],
  prefix: string,
): Promise<Outcome> {
  const sent = steps.map(([action, name, value]): EntryStep => [action, prefix + name, value]);
  const outcome = await client.invoke({ op: 'txn-with-deletes', key: prefix, value: sent });
  return mapResult(outcome, (result) => {
    if (!hasSameSteps(result, sent))
      return new Error('expected the steps of the request, with the value that each has read');
    return steps.map(([action, name, value], at) => [
      action,
      name,
      action === 'r' ? decodeText(result[at]?.[2] ?? null) : value,
    ]);
  });
}

/** An error makes the outcome indeterminate. */
function mapResult(outcome: Outcome, convert: (result: Json) => Json | Error): Outcome {
  if (outcome.phase !== 'ok') return outcome;
  const value = convert(outcome.value);
  if (!(value instanceof Error)) return { ...outcome, value };
  const error = `${value.message}, got ${JSON.stringify(outcome.value).slice(0, 200)}`;
  return { phase: 'info', reason: 'unclear', error, ...(outcome.raw && { raw: outcome.raw }) };
}

/** A key of another map keeps its whole name, which is then outside the range. */
function parseScan(result: Json, prefix: string): Json | Error {
  const pairs = listPairs(result);
  if (!pairs?.every(isEntry)) {
    return new Error(
      'expected a list of [key, value] pairs, of objects with `key` and `value`, or of keys and values in turn',
    );
  }
  return pairs.map(([key, value]) => [
    key.startsWith(prefix) ? key.slice(prefix.length) : key,
    decodeText(value),
  ]);
}

function listPairs(result: Json): readonly unknown[] | undefined {
  // Go encodes an empty slice as null.
  if (result === null) return [];
  if (!Array.isArray(result)) return undefined;
  // The lists within a reply of Redis arrive as text.
  const items = (result as readonly Json[]).map(decodeText);
  if (typeof items[0] !== 'string')
    return items.map((item) => (isObject(item) && 'value' in item ? [item.key, item.value] : item));
  if (items.length % 2 !== 0) return undefined;
  return Array.from({ length: items.length / 2 }, (_, at) => items.slice(2 * at, 2 * at + 2));
}

/** The workloads write only numbers, which a store of bytes returns as text. */
function decodeText(value: Json): Json {
  return typeof value === 'string' ? (tryParseExactJson(value) ?? value) : value;
}
