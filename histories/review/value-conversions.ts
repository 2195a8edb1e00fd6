// Clients and their logs often return a value in another form than the one that was written.
import { parseJson } from '../json.ts';
import { isMicroOperation } from '../events/transactions.ts';
import { formatValue, valueKey } from '../../checkers/models/value.ts';
import { type HistoryEvent, type OpEvent, isFaultEvent } from '../../core/event.ts';
import { type Json, type JsonObject, isObject } from '../../core/json.ts';
import {
  hasMicroOperations,
  isEmpty,
  isRead,
  listReads,
  listWrites,
  mapEvents,
  someEvent,
} from '../check/accesses.ts';
import type { Alternative } from './alternative.ts';

/** Longer strings are rarely converted, and slow to compare. */
const maxStringLength = 200;
const maxWrittenValues = 1_000_000;
const maxExaminedResults = 20;

/**
 * Finds a result that was never written but becomes a written value in another type, or at another
 * level of nesting. The alternative converts every result in the same way.
 */
export function* listValueConversions(
  events: Iterable<HistoryEvent>,
  isGuessed: boolean,
): Generator<Alternative> {
  const { written, unwritten } = collectValues(events);
  const isWritten = (value: Json): boolean => value !== null && written.has(valueKey(value));
  for (const convert of typeConversions) {
    const sample = unwritten
      .flatMap((result) => (isList(result) ? result : [result]))
      .find((value) => !isWritten(value) && isWritten(convert(value)));
    if (sample === undefined) continue;
    const original = convert(sample);
    const problem = `${formatValue(original)} was written as a ${typeof original} and read as the ${typeof sample} ${formatValue(sample)}`;
    yield {
      effect: isGuessed ? 'doubt' : 'hint',
      advice: `${problem}; if these are the same value, convert the results with --write-mapping`,
      flags: '--write-mapping',
      rewrite: convertResults((result) => (isList(result) ? result.map(convert) : convert(result))),
    };
  }
  // A read of a set, a list or appended strings also differs from the written values.
  const isRegister = isOnlyOverwritten(events);
  if (unwritten.length === 0 || !(isRegister || returnsSingleElements(events))) return;
  const inResult = findPart(unwritten, isWritten);
  if (inResult !== null) {
    yield {
      effect: 'doubt',
      advice: `${formatValue(inResult.part)} was written and ${formatValue(inResult.whole)} was read; if only that part of a result is the value, select it with --write-mapping`,
      flags: '--write-mapping',
      rewrite: convertResults((result) => selectPart(result, inResult.name)),
    };
  }
  const inInput = findPart(written.values(), (part) => unwritten.includes(part));
  if (inInput !== null) {
    yield {
      effect: 'doubt',
      advice: `${formatValue(inInput.whole)} was written and ${formatValue(inInput.part)} was read; if only that part of an input is the value, select it with --write-mapping`,
      flags: '--write-mapping',
      rewrite: convertValues(isRegister ? isOverwrite : isInsertion, (input) =>
        selectPart(input, inInput.name),
      ),
    };
  }
}

/** Each leaves the values to which it does not apply unchanged. */
const typeConversions: readonly ((value: Json) => Json)[] = [
  (value) => (typeof value === 'string' ? (parseJson(value) ?? value) : value),
  (value) => (value === null || typeof value === 'string' ? value : JSON.stringify(value)),
];

/** Returns the written values by their keys, and the first results that are not among them. */
function collectValues(events: Iterable<HistoryEvent>): {
  readonly written: ReadonlyMap<string | number, Json>;
  readonly unwritten: readonly Json[];
} {
  const written = new Map<string | number, Json>();
  const unwritten: Json[] = [];
  for (const event of events) {
    if (isFaultEvent(event)) continue;
    if (event.phase === 'invoke' && written.size < maxWrittenValues) {
      for (const { value } of listWrites(event)) written.set(valueKey(value), value);
    }
    if (event.phase !== 'ok') continue;
    for (const { value } of listReads(event)) {
      if (isEmpty(value) || (typeof value === 'string' && value.length > maxStringLength)) continue;
      if (!written.has(valueKey(value))) unwritten.push(value);
    }
    if (unwritten.length >= maxExaminedResults) break;
  }
  return { written, unwritten };
}

function isOnlyOverwritten(events: Iterable<HistoryEvent>): boolean {
  return someEvent(events, isOverwrite) && !someEvent(events, ({ op }) => op === 'append');
}

function isOverwrite({ op }: OpEvent): boolean {
  return op === 'write' || op === 'put';
}

/** Whether the history is of a queue or a stack that is never read as a whole. */
function returnsSingleElements(events: Iterable<HistoryEvent>): boolean {
  return !someEvent(
    events,
    (event) => !isInsertion(event) && !['dequeue', 'pop'].includes(event.op),
  );
}

function isInsertion({ op }: OpEvent): boolean {
  return op === 'enqueue' || op === 'push';
}

function convertResults(convert: (result: Json) => Json): NonNullable<Alternative['rewrite']> {
  const convertStep = (step: Json): Json => {
    if (!isMicroOperation(step) || (step[0] !== 'r' && step[0] !== 'read')) return step;
    return [step[0], step[1], convert(step[2])];
  };
  return convertValues(
    (event) => event.phase === 'ok' && (isRead(event.op) || hasMicroOperations(event)),
    (value, event) =>
      hasMicroOperations(event) && isList(value) ? value.map(convertStep) : convert(value),
  );
}

function convertValues(
  applies: (event: OpEvent) => boolean,
  convert: (value: Json, event: OpEvent) => Json,
): NonNullable<Alternative['rewrite']> {
  return (events) =>
    mapEvents(events, (event) =>
      applies(event) ? { ...event, value: convert(event.value, event) } : event,
    );
}

function selectPart(value: Json, name: string): Json {
  if (isList(value)) return value[Number(name)] ?? null;
  return isObject(value) ? (value[name] ?? null) : value;
}

/** Finds the field or the array index that passes a test in the most values. */
function findPart(
  values: Iterable<Json>,
  test: (part: Json) => boolean,
): { readonly whole: Json; readonly name: string; readonly part: Json } | null {
  const found = [...values].flatMap((whole) => {
    const parts = typeof whole === 'object' ? Object.entries((whole ?? {}) as JsonObject) : [];
    return parts.flatMap(([name, part = null]) => (test(part) ? [{ whole, name, part }] : []));
  });
  const byName = [...Map.groupBy(found, ({ name }) => name).values()];
  return byName.sort((one, other) => other.length - one.length)[0]?.[0] ?? null;
}

function isList(value: Json): value is readonly Json[] {
  return Array.isArray(value);
}
