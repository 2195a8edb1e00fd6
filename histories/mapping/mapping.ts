import type { Json } from '../../core/json.ts';
import type { TimeUnit } from './times.ts';

/** The meanings that a field of a record can have. */
export const roles = [
  /** The client. */
  'process',
  /** `invoke`, `ok`, `fail`, `info` or `return`. */
  'type',
  /** Matches a completion with its invocation, in place of the process. */
  'id',
  /** The name of the operation, such as `read`. */
  'operation',
  /** The object. */
  'key',
  /** The value that is written. */
  'input',
  /** The old value of a `cas`, if `input` is not `[from, to]`. */
  'expected',
  /** The new value of such a `cas`. */
  'replacement',
  /** The value that is returned. */
  'output',
  /** `ok`, `fail` (certainly no effect), `info` (indeterminate) or `not-found`. */
  'outcome',
  /** An error, which makes the outcome `info` unless it means "no such key" or a mismatch. */
  'error',
  /** When a whole operation began: a number, a number with a unit, a date or a time of day. */
  'start',
  /** When a whole operation ended. If it is missing, the operation is indeterminate. */
  'end',
  /** How long a whole operation took. */
  'duration',
  /** When an event happened. */
  'time',
  /** The position of an event in the history. */
  'index',
  /** The node that the client contacted. */
  'node',
] as const;

export type Role = (typeof roles)[number];

/** Translates the values of one field. The keys are the file's values, written as text. */
export type ValueMap = Readonly<Record<string, Json>>;

/** Describes the fields of a history file. dtest infers whatever the mapping leaves out. */
export interface Mapping {
  /**
   * The field for each role, such as `{ key: 'request.path' }`. Dots select nested fields and array
   * elements. Of several fields, the first that a record has is used; outcome fields are combined.
   */
  readonly fields?: Readonly<Partial<Record<Role, string | readonly string[]>>> | undefined;
  /** Translations by field, such as `{ status: { 504: 'info' } }`. `result@cas` gives the outcomes of cas only. In an error or an outcome, `*` matches any text. */
  readonly values?: Readonly<Record<string, ValueMap>> | undefined;
  /** The unit of numeric times. Default: inferred from the field's name or magnitude. */
  readonly timeUnit?: TimeUnit | undefined;
  /** The unit of durations. Default: inferred from the field's name, or `timeUnit`. */
  readonly durationUnit?: TimeUnit | undefined;
  /** Fields that do not affect the verdict. `add:result` ignores only the output of `add`. */
  readonly ignore?: readonly string[] | undefined;
}

/** Combines two mappings. `override` wins where they conflict. */
export function mergeMappings(base: Mapping, override: Mapping): Mapping {
  const values = new Map(Object.entries(base.values ?? {}));
  for (const [field, map] of Object.entries(override.values ?? {})) {
    values.set(field, { ...values.get(field), ...map });
  }
  return {
    fields: { ...base.fields, ...override.fields },
    values: Object.fromEntries(values),
    timeUnit: override.timeUnit ?? base.timeUnit,
    durationUnit: override.durationUnit ?? base.durationUnit,
    ignore: [...(base.ignore ?? []), ...(override.ignore ?? [])],
  };
}

/** The text by which a value is looked up in a `ValueMap`. A missing value is `null`. */
export function formatValue(value: Json | undefined): string {
  return typeof value === 'string' ? value : JSON.stringify(value ?? null);
}

/** Splits the name of a translation such as `result@cas` into its field and its operation. */
export function splitScope(name: string): readonly [path: string, op: string | undefined] {
  const [, path = name, op] = /^(.+)@([\w-]+)$/.exec(name) ?? [];
  return [path, op];
}
