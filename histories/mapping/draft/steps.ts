// Finds the fields in which a transaction lists its reads and writes.
import type { Json, JsonObject } from '../../../core/json.ts';
import { conventionalNames, normalizeName } from '../conventions.ts';
import { formatValue } from '../mapping.ts';
import { findStandardOpName } from '../op-names.ts';
import { type Column, type Exchange, collect } from './columns.ts';
import { type Choice, formatLiteral } from '../source-text.ts';

/** A column with some of the steps of a transaction. */
export interface StepList {
  readonly column: Column;
  /** `r`, `w` or `append`. Undefined if each step names its own. */
  readonly access: string | undefined;
  /** An expression whose value is an array of `[access, key, value]`. */
  readonly code: string;
  /** The fields of a step that the code does not use. */
  readonly unused: readonly string[];
}

const accesses: ReadonlyMap<string | null, string> = new Map([
  ['read', 'r'],
  ['get', 'r'],
  ['write', 'w'],
  ['put', 'w'],
  ['append', 'append'],
]);

const findAccess = (name: Json | undefined): string | undefined =>
  accesses.get(findStandardOpName(formatValue(name)));

/** Returns nothing unless both reads and writes were found. */
export function findStepLists(
  columns: readonly Column[],
  exchanges: readonly Exchange[],
): readonly StepList[] {
  const lists = columns.flatMap((column) => readStepList(column, collect(column, exchanges)) ?? []);
  const hasReads = lists.some(({ access = 'r' }) => access === 'r');
  return hasReads && lists.some(({ access }) => access !== 'r') ? lists : [];
}

/** Understands arrays of tuples or objects, and an object of values by key, as in `"writes": {"x": 1}`. */
function readStepList(column: Column, values: readonly Json[]): StepList | undefined {
  const access = findAccess(/^(.+)(?:s|set)$/.exec(column.name)?.[1]);
  const isArray = values.every((value) => Array.isArray(value));
  if (!isArray && (access === undefined || values.some((value) => typeof value !== 'object')))
    return undefined;
  const entries = isArray
    ? (values.flat() as readonly Json[])
    : values.flatMap((value) => Object.entries(value as JsonObject));
  if (entries.length === 0 || entries.some((entry) => typeof entry !== 'object' || entry === null))
    return undefined;
  const steps = entries as readonly JsonObject[];
  const fields = [...new Set(steps.flatMap((step) => Object.keys(step)))];
  const accessField = fields.find(
    (field) => access === undefined && steps.every((step) => findAccess(step[field]) !== undefined),
  );
  const rest = fields.filter((field) => field !== accessField);
  const select = (role: 'key' | 'input' | 'output'): readonly string[] =>
    rest.filter((field) => conventionalNames[role].includes(normalizeName(field)));
  const [key = rest[0]] = select('key');
  const named = [...select('output'), ...select('input')];
  const held = named.length > 0 ? named : rest.filter((field) => field !== key).slice(0, 1);
  if ((access ?? accessField) === undefined || key === undefined || held.length === 0)
    return undefined;
  const read = (field: string): string =>
    `step[${/^\d$/.test(field) ? field : formatLiteral(field)}]`;
  const translate = (field: string): string => {
    const names = [...new Set(steps.map((step) => formatValue(step[field])))];
    if (names.every((name) => name === findAccess(name))) return read(field);
    const pairs = names.map((name) => `${formatLiteral(name)}: '${findAccess(name) ?? ''}'`);
    return `({ ${pairs.join(', ')} } as any)[${read(field)}]`;
  };
  const parts = [
    accessField === undefined ? formatLiteral(access) : translate(accessField),
    read(key),
    [...held.map(read), 'null'].join(' ?? '),
  ];
  const source = isArray ? `(${column.code} ?? [])` : `Object.entries(${column.code} ?? {})`;
  const code = `${source}.map((step: any) => [${parts.join(', ')}])`;
  const unused = rest.filter((field) => field !== key && !held.includes(field));
  return { column, access, code, unused };
}

/** The code for the steps of one kind of operation, in which reads precede writes. */
export function writeSteps(lists: readonly StepList[]): Choice {
  const join = (some: readonly StepList[]): string => {
    const sorted = some.toSorted((one, other) => +(one.access !== 'r') - +(other.access !== 'r'));
    const [only, other] = sorted.map(({ code }) => code);
    return only !== undefined && other === undefined
      ? only
      : `[${sorted.map(({ code }) => `...${code}`).join(', ')}]`;
  };
  const invoked = lists.filter(({ column }) => column.isInCall);
  // A later list, such as the response, repeats an earlier one with the results.
  const completed = [...new Map(lists.map((list) => [list.access, list])).values()];
  const isRepeated = ({ column }: StepList): boolean =>
    completed.some((list) => list.column.path === column.path);
  const steps = invoked.every(isRepeated) ? '' : `isCall ? ${join(invoked)} : `;
  const code = `transact(${steps}${join(completed)})`;
  const unused = [...new Set(completed.flatMap((list) => list.unused))];
  const dropsList = lists.some((list) => !completed.includes(list) && !invoked.includes(list));
  if (unused.length === 0 && !dropsList) return { code };
  const hint = unused.length === 0 ? '' : ` A step also has ${unused.join(', ')}.`;
  return { question: `What are the steps, as ['r' or 'w', key, value]?${hint} Perhaps ${code}` };
}
