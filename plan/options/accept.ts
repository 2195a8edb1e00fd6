import { UsageError } from '../../core/failure.ts';
import { lookUp } from '../../core/collections/lookup.ts';
import type { Completed, Option, Options, TextOption } from '../../core/options/option.ts';

/**
 * Validates options against a table and adds the defaults. A name may be spelled as a property
 * (`opsPerKey`) or as a flag (`ops-per-key`, `--ops-per-key`). Throws `UsageError` for an unknown name
 * or an invalid value. Messages always name options as flags.
 */
export function validateOptions<Table extends Options>(
  table: Table,
  given: Readonly<Record<string, unknown>>,
): Completed<Table> {
  const accepted: Record<string, unknown> = {};
  for (const [name, option] of Object.entries(table)) accepted[name] = defaultOf(option);
  const specified = new Set<string>();
  for (const [spelling, input] of Object.entries(given)) {
    if (input === undefined) continue;
    const name = toPropertyName(spelling);
    const option = lookUp('known option', table, name);
    const value = normalizeValue(option, input);
    if (!isValid(option, value)) {
      throw new UsageError(
        `expected --${toFlagName(name)} to be ${describeExpected(option)}, got ${formatValue(value)}${suggestUnit(option, value)}`,
      );
    }
    accepted[name] = parseValue(option, value);
    if (value !== false) specified.add(name);
  }
  for (const name of specified) assertNotCombined(name, table[name]?.excludes ?? [], specified);
  return accepted as Completed<Table>;
}

/** Converts a value of another accepted type or spelling to the form that the option's flag has. */
export function normalizeValue(option: Option, value: unknown): unknown {
  if (option.kind === 'text') return normalizeText(option, value);
  if (option.kind !== 'list') return value;
  if (typeof value === 'string') return [value];
  if (option.accepts !== 'record' || typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value) || !Object.values(value).every(isStringOrNumber)) return value;
  return Object.entries(value).map((entry) => entry.join('='));
}

function normalizeText({ accepts, values }: TextOption, value: unknown): unknown {
  if (typeof value === 'string') return value;
  if (accepts === 'json' || (accepts === 'objects' && Array.isArray(value)))
    return JSON.stringify(value);
  if (accepts === 'number' && typeof value === 'number') return String(value);
  if (typeof value === 'boolean' && values?.includes('off') === true) return value ? 'on' : 'off';
  return value;
}

/** A number is never accepted as a duration: `time: 30` could mean seconds or milliseconds. */
function suggestUnit({ valueName }: Option, value: unknown): string {
  if (valueName !== 'DURATION' || typeof value !== 'number') return '';
  return `; a duration needs a unit, such as '${value}s' or '${value}ms'`;
}

/** Converts a flag name to a property name: `ops-per-key` → `opsPerKey`. */
export function toPropertyName(spelling: string): string {
  return spelling
    .replace(/^--/, '')
    .replaceAll(/-(\w)/g, (_, letter: string) => letter.toUpperCase());
}

/** Converts a property name to a flag name: `opsPerKey` → `ops-per-key`. */
export function toFlagName(property: string): string {
  return property.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}

function assertNotCombined(
  name: string,
  excluded: readonly string[],
  specified: ReadonlySet<string>,
): void {
  const other = excluded.find((each) => specified.has(each));
  if (other === undefined) return;
  throw new UsageError(`expected --${toFlagName(name)} or --${toFlagName(other)}, got both`);
}

function defaultOf(option: Option): unknown {
  if (option.kind === 'switch') return false;
  if (option.kind === 'list' || option.default === undefined) return undefined;
  return parseValue(option, option.default);
}

/** Parses a valid value into the type that the rest of the program uses. */
function parseValue(option: Option, value: unknown): unknown {
  if (option.kind === 'ratio') return parseRatio(value);
  if (option.kind === 'percentage') return parsePercentage(value);
  if (option.kind !== 'several') return value;
  const { separator = ',' } = option;
  const all: readonly unknown[] = Array.isArray(value) ? value : String(value).split(separator);
  return all.map((each) => String(each).trim());
}

function isValid(option: Option, value: unknown): boolean {
  switch (option.kind) {
    case 'text':
      return typeof value === 'string' && (option.values?.includes(value) ?? true);
    case 'number': {
      const { min = -Infinity, max = Infinity } = option;
      return Number.isInteger(value) && Number(value) >= min && Number(value) <= max;
    }
    case 'ratio':
      return parseRatio(value) >= 0 && parseRatio(value) <= 1;
    case 'percentage':
      return parsePercentage(value) > 0 && parsePercentage(value) <= 100;
    case 'switch':
      return typeof value === 'boolean';
    case 'list':
      return Array.isArray(value) && value.every((each) => typeof each === 'string');
    case 'several':
      return (Array.isArray(value) ? value : [value]).every(isStringOrNumber);
  }
}

/** Parses `0.9` or `90%`. Returns NaN for anything that is not a number. */
export function parseRatio(value: unknown): number {
  const isPercentage = typeof value === 'string' && value.trimEnd().endsWith('%');
  return parsePercentage(value) / (isPercentage ? 100 : 1);
}

/** Parses `5` or `5%`. Returns NaN for anything that is not a number. */
function parsePercentage(value: unknown): number {
  if (typeof value === 'number') return value;
  const digits = typeof value === 'string' ? value.trim().replace(/%$/, '') : '';
  return digits === '' ? NaN : Number(digits);
}

function isStringOrNumber(value: unknown): boolean {
  return typeof value === 'string' || typeof value === 'number';
}

function describeExpected(option: Option): string {
  switch (option.kind) {
    case 'text':
      return option.values === undefined ? 'a string' : `one of ${option.values.join(', ')}`;
    case 'number': {
      const { min, max } = option;
      const minimum = min === undefined ? '' : ` of at least ${min}`;
      return `an integer${minimum}${max === undefined ? '' : ` and at most ${max}`}`;
    }
    case 'ratio':
      return 'from 0 to 1, or a percentage such as 90%';
    case 'percentage':
      return 'a percentage above 0 and at most 100, such as 5 or 5%';
    case 'switch':
      return 'true or false';
    case 'list':
      return 'a string or an array of strings';
    case 'several':
      return `a value, an array, or values separated by "${option.separator ?? ','}"`;
  }
}

function formatValue(value: unknown): string {
  return typeof value === 'function' ? 'a function' : JSON.stringify(value);
}
