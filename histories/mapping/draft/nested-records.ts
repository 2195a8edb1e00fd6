// Finds operations inside records, such as a list for each thread, key or test.
import { type Json, type JsonObject, isObject } from '../../../core/json.ts';
import type { HistoryRecord } from '../../record.ts';
import { listColumns, toExchange } from './columns.ts';
import { Hints } from './hints.ts';
import { findInterval } from './interval.ts';

/** The records inside others: the outermost objects that have the field `marker`. */
export interface NestedRecords {
  readonly marker: string;
  readonly records: readonly HistoryRecord[];
}

/** Without times, shorter lists are more likely the steps or the results of one operation. */
const minUntimedItems = 10;
const maxRecords = 5_000;

/** Returns undefined if the records are operations or events themselves. */
export function findNestedRecords(
  roots: readonly HistoryRecord[],
  outer = roots,
): NestedRecords | undefined {
  const items = outer.flatMap(({ fields }) => listItems(fields));
  if (items.length <= outer.length || haveInterval(outer)) return undefined;
  const names = Map.groupBy(items.flatMap(Object.keys), (name) => name);
  const [marker] = [...names]
    .filter(([name]) => outer.every(({ fields }) => !Object.hasOwn(fields, name)))
    .toSorted(([, one], [, other]) => other.length - one.length)
    .map(([name]) => name);
  if (marker === undefined) return undefined;
  const records = roots
    .flatMap(({ fields, where, text }) =>
      unnest(fields, marker, `${where.line}`).map((inner) => ({ fields: inner, where, text })),
    )
    .slice(0, maxRecords);
  const areOperations = items.length > minUntimedItems * outer.length || haveInterval(records);
  return findNestedRecords(roots, records) ?? (areOperations ? { marker, records } : undefined);
}

/** The outermost objects that are elements of arrays, or values of a long map such as one by id. */
function listItems(value: Json | undefined): readonly JsonObject[] {
  if (typeof value !== 'object' || value === null) return [];
  const parts = Object.values(value as JsonObject);
  const isList = Array.isArray(value) || parts.filter(isObject).length > minUntimedItems;
  return parts.flatMap((each) => (isList && isObject(each) ? each : listItems(each)));
}

function haveInterval(records: readonly HistoryRecord[]): boolean {
  const singles = records.map(toExchange);
  const columns = listColumns(singles, 'reply').filter(({ path }) => !/\.-?\d+\./.test(path));
  return (
    records.length >= minUntimedItems &&
    findInterval(singles, columns, new Hints(undefined, {})).end !== undefined
  );
}

/** The source of `unnest`, for the generated mapping. */
export const unnestSource = `// Lists the objects that have a field. \`outer\` has the fields around each, and the position of its list.
function unnest(value: any, marker: string, list: string, outer = {}): any[] {
  if (typeof value !== 'object' || value === null) return [];
  const entries = Object.entries<any>(value);
  const own = Array.isArray(value) ? [] : entries.filter(([, each]) => typeof each !== 'object');
  const around = { ...outer, ...Object.fromEntries(own), list };
  return entries.flatMap(([name, each]) =>
    Object.hasOwn(each ?? {}, marker) ? { ...each, outer: around } : unnest(each, marker, \`\${list}/\${name}\`, around),
  );
}`;

function unnest(value: Json | undefined, marker: string, list: string, outer = {}): JsonObject[] {
  if (typeof value !== 'object' || value === null) return [];
  const entries = Object.entries(value as JsonObject);
  const own = Array.isArray(value) ? [] : entries.filter(([, each]) => typeof each !== 'object');
  const around = { ...outer, ...Object.fromEntries(own), list };
  return entries.flatMap(([name, each]) =>
    isObject(each) && Object.hasOwn(each, marker)
      ? { ...each, outer: around }
      : unnest(each, marker, `${list}/${name}`, around),
  );
}
