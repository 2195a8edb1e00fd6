import { type Json, type JsonObject, isObject } from '../../core/json.ts';
import { compileFunction, isPlainName } from '../compile-function.ts';
import { type Mapping, type Role, type ValueMap, formatValue } from './mapping.ts';

/** A field that has a role. */
export interface Field {
  /** The segments joined by dots, as users write it. */
  readonly path: string;
  readonly segments: readonly string[];
  readonly source: 'given' | 'standard' | 'guessed';
  /**
   * The field is a request or response object. It is the value itself only if it is not an object.
   */
  readonly isEnvelope?: boolean;
  /** Translations, applied before the value is interpreted. */
  readonly values?: ValueMap | undefined;
  /** The values are data, such as keys, so a translation must match their letter case. */
  readonly isData?: boolean;
  /** The operations that have this outcome field, if its absence is translated. Default: all. */
  readonly owners?: ReadonlySet<string> | undefined;
  /** The only kind of operation to which the translations apply. */
  readonly op?: string;
}

/** The complete mapping of one file: the user's, plus what was inferred from the first records. */
export interface Layout {
  /** Whether a record is an invocation or completion, or a whole operation with both times. */
  readonly shape: 'events' | 'operations';
  /**
   * `jepsen` and `etcd` define the meaning of their records, so most additional fields cannot change
   * it. In a `custom` layout, any field may. A `function` has already made its records explicit.
   */
  readonly dialect: 'jepsen' | 'etcd' | 'custom' | 'function';
  readonly fields: Readonly<Record<Role, readonly Field[]>>;
  /** The top-level fields that contain request and response objects, if any. */
  readonly request?: string | undefined;
  readonly response?: string | undefined;
  /** The fields whose translations give the outcomes of one kind of operation, their `op`. */
  readonly scoped?: readonly Field[];
  readonly mapping: Mapping;
}

/** In the layouts of dtest, Jepsen and etcd, conventions answer most questions that a custom one leaves open. */
export function isCustomLayout(layout: Layout | undefined): boolean {
  return layout?.dialect === 'custom' || layout?.dialect === 'function';
}

/** Returns the value at a path of nested fields, or undefined if it is missing. */
export function readPath(record: JsonObject, segments: readonly string[]): Json | undefined {
  let value: Json | undefined = record;
  for (const segment of segments) {
    if (typeof value !== 'object' || value === null || !Object.hasOwn(value, segment)) {
      return undefined;
    }
    value = (value as JsonObject)[segment];
  }
  return value;
}

/**
 * Returns what the field's value mapping translates a value to, or undefined if it has no entry for
 * the value. Unless the value is data, entries that differ only in letter case match too, if they agree,
 * and `*` in an entry matches any text.
 */
export function translateValue(
  { values, isData }: Pick<Field, 'values' | 'isData'>,
  value: Json | undefined,
  usesPatterns = true,
): Json | undefined {
  if (values === undefined) return undefined;
  const text = formatValue(value);
  if (Object.hasOwn(values, text)) return values[text];
  if (isData === true) return undefined;
  const lower = text.toLowerCase();
  const [first, ...others] = Object.keys(values).filter((each) => each.toLowerCase() === lower);
  if (first === undefined) {
    if (isBlank(value) || !usesPatterns) return undefined;
    return Object.entries(values).find(([pattern]) => matchesPattern(text, pattern))?.[1];
  }
  const translation = values[first];
  return others.every((other) => values[other] === translation) ? translation : undefined;
}

function matchesPattern(text: string, pattern: string): boolean {
  const [prefix = '', ...parts] = pattern.split('*');
  const suffix = parts.pop();
  if (suffix === undefined || !text.startsWith(prefix)) return false;
  let position = prefix.length;
  for (const part of parts) {
    const found = text.indexOf(part, position);
    if (found < 0) return false;
    position = found + part.length;
  }
  return text.slice(position).endsWith(suffix);
}

/** Whether the user has given a value an outcome for some operation. */
export function isTranslated({ scoped = [] }: Layout, value: Json): boolean {
  return scoped.some((field) => translateValue(field, value) !== undefined);
}

export type Getter = (record: JsonObject) => Json | undefined;

/** The getters of top-level fields, by name. Files with the same fields share their optimized code. */
const compiledGetters = new Map<string, Getter | undefined>();
const maxCompiledGetters = 100;

/** V8 reads a literal property several times faster than a computed one. */
function compilePropertyGetter(name: string): Getter | undefined {
  const isNew = !compiledGetters.has(name) && compiledGetters.size < maxCompiledGetters;
  if (isNew && isPlainName(name)) {
    const getter = compileFunction('record', `return record["${name}"];`) as Getter | undefined;
    compiledGetters.set(name, getter);
  }
  return compiledGetters.get(name);
}

/**
 * Creates a function that reads one field from a record, without applying the field's value
 * mapping.
 */
export function compileRawGetter({ segments }: Field): Getter {
  const [name = ''] = segments;
  if (segments.length > 1 || name in Object.prototype) {
    return (record) => readPath(record, segments);
  }
  return compilePropertyGetter(name) ?? ((record) => record[name]);
}

function compileFieldGetter(field: Field): Getter {
  const get = compileRawGetter(field);
  if (field.values === undefined && field.isEnvelope !== true) return get;
  return (record) => {
    const value = get(record);
    if (value === undefined || (field.isEnvelope === true && isObject(value))) return undefined;
    const translated = translateValue(field, value);
    return translated === undefined ? value : translated;
  };
}

/**
 * Creates a function that reads the first of these fields that is not null in a record, and applies
 * that field's value mapping.
 */
export function compileGetter(fields: readonly Field[]): Getter {
  const getters = fields.map(compileFieldGetter);
  if (getters.length <= 1) return getters[0] ?? (() => undefined);
  return (record) => {
    let found: null | undefined;
    for (const get of getters) {
      const value = get(record);
      if (value === null) found = null;
      else if (value !== undefined) return value;
    }
    return found;
  };
}

/** Whether a value carries no information: missing, null, or an empty string, array or object. */
export function isBlank(value: Json | undefined): boolean {
  if (value === undefined || value === null || value === '') return true;
  if (typeof value !== 'object') return false;
  return Array.isArray(value) ? value.length === 0 : Object.keys(value).length === 0;
}

/**
 * Returns the path of the field that has this role (such as input or time), or the role's name if
 * no field has it, for use in messages.
 */
export function nameField({ fields }: Layout, role: Role): string {
  return fields[role][0]?.path ?? role;
}

/** Whether inputs and outputs are in different fields, rather than one field serving as both. */
export function hasSeparateOutput(layout: Layout): boolean {
  return nameField(layout, 'output') !== nameField(layout, 'input');
}

/** Whether a value is 0, false or blank, which Go writes for a field that an operation does not use. */
export function isZero(value: Json | undefined): boolean {
  return value === 0 || value === false || isBlank(value);
}
