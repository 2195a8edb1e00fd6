import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { findGaps, gapMarker } from '../../histories/mapping/source-text.ts';
import { parseJson } from '../../histories/json.ts';
import type { MappingFunction } from '../../histories/mapping/mapping-function.ts';
import { type Mapping, type Role, mergeMappings, roles } from '../../histories/mapping/mapping.ts';
import { type TimeUnit, timeUnits } from '../../histories/mapping/times.ts';
import { parseExactJson } from '../../core/exact-json.ts';
import { type Json, isObject } from '../../core/json.ts';
import { UsageError, messageOf } from '../../core/failure.ts';

/** The options that describe the fields of a history. */
export interface MappingFlags {
  /** A mapping, a mapping function, or the path of a file that contains either. */
  readonly mapping?: string | Mapping | MappingFunction | undefined;
  readonly map?: readonly string[] | undefined;
  readonly mapValue?: readonly string[] | undefined;
  readonly ignoreField?: readonly string[] | undefined;
  readonly timeUnit?: TimeUnit | undefined;
  readonly durationUnit?: TimeUnit | undefined;
}

/** A mapping function, or the path of the module that exports it. Only a path can be sent to a subprocess. */
export type MappingFunctionSource = string | MappingFunction | undefined;

/** Selects the value of `--mapping` if it is a function or a module. */
export function pickMappingFunction(mapping: MappingFlags['mapping']): MappingFunctionSource {
  if (typeof mapping === 'string') return /\.[cm]?[jt]s$/.test(mapping) ? mapping : undefined;
  return typeof mapping === 'function' ? mapping : undefined;
}

/** Imports a mapping function. Throws `UsageError` if its file has a gap or exports no function. */
export async function loadMappingFunction(
  source: MappingFunctionSource,
): Promise<MappingFunction | undefined> {
  if (typeof source !== 'string') return source;
  if (!existsSync(source)) throw new UsageError(`expected a mapping, found no file at ${source}`);
  const gaps = describeGaps(readFileSync(source, 'utf8'));
  if (gaps.length > 0) {
    throw new UsageError(
      [`expected ${source} to have no gaps; replace each ${gapMarker}:`, ...gaps].join('\n  '),
    );
  }
  const { importFile } = await import('../import-file.ts');
  const exported = await importFile(resolve(source));
  if (typeof exported === 'function') return exported as MappingFunction;
  throw new UsageError(
    `${source}: expected a function as the default export; dtest check FILE --write-mapping generates one`,
  );
}

/** Quotes the lines of a mapping function that have a gap. */
export function describeGaps(source: string): readonly string[] {
  const lines = source.split('\n');
  return findGaps(source).map((line) => `line ${line}: ${lines[line - 1]?.trim() ?? ''}`);
}

/** Combines the mapping file and the flags, which take precedence. Throws `UsageError` if either is malformed. */
export function loadMapping(flags: MappingFlags): Mapping {
  const { mapping = {}, map = [], mapValue = [], ignoreField = [], timeUnit, durationUnit } = flags;
  if (typeof mapping === 'function' || pickMappingFunction(mapping) !== undefined) {
    const given = mapValue.map(parseValues).reduce(mergeMappings, { timeUnit, durationUnit });
    const setsOutcomes = Object.keys(given.values ?? {}).every((name) =>
      /^(?:outcome$|(?:in|out)put@)/.test(name),
    );
    if (map.length + ignoreField.length === 0 && setsOutcomes) return given;
    throw new UsageError(
      'expected no --map, --map-value or --ignore-field with a mapping function, except to give an outcome; edit the function instead',
    );
  }
  const base =
    typeof mapping === 'string'
      ? validateMapping(readMappingFile(mapping), mapping)
      : validateMapping(mapping as Json, 'the mapping');
  const ignore = ignoreField.flatMap((names) => names.split(','));
  const fromFlags = { fields: parseFields(map), ignore, timeUnit, durationUnit };
  return [fromFlags, ...mapValue.map(parseValues)].reduce(mergeMappings, base);
}

function parseFields(flags: readonly string[]): Mapping['fields'] {
  const fields: Partial<Record<Role, readonly string[]>> = {};
  for (const pair of flags.flatMap((flag) => flag.split(','))) {
    const [, name, field] = /^([^=]+)=(.+)$/.exec(pair) ?? [];
    if (name === undefined || field === undefined) {
      throw new UsageError(`expected --map as ROLE=FIELD, such as key=request.path, got "${pair}"`);
    }
    const role = parseRole(name.trim(), '--map');
    fields[role] = [...(fields[role] ?? []), field.trim()];
  }
  return fields;
}

function parseRole(name: string, source: string): Role {
  const role = roles.find((each) => each === name);
  if (role !== undefined) return role;
  throw new UsageError(`expected a role in ${source}, one of ${roles.join(', ')}; got "${name}"`);
}

/** Parses `status:200=ok,504=info`. A value may contain colons, commas and equals signs. */
function parseValues(flag: string): Mapping {
  const [, field, list = ''] = /^([^:]+):(.*=[^,=]+)$/s.exec(flag) ?? [];
  if (field === undefined) {
    throw new UsageError(
      `expected --map-value as FIELD:VALUE=MEANING, such as status:504=info, got "${flag}"`,
    );
  }
  const pairs = [...list.matchAll(/(.*?)=([^,=]+)(?:,|$)/gs)].map(
    ([, from = '', to = '']): [string, Json] => {
      const meaning = parseJson(to);
      return [from, meaning === undefined ? to : meaning];
    },
  );
  return { values: { [field]: Object.fromEntries(pairs) } };
}

function readMappingFile(path: string): Json {
  try {
    return parseExactJson(readFileSync(path, 'utf8').replace(/^\uFEFF/, ''));
  } catch (cause) {
    throw new UsageError(`expected a JSON file with a mapping at ${path}: ${messageOf(cause)}`);
  }
}

const isString = (value: Json | undefined): boolean => typeof value === 'string';
const isStrings = (value: Json | undefined): boolean =>
  Array.isArray(value) && value.every(isString);

const unitRule = {
  expected: `one of ${Object.keys(timeUnits).join(', ')}`,
  accepts: (value: Json): boolean => typeof value === 'string' && Object.hasOwn(timeUnits, value),
};

const rules: Readonly<Record<keyof Mapping, typeof unitRule>> = {
  fields: {
    expected: 'an object such as {"key": "request.path"}',
    accepts: (value) =>
      isObject(value) && Object.values(value).every((each) => isString(each) || isStrings(each)),
  },
  values: {
    expected: 'an object such as {"status": {"504": "info"}}',
    accepts: (value) => isObject(value) && Object.values(value).every(isObject),
  },
  timeUnit: unitRule,
  durationUnit: unitRule,
  ignore: { expected: 'an array of field names', accepts: isStrings },
};

function validateMapping(mapping: Json, source: string): Mapping {
  if (!isObject(mapping)) {
    throw new UsageError(`expected ${source} to be an object, got ${JSON.stringify(mapping)}`);
  }
  for (const [name, value] of Object.entries(mapping)) {
    if (!Object.hasOwn(rules, name)) {
      throw new UsageError(
        `expected only ${Object.keys(rules).join(', ')} in ${source}, got "${name}"`,
      );
    }
    const { expected, accepts } = rules[name as keyof Mapping];
    if (value === undefined || accepts(value)) continue;
    throw new UsageError(
      `expected "${name}" in ${source} to be ${expected}, got ${JSON.stringify(value)}`,
    );
  }
  for (const name of Object.keys(mapping.fields ?? {})) parseRole(name, source);
  return mapping;
}
