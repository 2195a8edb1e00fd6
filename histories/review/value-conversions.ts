// Clients and their logs often return a value in another form than the one that was written.
import { parseJson } from '../json.ts';
import { isMicroOperation } from '../events/transactions.ts';
import { formatValue, valueKey } from '../../checkers/models/value.ts';
import type { HistoryEvent, OpEvent } from '../../core/history/event.ts';
import { type Json, type JsonObject, isObject } from '../../core/json.ts';
import { hasMicroOperations, isRead, someEvent } from '../check/accesses.ts';
import { type Ambiguity, ifSo } from '../mapping/ambiguity.ts';
import { type CheckedHistory, confirmGuess, isGuessed } from './checked-history.ts';
import type { ValueSurvey } from './unwritten-reads.ts';

type Conversion = (event: OpEvent) => OpEvent;

/**
 * Finds a result that was never written but becomes a written value in another type, or at another
 * level of nesting. The alternative converts every result in the same way.
 */
export function* listValueConversions(
  history: CheckedHistory,
  survey: ValueSurvey,
): Generator<Ambiguity> {
  const { events, chosen } = history;
  const { written, isReadBack } = survey;
  const unwritten = survey.unwritten.map(({ value }) => value);
  const isWritten = (value: Json): boolean => value !== null && written.has(valueKey(value));
  const ask = (question: string, conversion: Conversion, isOpen: boolean): Ambiguity => ({
    question,
    assumed: confirmGuess(history),
    alternatives: ifSo({ conversions: [conversion] }),
    threatens: 'invalid',
    // A recorder converts all results or none.
    kind: isOpen && !isReadBack ? 'dominant' : 'unlikely',
  });
  for (const convert of typeConversions) {
    const sample = unwritten
      .flatMap((result) => (isList(result) ? result : [result]))
      .find((value) => !isWritten(value) && isWritten(convert(value)));
    if (sample === undefined) continue;
    const original = convert(sample);
    yield ask(
      `${formatValue(original)} was written as a ${typeof original} and read as the ${typeof sample} ${formatValue(sample)}; are these the same value?`,
      convertResults((result) => (isList(result) ? result.map(convert) : convert(result))),
      isGuessed(history),
    );
  }
  if (unwritten.length === 0) return;
  // A read of a set, a list or appended strings also differs from the written values.
  const isRegister = isOnlyOverwritten(events);
  if (!isRegister && !returnsSingleElements(events)) return;
  const inResult = findPart(unwritten, isWritten);
  if (inResult !== null) {
    yield ask(
      `${formatValue(inResult.part)} was written and ${formatValue(inResult.whole)} was read; is only that part of a result the value?`,
      convertResults((result) => selectPart(result, inResult.name)),
      chosen.guessed,
    );
  }
  const inInput = findPart(written.values(), (part) => unwritten.includes(part));
  if (inInput !== null) {
    yield ask(
      `${formatValue(inInput.whole)} was written and ${formatValue(inInput.part)} was read; is only that part of an input the value?`,
      convertValues(isRegister ? isOverwrite : isInsertion, (input) =>
        selectPart(input, inInput.name),
      ),
      chosen.guessed,
    );
  }
}

/** Each leaves the values to which it does not apply unchanged. */
const typeConversions: readonly ((value: Json) => Json)[] = [
  (value) => (typeof value === 'string' ? (parseJson(value) ?? value) : value),
  (value) => (value === null || typeof value === 'string' ? value : JSON.stringify(value)),
];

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

function convertResults(convert: (result: Json) => Json): Conversion {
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
): Conversion {
  return (event) => (applies(event) ? { ...event, value: convert(event.value, event) } : event);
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
