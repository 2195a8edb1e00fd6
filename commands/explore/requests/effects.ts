// Describes changed rows as text that is equal for runs that differ only in their generated values.
import { inspect } from 'node:util';
import { subtract } from '../../../core/collections/arrays.ts';
import { tryParseExactJson } from '../../../core/exact-json.ts';
import { isPlainObject, mask, maskSecrets } from '../../../core/secrets/mask.ts';
import { isSecretName } from '../../../core/secrets/positions.ts';
import { shorten } from '../../../core/visible-text.ts';
import { replaceGenerated } from '../../../core/secrets/generated.ts';
import type { Row, Table } from '../snapshot/dialect.ts';
import type { RowChange } from '../snapshot/sql.ts';
import {
  Noise,
  type Present,
  type Sample,
  generated,
  isCurrentTime,
  isRenewed,
  parseTime,
} from '../../../checkers/noise.ts';

/** A changed row. A key of Redis and a call to another role are presented as rows too. */
export interface Change extends RowChange {
  readonly kind?: 'key' | 'call';
}

/** An inserted or deleted row, a changed column, or the references to an inserted row. */
export interface Effect {
  readonly verb: 'insert' | 'update' | 'delete';
  /** A table or `table.column`, as `ignore` takes it. */
  readonly subject: string;
  /** Equal for equal effects. It may contain secrets. */
  readonly identity: string;
  /** For display, with secrets masked: `insert charges`, and `cents=500`. */
  readonly title: string;
  readonly fields: readonly string[];
  /** The fields that tell it from other effects in any exploration: short words and numbers, but no IDs. */
  readonly details: readonly string[];
}

export interface Masks {
  readonly ignored: readonly string[];
  readonly noise: Noise;
  /** When the run ended. */
  readonly nowMs: number;
}

/** A column, or a value within its JSON. */
interface Field extends Sample {
  /** One for all inserted rows of a table, but one for each updated row, which may be a setting. */
  readonly id: string;
  readonly path: string;
  /** The path with its generated keys. */
  readonly source: string;
  /** Its value is the list of its keys. */
  readonly isContainer: boolean;
}

interface Location extends Pick<Field, 'source'> {
  readonly path: readonly string[];
}

function getPresent({ nowMs }: Masks): Present {
  return { startMs: performance.timeOrigin, nowMs };
}

export const noNoise = new Noise();
const maxDepth = 12;
/** A generated value of this length, such as a UUID, does not equal another by chance. */
const minOpaqueLength = 16;

/** Lists a value and its parts. */
export function flatten(
  scope: string,
  { path, source }: Location,
  given: unknown,
  masks: Masks,
): readonly Field[] {
  const { noise } = masks;
  const present = getPresent(masks);
  const value =
    typeof given === 'string' && /^[[{]/.test(given) ? (tryParseExactJson(given) ?? given) : given;
  const field = {
    id: `${scope} ${path.join('.')}`,
    path: path.join('.'),
    source,
    isContainer: false,
  };
  if (value === null || value === undefined) return [{ ...field, value: null }];
  if (noise.hidesAll(field.id) || isCurrentTime(value, present))
    return [{ ...field, value: generated }];
  const hide = (text: string): string => noise.mask(field.id, text, present);
  if (!(Array.isArray(value) || isPlainObject(value)) || path.length > maxDepth) {
    const raw = typeof value === 'string' ? value : inspect(value);
    return [{ ...field, raw, value: hide(raw) }];
  }
  const entries = Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1));
  const keys = entries.map(([key]) => key);
  return [
    {
      ...field,
      raw: `{${keys.join()}}`,
      value: `{${keys.map(hide).sort().join()}}`,
      isContainer: keys.length > 0,
    },
    ...entries.flatMap(([key, part]) =>
      flatten(scope, { path: [...path, hide(key)], source: `${source}.${key}` }, part, masks),
    ),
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
      .flatMap(([column, value]) =>
        flatten(scope, { path: [column], source: column }, value, { ...masks, noise }),
      );
  if (before === undefined || after === undefined) return list(before ?? after);
  const earlier = new Map(list(before, noNoise).map(({ path, value }) => [path, value]));
  // Whether a time follows the clock depends on its resolution, so that is no change. Setting, clearing or extending it is.
  const hasMoved = ({ id, path, value }: Field): boolean =>
    (value === generated ||
      masks.noise.hidesAll(id) ||
      (masks.noise.has(id) && isRenewed(earlier.get(path), value, getPresent(masks)))) &&
    [value, earlier.get(path)].every((each) => each === generated || parseTime(each).length > 0);
  const changed = list(after, noNoise).filter(
    (field) => field.value !== earlier.get(field.path) && !hasMoved(field),
  );
  const hasChanged = ({ source, value }: Field): boolean =>
    changed.some(
      (each) => each.path === source || (value === generated && each.path.startsWith(`${source}.`)),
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
      return value === generated && actual && !isCurrentTime(actual, getPresent(masks))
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

function describe(change: Change, masks: Masks): readonly Effect[] {
  const { table, before, after } = change;
  const show = ({ path, value }: Pick<Field, 'path' | 'value'>): string =>
    `${path}=${formatValue(change, path, value)}`;
  const create = (verb: Effect['verb'], subject: string, fields: readonly Field[]): Effect => ({
    verb,
    subject,
    identity: `${verb} ${table.name} ${JSON.stringify(fields.map(({ id, value }) => JSON.stringify([id, value])).sort())}`,
    title: `${change.kind === 'call' ? 'call' : verb} ${table.name}`,
    details: listDetails(change, fields),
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

function listDetails(change: Change, fields: readonly Field[]): readonly string[] {
  const { table, before, after, kind } = change;
  const keys = [...table.primaryKey, ...table.foreignKeys.map(({ column }) => column)];
  const key = before && after ? table.primaryKey.map((path) => ({ path, value: after[path] })) : [];
  return [...key, ...fields].flatMap(({ path, value }) => {
    if (!value || (kind !== undefined && !/^(?:value|body)/.test(path))) return [];
    const isWord = /^[a-z_][a-z_ .:/-]{1,30}$/i.test(value);
    const isAmount =
      /^-?\d{1,5}(?:\.\d\d?)?$/.test(value) &&
      !keys.includes(path) &&
      !/(?:\b|_)id$|I[dD]$/.test(path);
    // Most columns of a wide row have their default.
    const isDefault = !(before && after) && ['0', 'false'].includes(value);
    const detail = `${path.split('.').at(-1)}=${value}`.replaceAll(/[^\w=.:/*+-]/g, '_');
    if (!(isWord || isAmount) || isDefault || formatValue(change, path, value).includes(mask))
      return [];
    return replaceGenerated(detail, () => '') === detail ? detail : [];
  });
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
  const text = shorten(maskSecrets(value), 200);
  return /^\S+$/.test(text) ? text : `"${text}"`;
}
