// Parses the mapping flags and the contents of a mapping file. Each function throws `UsageError` for malformed input.
import { UsageError } from '../../core/failure.ts';
import { type Json, isObject } from '../../core/json.ts';
import { parseJson } from '../json.ts';
import { type Mapping, type Role, roles } from './mapping.ts';
import { timeUnits } from './times.ts';

export function parseFields(flags: readonly string[]): Mapping['fields'] {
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
export function parseValues(flag: string): Mapping {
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

export function validateMapping(mapping: Json, source: string): Mapping {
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
