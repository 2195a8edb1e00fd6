// Describes changed rows as text that is equal for runs that differ only in their generated values.
import { inspect } from 'node:util';
import { subtract } from '../../core/arrays.ts';
import { tryParseJson } from '../../core/json.ts';
import { isPlainObject, mask, maskExternalText } from '../../core/secrets/mask.ts';
import { isSecretName } from '../../core/secrets/positions.ts';
import { shorten } from '../../reports/markup/visible.ts';
import type { Row, Table } from '../snapshot/dialect.ts';
import type { RowChange } from '../snapshot/sql.ts';

/** An inserted or deleted row, a changed column, or the references to an inserted row. */
export interface Effect {
  /** A table or `table.column`, as `ignore` takes it. */
  readonly subject: string;
  /** Equal for equal effects. It may contain secrets. */
  readonly identity: string;
  /** For display, with secrets masked: `insert charges`, and `cents=500`. */
  readonly title: string;
  readonly fields: readonly string[];
}

export interface Masks {
  readonly ignored: readonly string[];
  /** The IDs of the fields that differ between runs of the same order. */
  readonly noise: ReadonlySet<string>;
}

/** A column, or a value within its JSON. */
export interface Field {
  /** One for all inserted rows of a table, but one for each updated row, which may be a setting. */
  readonly id: string;
  readonly path: string;
  readonly value: string | null;
  /** Its value is the list of its keys. */
  readonly isContainer: boolean;
}

export const generated = '*';
const maxDepth = 12;
/** A generated value of this length, such as a UUID, does not equal another by chance. */
const minOpaqueLength = 16;
/** A stored time may be rounded. */
const toleranceMs = 1000;

/** Lists a value and its parts. A container whose keys are noise is one field. */
export function flatten(
  scope: string,
  path: readonly string[],
  given: unknown,
  masks: Masks,
): readonly Field[] {
  const value =
    typeof given === 'string' && /^[[{]/.test(given) ? (tryParseJson(given) ?? given) : given;
  const field = { id: `${scope} ${path.join('.')}`, path: path.join('.'), isContainer: false };
  if (value === null || value === undefined) return [{ ...field, value: null }];
  if (masks.noise.has(field.id) || isCurrentTime(value)) return [{ ...field, value: generated }];
  if (!(Array.isArray(value) || isPlainObject(value)) || path.length > maxDepth) {
    return [{ ...field, value: typeof value === 'string' ? value : inspect(value) }];
  }
  const entries = Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1));
  return [
    { ...field, value: `{${entries.map(([key]) => key).join()}}`, isContainer: entries.length > 0 },
    ...entries.flatMap(([key, part]) => flatten(scope, [...path, key], part, masks)),
  ];
}

/** Lists the fields that a change has set. */
export function listFields({ table, before, after }: RowChange, masks: Masks): readonly Field[] {
  const scope =
    before && after
      ? `${table.name} ${JSON.stringify(table.primaryKey.map((column) => after[column]))}`
      : table.name;
  const list = (row: Row = {}, noise = masks.noise) =>
    Object.entries(row)
      .filter(([column]) => !masks.ignored.includes(`${table.name}.${column}`))
      .flatMap(([column, value]) => flatten(scope, [column], value, { ...masks, noise }));
  if (before === undefined || after === undefined) return list(before ?? after);
  const earlier = new Map(list(before, new Set()).map(({ path, value }) => [path, value]));
  // Whether a time moves depends on its resolution, so that is no change. Setting or clearing it is.
  const hasMoved = ({ id, path, value }: Field): boolean =>
    (value === generated || masks.noise.has(id)) &&
    [value, earlier.get(path)].every((each) => each === generated || parseTime(each).length > 0);
  const changed = list(after, new Set()).filter(
    (field) => field.value !== earlier.get(field.path) && !hasMoved(field),
  );
  const hasChanged = ({ path, value }: Field): boolean =>
    changed.some(
      (each) => each.path === path || (value === generated && each.path.startsWith(`${path}.`)),
    );
  return list(after).filter(hasChanged);
}

/** A row that is replaced by an equal one is no change. */
export function listEffects(changes: readonly RowChange[], masks: Masks): readonly Effect[] {
  const select = (wanted: (change: RowChange) => unknown) =>
    changes.filter(wanted).flatMap((each) => describe(each, masks));
  const inserted = select(({ before }) => !before);
  const deleted = select(({ after, table }) => !after && table.primaryKey.length < 2);
  const getRow = ({ identity }: Effect): string => identity.slice(identity.indexOf(' '));
  return [
    ...subtract(inserted, deleted, getRow),
    ...subtract(deleted, inserted, getRow),
    // A generated part of a composite key refers to another row, so that is no replacement.
    ...select(({ before, after, table }) => before && (after ?? table.primaryKey.length > 1)),
  ];
}

/** Generated keys are masked, so this lists for each of them the rows that refer to it. */
export function listReferences(changes: readonly RowChange[], masks: Masks): readonly Effect[] {
  const cells = changes.flatMap((change) =>
    listFields(change, masks).flatMap(({ path: column, value }) => {
      const actual = change.after?.[column];
      return value === generated && actual && !isCurrentTime(actual)
        ? [{ change, column, actual }]
        : [];
    }),
  );
  const byValue = Map.groupBy(cells, ({ actual }) => actual);
  return cells.flatMap(({ change, column, actual }) => {
    const { name, primaryKey } = change.table;
    if (change.before || primaryKey.join() !== column) return [];
    // The sequences of different tables often have the same value.
    const isDeclared = ({ foreignKeys }: Table, own: string): boolean =>
      foreignKeys.some(
        (key) => key.column === own && key.parent === name && key.parentColumn === column,
      );
    const referrers = (byValue.get(actual) ?? [])
      .filter((cell) => cell.change !== change)
      .filter(
        (cell) => actual.length >= minOpaqueLength || isDeclared(cell.change.table, cell.column),
      )
      .flatMap((cell) =>
        describe(cell.change, masks).map((effect) => ({ ...effect, via: cell.column })),
      );
    if (referrers.length === 0) return [];
    return describe(change, masks).map((target) => ({
      ...target,
      identity: JSON.stringify([
        target.identity,
        ...referrers.map(({ via, identity }) => `${via} ${identity}`).sort(),
      ]),
      title: `references to ${name} (${target.fields.join(' ')})`,
      fields: referrers.map(({ subject, fields }) => `${subject} (${fields.join(' ')})`).sort(),
    }));
  });
}

function describe(change: RowChange, masks: Masks): readonly Effect[] {
  const { table, before, after } = change;
  const show = ({ path, value }: Pick<Field, 'path' | 'value'>): string =>
    `${path}=${formatValue(change, path, value)}`;
  const create = (verb: string, subject: string, fields: readonly Field[]): Effect => ({
    subject,
    identity: `${verb} ${table.name} ${JSON.stringify(fields.map(({ id, value }) => [id, value]))}`,
    title: `${verb} ${table.name}`,
    fields: fields.filter(({ isContainer }) => !isContainer || verb === 'update').map(show),
  });
  const fields = listFields(change, masks);
  if (!before || !after) return [create(before ? 'delete' : 'insert', table.name, fields)];
  const key = table.primaryKey.map((path) => show({ path, value: after[path] ?? null }));
  return Array.from(
    Map.groupBy(fields, ({ path }) => path.split('.')[0]),
    ([column, own]) => ({
      ...create('update', `${table.name}.${column}`, own),
      title: `update ${table.name} where ${key.join(' ')}`,
    }),
  );
}

/** A secret has such a name, or is a long value in a table or a setting with such a name. */
function formatValue(
  { table, before, after }: RowChange,
  path: string,
  value: string | null,
): string {
  if (value === null || value === generated) return String(value);
  const names = [
    table.name,
    path,
    ...Object.values(after ?? before ?? {}).filter((each) => each !== value),
  ];
  const namesSecret = (text: string | null = ''): boolean =>
    text !== null &&
    text.length < 100 &&
    [text, ...text.split(/[\W_]|(?=[A-Z])/)].some((word) =>
      isSecretName(word.replace(/(?<!s)s$/, '')),
    );
  if (
    path.split('.').some(isSecretName) ||
    (value.length >= minOpaqueLength && names.some(namesSecret))
  )
    return mask;
  const text = shorten(maskExternalText(value), 60);
  return /^\S+$/.test(text) ? text : `"${text}"`;
}

/** Lists what a value means as a time: in Unix time of any unit, or as text in local time and in UTC. */
function parseTime(value: unknown): readonly number[] {
  const text = typeof value === 'number' ? String(value) : value;
  if (typeof text !== 'string') return [];
  if (/^1\d{9}(?:\d{3}){0,3}(?:\.\d+)?$/.test(text)) return [1000 * Number(text.slice(0, 10))];
  return /^2\d{3}-\d\d-\d\d[T ]\d\d:/.test(text) ? [Date.parse(text), Date.parse(`${text}Z`)] : [];
}

function isCurrentTime(value: unknown): boolean {
  return parseTime(value).some(
    (timeMs) => timeMs > performance.timeOrigin - toleranceMs && timeMs < Date.now() + toleranceMs,
  );
}
