import { type Json, type JsonObject, isObject } from '../../core/json.ts';
import { BadInput } from '../bad-input.ts';
import type { HistoryRecord } from '../record.ts';
import { quote } from './input-report.ts';
import { type Mapping, type ValueMap, splitScope } from './mapping.ts';

/** A mapping whose fields are spelled as in one file. */
export interface RespelledMapping {
  readonly mapping: Mapping;
  /** One for each field that the file spells differently or lacks. */
  readonly notes: readonly string[];
  /** The paths that the first records do not have in any spelling. */
  readonly absent: readonly string[];
}

/**
 * Adapts the fields of a mapping to the letter case of a file's first records, because spreadsheets and
 * serializers change it. An exact match takes precedence. Throws `BadInput` if there is none, and several
 * fields differ from a mapped one only in case.
 */
export function matchLetterCase(
  mapping: Mapping,
  beginning: readonly HistoryRecord[],
): RespelledMapping {
  const notes = new Set<string>();
  const absent = new Set<string>();
  const respell = (path: string, isExpected = true): string => {
    const spelling = findSpelling(path, beginning);
    if (spelling === undefined) {
      const expected = respellParents(path, beginning);
      absent.add(expected);
      if (isExpected)
        notes.add(`none of the first records has the mapped field ${quote(expected)}`);
      return expected;
    }
    if (spelling !== path) notes.add(describeSpelling(path, spelling));
    return spelling;
  };
  // `add:result` names an operation and a field, unless a field has that name.
  const respellIgnored = (name: string): string => {
    const whole = respell(name, false);
    const field = name.indexOf(':') + 1;
    return whole !== name || field === 0
      ? whole
      : name.slice(0, field) + respell(name.slice(field), false);
  };
  const fields = Object.entries(mapping.fields ?? {}).map(
    ([role, paths]: [string, string | readonly string[] | undefined]) =>
      [role, [paths ?? []].flat().map((path) => respell(path))] as const,
  );
  const values = new Map<string, ValueMap>();
  for (const [name, translations] of Object.entries(mapping.values ?? {})) {
    const [path, op] = splitScope(name);
    const spelling = op === undefined ? respell(path) : `${respell(path)}@${op}`;
    values.set(spelling, { ...values.get(spelling), ...translations });
  }
  const respelled = {
    ...mapping,
    fields: Object.fromEntries(fields),
    values: Object.fromEntries(values),
    ignore: mapping.ignore?.map(respellIgnored),
  };
  return { mapping: respelled, notes: [...notes], absent: [...absent] };
}

/**
 * Gives the mapping's spelling to the fields of a later record that match one of the `absent` paths in
 * another letter case. Throws `BadInput` if several fields match one path, and none exactly.
 */
export function respellLateFields(
  record: HistoryRecord,
  absent: readonly string[],
  notes: Set<string>,
): HistoryRecord {
  let { fields } = record;
  for (const path of absent) {
    const spelling = findSpelling(path, [record]) ?? path;
    if (spelling === path) continue;
    notes.add(describeSpelling(path, spelling));
    fields = renameField(fields, spelling.split('.'), path.split('.')) as JsonObject;
  }
  return fields === record.fields ? record : { ...record, fields };
}

function renameField(value: Json, from: readonly string[], to: readonly string[]): Json {
  const [name, ...inner] = from;
  const renameInner = (child: Json): Json => renameField(child, inner, to.slice(1));
  if (Array.isArray(value)) {
    return (value as readonly Json[]).map((each, at) =>
      `${at}` === name ? renameInner(each) : each,
    );
  }
  if (name === undefined || !isObject(value)) return value;
  // An existing field of the new name must not be lost.
  const newName = to[0] === undefined || Object.hasOwn(value, to[0]) ? name : to[0];
  return Object.fromEntries(
    Object.entries(value).map(([key, child]) =>
      key === name ? [newName, renameInner(child as Json)] : [key, child],
    ),
  );
}

function describeSpelling(path: string, spelling: string): string {
  return `the field ${quote(path)} is spelled ${quote(spelling)} in this file`;
}

/** Spells the objects that would contain an absent field as the records do. */
function respellParents(path: string, records: readonly HistoryRecord[]): string {
  const dot = path.lastIndexOf('.');
  if (dot < 0) return path;
  const parent = path.slice(0, dot);
  return (findSpelling(parent, records) ?? respellParents(parent, records)) + path.slice(dot);
}

/** Returns the path as the records spell it, or undefined if they do not have it. */
function findSpelling(path: string, records: readonly HistoryRecord[]): string | undefined {
  const spellings = new Set<string>();
  for (const { fields } of records)
    for (const each of listSpellings(path, fields)) spellings.add(each);
  if (spellings.has(path)) return path;
  const [only, other] = spellings;
  if (other === undefined) return only;
  throw new BadInput(
    (records[0] as HistoryRecord).where,
    `one field that matches ${quote(path)} in any letter case (spell it exactly as the file does)`,
    [...spellings].join(' and '),
  );
}

/** Lists the paths in a value that equal `path` except for case. A name may itself contain dots. */
function listSpellings(path: string, value: Json | undefined): readonly string[] {
  if (typeof value !== 'object' || value === null) return [];
  const wanted = path.toLowerCase();
  const spellings: string[] = [];
  for (const name of Object.keys(value)) {
    const lower = name.toLowerCase();
    if (lower === wanted) spellings.push(name);
    if (wanted[lower.length] !== '.' || !wanted.startsWith(lower)) continue;
    const inner = (value as JsonObject)[name];
    for (const rest of listSpellings(wanted.slice(lower.length + 1), inner)) {
      spellings.push(`${name}.${rest}`);
    }
  }
  return spellings;
}
