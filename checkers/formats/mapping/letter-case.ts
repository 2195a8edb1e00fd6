import type { Json } from '../../../core/json.ts';
import { BadInput } from '../bad-input.ts';
import type { HistoryRecord } from '../record.ts';
import { quote } from './findings.ts';
import type { Mapping, ValueMap } from './mapping.ts';

/** A mapping whose fields are spelled as in one file. */
export interface RespelledMapping {
  readonly mapping: Mapping;
  /** One for each field that the file spells differently. */
  readonly notes: readonly string[];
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
  const respell = (path: string): string => {
    const spelling = findSpelling(path, beginning);
    if (spelling !== path)
      notes.add(`the field ${quote(path)} is spelled ${quote(spelling)} in this file`);
    return spelling;
  };
  // `add:result` names an operation and a field, unless a field has that name.
  const respellIgnored = (name: string): string => {
    const whole = respell(name);
    const field = name.indexOf(':') + 1;
    return whole !== name || field === 0
      ? whole
      : name.slice(0, field) + respell(name.slice(field));
  };
  const fields = Object.entries(mapping.fields ?? {}).map(
    ([role, paths]: [string, string | readonly string[] | undefined]) =>
      [role, [paths ?? []].flat().map(respell)] as const,
  );
  const values = new Map<string, ValueMap>();
  for (const [path, translations] of Object.entries(mapping.values ?? {})) {
    const spelling = respell(path);
    values.set(spelling, { ...values.get(spelling), ...translations });
  }
  const respelled = {
    ...mapping,
    fields: Object.fromEntries(fields),
    values: Object.fromEntries(values),
    ignore: mapping.ignore?.map(respellIgnored),
  };
  return { mapping: respelled, notes: [...notes] };
}

/** Returns the path as the records spell it, or unchanged if they do not have it. */
function findSpelling(path: string, records: readonly HistoryRecord[]): string {
  const spellings = new Set(records.flatMap(({ fields }) => listSpellings(path, fields)));
  if (spellings.has(path)) return path;
  const [only = path, other] = spellings;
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
  return Object.entries(value).flatMap(([name, inner]: [string, Json | undefined]) => {
    const lower = name.toLowerCase();
    if (lower === wanted) return [name];
    if (!wanted.startsWith(`${lower}.`)) return [];
    return listSpellings(wanted.slice(lower.length + 1), inner).map((rest) => `${name}.${rest}`);
  });
}
