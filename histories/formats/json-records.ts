import { type Json, type JsonObject, isObject } from '../../core/json.ts';
import { BadInput, type SourceLocation } from '../bad-input.ts';
import { Batches, batchSize } from '../batches.ts';
import type { ReadOptions } from '../events/read-options.ts';
import { FlatJsonParser } from './flat-json.ts';
import { splitForms } from './forms.ts';
import { parseJson } from '../json.ts';
import { LineSplitter } from './lines.ts';
import { quote } from '../mapping/input-report.ts';
import { type HistoryRecord, lazily } from '../record.ts';
import { isTestRecord } from '../../results/test-record.ts';
import { parseTestRecord } from './test-record.ts';
import { ifSo } from '../mapping/ambiguity.ts';

/**
 * Reads JSON objects: one per line (the fastest), in one array, or concatenated over several lines,
 * as `jq` prints them.
 */
export function readJsonRecords(
  chunks: Iterable<string>,
  options: ReadOptions,
): Iterable<HistoryRecord> {
  return lazily(() => {
    const rest = chunks[Symbol.iterator]();
    let beginning = '';
    for (let next = rest.next(); next.done !== true; next = rest.next()) {
      beginning += next.value;
      if (beginning.trimStart().includes('\n') || beginning.length > maxPrefixLength) break;
    }
    const all = prepend(beginning, rest);
    const records = hasObjectsOnLines(beginning)
      ? new Batches(fromLines(all, options))
      : Batches.from(fromForms(all, options));
    return unwrap(records, options);
  });
}

function* prepend(first: string, rest: Iterator<string>): Generator<string> {
  try {
    yield first;
    yield* { [Symbol.iterator]: () => rest };
  } finally {
    rest.return?.();
  }
}

/** Names of fields that contain the history when a file wraps it in an object with metadata. */
const wrappers = ['history', 'ops', 'operations', 'events', 'entries', 'records'];

function unwrap(records: Batches<HistoryRecord>, options: ReadOptions): Batches<HistoryRecord> {
  const [first, second] = records.peek(2);
  if (first !== undefined && isTestRecord(first.fields)) {
    parseTestRecord(first.fields, first.where);
    records.replaceNext([]);
    return records;
  }
  // If the next record has such a list too, each is a transaction or a part of the history.
  const isRepeated = wrappers.some((name) =>
    [first, second].every((record) => Array.isArray(record?.fields[name])),
  );
  const wrapped =
    first === undefined || isRepeated
      ? null
      : (findWrappedHistory(first, options) ??
        (second === undefined ? findLists(first, options) : null));
  if (first !== undefined && wrapped !== null) {
    reportInitialValues(first.fields, options);
    const lines = findLinesOfObjects(first);
    records.replaceNext(
      wrapped.map(({ list, item }) => ({
        fields: list === undefined ? item : { list, ...item },
        where: { ...first.where, line: lines.get(item) ?? first.where.line },
        text: JSON.stringify(item),
      })),
    );
  }
  return records;
}

/** A number beside the history, or a scalar that is named like `--init`, may be its value. Null is the default. */
function reportInitialValues(fields: JsonObject, options: ReadOptions): void {
  if (options.init !== undefined) return;
  for (const [name, init = null] of Object.entries(fields)) {
    if (isObject(init)) reportInitialValues(init, options);
    const isNamed = name.toLowerCase().startsWith('init');
    if (typeof init === 'object' || (!isNamed && typeof init !== 'number')) continue;
    options.onAmbiguity?.({
      question: `is ${quote(name)}: ${quote(init)} beside the history the initial value?`,
      assumed: { options: { init: null } },
      alternatives: ifSo({ options: { init } }),
      threatens: isNamed ? 'either' : 'invalid',
      kind: isNamed ? 'independent' : 'unlikely',
    });
  }
}

/** A record inside another, with the name of its array if there are several. */
interface InnerRecord {
  readonly list?: string | undefined;
  readonly item: JsonObject;
}

/** Pairs the objects inside a record with the lines of their opening braces, which have the same order. */
function findLinesOfObjects({ fields, where, text }: HistoryRecord): ReadonlyMap<Json, number> {
  const lines = new Map<Json, number>();
  if (!text.includes('\n')) return lines;
  const tokens = text.matchAll(/"[^"\\]*(?:\\.[^"\\]*)*"|[{\n]/g);
  let { line } = where;
  const visit = (value: Json | undefined): void => {
    if (typeof value !== 'object' || value === null) return;
    if (isObject(value)) {
      for (let token = tokens.next(); token.done !== true; token = tokens.next()) {
        if (token.value[0] === '{') break;
        if (token.value[0] === '\n') line++;
      }
      lines.set(value, line);
    }
    Object.values(value as JsonObject).forEach(visit);
  };
  visit(fields);
  return lines;
}

function findWrappedHistory(
  { fields }: HistoryRecord,
  { onNote }: ReadOptions,
): readonly InnerRecord[] | null {
  const lists = wrappers.map((name) => fields[name]).filter((value) => Array.isArray(value));
  const [list = []] = lists as readonly (readonly Json[])[];
  if (list.length === 0 || !list.every(isObject)) return null;
  const unused = Object.keys(fields).filter((name) => fields[name] !== list);
  if (unused.length > 0)
    onNote?.(`fields beside the history, not used: ${unused.map(quote).join(', ')}`);
  return list.map((item) => ({ item }));
}

type NamedList<Item> = readonly [name: string, items: readonly Item[]];

function listArrays(object: JsonObject): readonly NamedList<Json>[] {
  return Object.entries(object).flatMap(([name, value]) => {
    if (isObject(value)) return listArrays(value);
    return Array.isArray(value) ? [[name, value as readonly Json[]] as const] : [];
  });
}

interface Lists {
  readonly used: readonly NamedList<JsonObject>[];
  readonly others: readonly NamedList<JsonObject>[];
}

/** Fewer arrays may be the steps of a single transaction. */
const minTuples = 10;

/**
 * In a file that is one object, the records are in its longest array of objects, and in the arrays beside
 * it that have the same fields, such as one for each client.
 */
function groupLists(fields: JsonObject, isMapped: boolean): Lists {
  const arrays = listArrays(fields).toSorted(([, one], [, other]) => other.length - one.length);
  const hasObjects = (named: NamedList<Json>): named is NamedList<JsonObject> =>
    named[1].every(isObject);
  const wrapTuples = ([name, list]: NamedList<Json>): NamedList<Json> => [
    name,
    list.length < minTuples ? list : list.map((each, at) => wrapArray(each, at, isMapped) ?? null),
  ];
  const hasRecords = arrays.filter(hasObjects).some(([, list]) => list.length >= minTuples);
  const lists = (hasRecords ? arrays : arrays.map(wrapTuples)).filter(hasObjects);
  const [model, next] = lists[0]?.[1] ?? [];
  if (model === undefined || next === undefined) return { used: [], others: [] };
  const names = Object.keys(model);
  const isAlike = ([first = {}]: readonly JsonObject[]): boolean =>
    names.filter((name) => name in first).length > names.length / 2;
  const { true: used = [], false: others = [] } = Object.groupBy(
    lists,
    ([, list]) => `${isAlike(list)}`,
  );
  return { used, others };
}

/**
 * Returns the arrays over which an object spreads its history in different layouts, or none. An array
 * belongs to the longest one if it is as long, as a list of their times is.
 */
export function listSplitArrays(fields: JsonObject): Lists['used'] {
  const { used, others } = groupLists(fields, true);
  const isSplit = others.some(([, list]) => list.length === used[0]?.[1].length);
  return isSplit ? [...used, ...others] : [];
}

function findLists(record: HistoryRecord, options: ReadOptions): readonly InnerRecord[] | null {
  const isMapped = options.mappingFunction !== undefined;
  const { used, others } = groupLists(record.fields, isMapped);
  if (used.length === 0) return null;
  const format = (some: Lists['used']): string =>
    some
      .slice(0, 12)
      .map(([name]) => quote(name))
      .join(', ');
  const split = listSplitArrays(record.fields);
  if (split.length > 0) {
    if (isMapped) return null;
    const expected =
      `one array of records, but the history may be spread over ${format(split)}, some of which are equally long ` +
      '(if one is the whole history, save it as its own file; otherwise use --write-mapping, whose function gets the whole object)';
    throw new BadInput(record.where, expected, record.text);
  }
  const rest = others.length === 0 ? '' : `, and not in ${format(others)}`;
  options.onNote?.(`guessed that the records are in ${format(used)}${rest}`);
  return used.flatMap(([name, list]) =>
    list.map((item) => ({ list: used.length === 1 ? undefined : name, item })),
  );
}

/** The maximum length that is read to classify the first line, which may be longer than a chunk. */
const maxPrefixLength = 1 << 20;

/** Whether the first line is a complete object, or looks like a damaged one. */
function hasObjectsOnLines(beginning: string): boolean {
  const [first = '', second] = beginning.trimStart().split('\n', 2);
  const line = first.trim();
  if (isObject(parseJson(line)) || !/^[[{\u001e]/.test(line)) return true;
  if (!line.startsWith('{') || /\}\s*\{/.test(line)) return false;
  return second === undefined || line.endsWith('}');
}

function* fromLines(
  chunks: Iterable<string>,
  { file, onNote }: ReadOptions,
): Generator<readonly HistoryRecord[]> {
  const lines = new LineSplitter(file);
  const flat = new FlatJsonParser();
  const readBatch = (chunk: string): readonly HistoryRecord[] => {
    const records: HistoryRecord[] = [];
    for (let text = lines.next(); text !== null; text = lines.next()) {
      const { start, number: line } = lines;
      const where = { file, line };
      const fields = start < 0 ? undefined : flat.parse(chunk, start, start + text.length);
      if (fields !== undefined) {
        records.push({ fields, where, text });
      } else if (!isBlank(text)) {
        const record = toRecord(parseJson(text, where), where, text);
        flat.learn(text, record.fields);
        records.push(record);
      }
      if (records.length === batchSize) break;
    }
    return records;
  };
  for (const chunk of chunks) {
    lines.push(chunk);
    for (let batch = readBatch(chunk); batch.length > 0; batch = readBatch(chunk)) yield batch;
  }
  const text = lines.end();
  if (isBlank(text)) return;
  const where = { file, line: lines.number };
  const fields = parseJson(text, where);
  if (fields === undefined)
    onNote?.(`${file}:${where.line}: the last line is truncated and was skipped`);
  else yield [toRecord(fields, where, text)];
}

function isBlank(line: string): boolean {
  return !line.startsWith('{') && line.trim() === '';
}

function toRecord(fields: Json | undefined, where: SourceLocation, text: string): HistoryRecord {
  if (!isObject(fields)) throw createNotAnObjectError(text, where);
  return { fields, where, text };
}

function* fromForms(chunks: Iterable<string>, options: ReadOptions): Generator<HistoryRecord> {
  const isMapped = options.mappingFunction !== undefined;
  let index = 0;
  for (const { text, line } of splitForms(chunks, { ...options, language: 'json' })) {
    const where = { file: options.file, line };
    yield toRecord(wrapArray(parseJson(text, where), index++, isMapped), where, text);
  }
}

/** Only a mapping function can read an array in place of a record: a tuple, or a list of records. */
function wrapArray(value: Json | undefined, index: number, isMapped: boolean): Json | undefined {
  return isMapped && Array.isArray(value) ? { index, items: value as readonly Json[] } : value;
}

/** Python and JavaScript literals that are not valid JSON. */
const foreignWord = /[:[,]\s*([-+]?(?:NaN|Infinity|undefined|None|True|False))\s*[,\]}]/;

function createNotAnObjectError(text: string, where: SourceLocation): BadInput {
  const [, word] = foreignWord.exec(text) ?? [];
  const advice = /^\s*\[/.test(text) ? ' (for arrays, use --write-mapping)' : '';
  const but = word === undefined ? advice : ` (${word} is not JSON)`;
  return new BadInput(where, `an event as one JSON object${but}`, text);
}
