import { type Json, type JsonObject, isObject } from '../../../core/json.ts';
import { parseJson } from '../../json.ts';
import {
  conventionalNames,
  isNotFoundWord,
  normalizeName,
  outcomeFlags,
  parseEventType,
} from '../conventions.ts';
import { isBlank } from '../layout.ts';
import { formatValue } from '../mapping.ts';
import { findStandardOpName } from '../op-names.ts';
import type { HistoryRecord } from '../../record.ts';
import { isTimeLike } from '../times.ts';
import { formatLiteral } from '../source-text.ts';

/** The records of one operation. A whole operation is both its call and its reply. */
export interface Exchange {
  readonly call: HistoryRecord;
  readonly reply: HistoryRecord | undefined;
}

export function toExchange(record: HistoryRecord): Exchange {
  return { call: record, reply: record };
}

/** A place in the records of an operation, with the code that reads it. */
export interface Column {
  /** The segments joined by dots, as in `--map`. */
  readonly path: string;
  /** The last field name, normalized. Empty for an element of an array or a row. */
  readonly name: string;
  readonly code: string;
  /** Whether it is in the invocation of an event log. */
  readonly isInCall: boolean;
  readonly parent: Column | undefined;
  /** The columns from which this one is computed, if there are several. */
  readonly parts?: readonly Column[];
  get(exchange: Exchange): Json | undefined;
}

const maxDepth = 5;
/** An object with more names is data. */
const maxFields = 60;
const maxElements = 20;
const maxElementsFromEnd = 5;
const maxWords = 6;
/** The index of an element, or the name of a cell in CSV without a header. */
const position = /^(?:-|column)?\d+$/;

/** The functions that the code of a column may call. */
export const helpers = {
  tagOf:
    "const tagOf = (value: any) => (value && typeof value === 'object' ? Object.keys(value)[0] : value);",
  payloadOf:
    "const payloadOf = (value: any): any => (value && typeof value === 'object' ? Object.values(value)[0] : null);",
  numberOf:
    "const numberOf = (value: any) => (typeof value === 'string' && String(+value) === value ? +value : value);",
  transact: "const transact = (steps: any[]) => ({ op: 'txn', input: steps, output: steps });",
  wordsOf:
    'const wordsOf = (text: any): any[] => String(text).split(/[\\s(),]+/).filter(Boolean).map((word) => (String(+word) === word ? +word : word));',
};

/** Lists every field, element and tag of one side of the exchanges. */
export function listColumns(exchanges: readonly Exchange[], side: 'call' | 'reply'): Column[] {
  const isInCall = side === 'call';
  const root: Column = {
    path: '',
    name: '',
    code: isInCall ? 'call' : 'record',
    isInCall,
    parent: undefined,
    get: (exchange) => exchange[side]?.fields,
  };
  const scalars = new Set(exchanges.flatMap((each) => Object.values(each[side]?.fields ?? {})));
  const visit = (parent: Column, depth: number): Column[] =>
    depth === maxDepth
      ? []
      : listChildren(parent, collect(parent, exchanges), scalars).flatMap((child) => [
          child,
          ...visit(child, depth + 1),
        ]);
  return visit(root, 0);
}

/** `scalars` has the values of the outermost fields. */
function listChildren(
  parent: Column,
  values: readonly Json[],
  scalars: ReadonlySet<unknown>,
): readonly Column[] {
  const derive = (segment: string, code: string, read: (value: Json) => Json | undefined) => ({
    path: [parent.path, segment].filter((part) => part !== '').join('.'),
    name: segment === '' ? parent.name : toName(segment),
    code,
    isInCall: parent.isInCall,
    parent,
    get: (exchange: Exchange) => read(parent.get(exchange) ?? null),
  });
  const objects = values.filter(isObject);
  const names = [...new Set(objects.flatMap((object) => Object.keys(object)))];
  const isRoot = parent.parent === undefined;
  const [seconds = '', nanos = '', third] = names;
  if (!isRoot && third === undefined && /nano|n_?sec/i.test(nanos)) {
    const [whole, part] = [seconds, nanos].map((name) => `${parent.code}[${formatLiteral(name)}]`);
    const code = `${parent.code} && \`\${${whole}}.\${String(${part} ?? 0).padStart(9, '0')}\``;
    const join = (time: JsonObject): string =>
      `${formatValue(time[seconds])}.${formatValue(time[nanos] ?? 0).padStart(9, '0')}`;
    return [derive('', `(${code})`, (value) => (isObject(value) ? join(value) : null))];
  }
  if (isTagged(objects, names, scalars) && (!isRoot || names.length > 1)) {
    return [
      derive('', `tagOf(${parent.code})`, (value) =>
        isObject(value) ? Object.keys(value)[0] : value,
      ),
      derive('*', `payloadOf(${parent.code})`, (value) =>
        isObject(value) ? Object.values(value)[0] : null,
      ),
    ];
  }
  const parseText = (value: Json): Json | undefined =>
    typeof value === 'string' && /^[[{]/.test(value) ? parseJson(value) : undefined;
  if (values.length > 0 && values.every((value) => parseText(value) !== undefined))
    return [derive('', `JSON.parse(${parent.code} || 'null')`, parseText)];
  if (isCommandText(parent, values))
    return [derive('*', `wordsOf(${parent.code})`, (value) => splitCommand(formatValue(value)))];
  const fields = (isRoot || names.length <= maxFields ? names : []).map((name) => {
    const isPlain = /^[A-Za-z_]\w*$/.test(name);
    const access = isPlain ? name : `[${formatLiteral(name)}]`;
    const dot = isRoot ? (isPlain ? '.' : '') : '?.';
    return derive(name, parent.code + dot + access, (value) =>
      isObject(value) && Object.hasOwn(value, name) ? value[name] : undefined,
    );
  });
  const elements = listIndexes(values).map((index) =>
    derive(`${index}`, parent.code + (index < 0 ? `?.at?.(${index})` : `?.[${index}]`), (value) =>
      Array.isArray(value) ? (value as readonly Json[]).at(index) : undefined,
    ),
  );
  // In `{"put": …}` and `{"get": …}`, the field that is present names the operation.
  const tags = names.filter((name) => findStandardOpName(name) !== null);
  const findTag = (value: Json): string | undefined =>
    tags.find((name) => ((value as JsonObject | null)?.[name] ?? null) !== null);
  const list = `[${tags.map(formatLiteral).join(', ')}]`;
  const tag = derive('', `${list}.find((name) => ${parent.code}?.[name] != null)`, findTag);
  return [...fields, ...elements, ...(tags.length > 1 ? [tag] : [])];
}

/** The flags `cas_ok` and `result_found` mean the same as `ok` and `found`. */
function toName(segment: string): string {
  if (position.test(segment)) return '';
  const [first = '', ...rest] = splitName(segment).map(normalizeName);
  const isQualifier =
    findStandardOpName(first) !== null || conventionalNames.output.includes(first);
  return isQualifier && outcomeFlags.has(rest.join('')) ? rest.join('') : normalizeName(segment);
}

/** Rust and others write a variant as `"Name"` or `{"Name": payload}`. A result may be under its key in the same way. */
function isTagged(
  objects: readonly JsonObject[],
  names: readonly string[],
  scalars: ReadonlySet<unknown>,
): boolean {
  const isVariant = (name: string): boolean =>
    findStandardOpName(name) !== null ||
    (names.length > 1 &&
      (/^[A-Z]/.test(name) ||
        scalars.has(name) ||
        names.some((each) => parseEventType(each) === 'invoke')));
  return (
    objects.length > 0 &&
    objects.every((object) => Object.keys(object).length === 1) &&
    names.every(isVariant)
  );
}

function splitCommand(text: string): readonly Json[] {
  const words = text.split(/[\s(),]+/).filter((word) => word !== '');
  return words.map((word) => (String(Number(word)) === word ? Number(word) : word));
}

/** Whether the values are commands such as `put(a, 1)` or `GET a`. */
function isCommandText({ code }: Column, values: readonly Json[]): boolean {
  if (code.startsWith('wordsOf') || !values.every((value) => typeof value === 'string'))
    return false;
  const commands = values
    .map(splitCommand)
    .filter((words) => words.length > 1 && findStandardOpName(formatValue(words[0])) !== null);
  return commands.length > values.length / 3;
}

/** If arrays differ in length, their last elements may correspond: times, or the words of an outcome. */
function listIndexes(values: readonly Json[]): readonly number[] {
  const arrays = values.filter((value): value is readonly Json[] => Array.isArray(value));
  const lengths = arrays.map(({ length }) => length);
  const length = Math.min(Math.max(0, ...lengths), maxElements);
  const minLength = Math.min(...lengths, maxElementsFromEnd + 1);
  const fromEnd: number[] = [];
  for (let index = -1; index > -minLength && new Set(lengths).size > 1; index--) {
    const elements = arrays.map((array) => array.at(index) ?? null);
    const isUniform =
      elements.every((each) => isTimeLike(each)) || new Set(elements).size <= maxWords;
    if (!isUniform) break;
    fromEnd.push(index);
  }
  return [...fromEnd, ...Array.from({ length }, (_, index) => index)];
}

/** If no field names the operation, the fields that a record has may. */
export function createPresenceColumn(column: Column, exchanges: readonly Exchange[]): Column {
  const absent = [null, '', ...new Set(collect(column, exchanges).filter(isNotFoundWord))];
  const [missing, present] = ['without', 'with'].map((word) => `${word} ${column.path}`);
  const test = `[${absent.map(formatLiteral).join(', ')}].includes(${column.code} ?? null)`;
  return {
    ...column,
    path: '',
    name: '',
    code: `(${test} ? ${formatLiteral(missing)} : ${formatLiteral(present)})`,
    parent: undefined,
    get: (exchange) =>
      (absent as Json[]).includes(column.get(exchange) ?? null) ? missing : present,
  };
}

/** A column with the values of two others. */
export function joinColumns(one: Column, other: Column): Column {
  return combineColumns([one, other], `[${one.code}, ${other.code}].join()`, (exchange) =>
    [one, other].map((part) => formatValue(part.get(exchange))).join(),
  );
}

/** A column with the value of the first, or else that of the second. */
export function coalesceColumns(one: Column, other: Column): Column {
  const code = `(${one.code} ?? ${other.code})`;
  return combineColumns([one, other], code, (each) => one.get(each) ?? other.get(each));
}

/** A column with the value of `one` in the records of one type, and with that of `other` in the rest. */
export function switchColumns(type: Column, value: Json, one: Column, other: Column): Column {
  const code = `(${type.code} === ${formatLiteral(value)} ? ${one.code} : ${other.code})`;
  const get: Column['get'] = (each) => (type.get(each) === value ? one : other).get(each);
  return combineColumns([one, other], code, get);
}

/** In a log without types, a field that only the invocations have tells them from the completions. */
export function createMarkerColumn(markers: readonly Column[]): Column {
  const cases = markers.map(
    ({ code, path }) => `${code} != null ? ${formatLiteral(`with ${path}`)} : `,
  );
  const code = `(${cases.join('')}${markers.length === 1 ? "'without'" : 'null'})`;
  return combineColumns(markers, code, (exchange) => {
    const marker = markers.find((each) => (each.get(exchange) ?? null) !== null);
    return marker === undefined ? (markers.length === 1 ? 'without' : null) : `with ${marker.path}`;
  });
}

/** Lists a column for each word of the arrays in a column, which has that word wherever it appears. */
export function listWordColumns(parent: Column, exchanges: readonly Exchange[]): readonly Column[] {
  const words = collect(parent, exchanges).flatMap(
    (each) => (Array.isArray(each) ? each : []) as Json[],
  );
  return [...new Set(words.filter((word) => typeof word === 'string'))].map((word) => {
    const code = `${parent.code}?.find((word: any) => word === ${formatLiteral(word)})`;
    const get: Column['get'] = (exchange) =>
      [parent.get(exchange)].flat().includes(word) ? word : undefined;
    return { ...combineColumns([parent], code, get), path: word };
  });
}

function combineColumns(parts: readonly Column[], code: string, get: Column['get']): Column {
  return { path: code, name: '', code, isInCall: false, parent: undefined, parts, get };
}

/** The values of a column that are not blank. */
export function collect(column: Column, exchanges: readonly Exchange[]): readonly Json[] {
  return exchanges.map((exchange) => column.get(exchange) ?? null).filter((each) => !isBlank(each));
}

/** The distinct values of a column as text, without blank ones. */
export function collectTexts(column: Column, exchanges: readonly Exchange[]): ReadonlySet<string> {
  return new Set(collect(column, exchanges).map(formatValue));
}

/** Whether a column has a string, number or boolean in at least this fraction of the exchanges. */
export function isFilled(column: Column, exchanges: readonly Exchange[], fraction = 1): boolean {
  const values = collect(column, exchanges);
  const isScalar = values.every((value) => typeof value !== 'object');
  return isScalar && values.length > 0 && values.length >= fraction * exchanges.length;
}

export function isWithin(column: Column | undefined, ancestor: Column): boolean {
  return column !== undefined && (column === ancestor || isWithin(column.parent, ancestor));
}

/** The item with the highest score, or the first of several. The score must exceed `threshold`. */
export function findBest<Item>(
  items: readonly Item[],
  score: (item: Item) => number,
  threshold = -Infinity,
): Item | undefined {
  const scores = items.map(score);
  const max = Math.max(...scores);
  return max > threshold ? items[scores.indexOf(max)] : undefined;
}

/** Splits `ReadOk`, `KVRead` and `invoke_read` into words. */
export function splitName(name: string): readonly string[] {
  return name
    .split(/[^A-Za-z\d]+|(?<=[a-z])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z]{2})/)
    .filter((word) => word !== '');
}

/** A word or an element of an array means something else in each kind of operation. */
export function isElement({ name }: Column): boolean {
  return name === '';
}
