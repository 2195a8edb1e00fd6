import type { Json } from '../../core/json.ts';
import { type DateOrder, isTimeOfDay, parseDate } from './dates.ts';

/** Nanoseconds per unit. */
export const timeUnits = { s: 1e9, ms: 1e6, us: 1e3, ns: 1 } as const;

export type TimeUnit = keyof typeof timeUnits;

export interface TimeScale {
  readonly unit: TimeUnit;
  /** `default` means that nothing indicates a unit, so the times only give an order. */
  readonly source: 'stated' | 'guessed' | 'default';
}

/**
 * Converts times to nanoseconds since the first one. Returns undefined for a missing time, and NaN
 * for a value that is not a time.
 */
export type Clock = (time: Json | undefined, unit: TimeUnit) => number | undefined;

const unitSuffixes: readonly (readonly [TimeUnit, RegExp])[] = [
  ['ns', /(?:ns|nanos)\W*$/i],
  ['us', /(?:[uµ]s|micros)\W*$/i],
  ['ms', /(?:ms|millis)\W*$/i],
  ['s', /(?:[\W_]s|sec|seconds)\W*$/i],
];

/** The unit at the end of a name such as `start_ms` or `Latency (s)`. */
export function parseUnitSuffix(name: string): TimeUnit | undefined {
  return unitSuffixes.find(([, suffix]) => suffix.test(name))?.[0];
}

/** The unit in which a number is a Unix time between 2001 and 2049. */
export function findEpochUnit(time: number): TimeUnit | undefined {
  return (['s', 'ms', 'us', 'ns'] as const).find((unit) => {
    const seconds = (time * timeUnits[unit]) / timeUnits.s;
    return seconds > 1e9 && seconds < 2.5e9;
  });
}

/** Real operations are further apart than this. */
const minStepNs = 1_000;

/**
 * Infers the unit of a time field. The default is nanoseconds, as in Jepsen. Another unit is chosen
 * if the name states it, if there are fractions, or if the times are Unix times in that unit and too
 * close together for nanoseconds.
 */
export function inferTimeScale(times: readonly Json[], name: string): TimeScale {
  const named = parseUnitSuffix(name);
  if (named !== undefined) return { unit: named, source: 'stated' };
  if (
    times.some(
      (time) => typeof time === 'string' && (parseWithUnit(time) ?? parseAnyDate(time)) !== null,
    )
  ) {
    return { unit: 'ns', source: 'stated' };
  }
  const numbers = times
    .map(Number)
    .filter((time) => Number.isFinite(time) && time !== 0 && time !== -1);
  const epochUnit = findEpochUnit(numbers[0] ?? 0);
  if (epochUnit === 'ns') return { unit: 'ns', source: 'stated' };
  if (numbers.some((time) => !Number.isInteger(time))) {
    return { unit: epochUnit ?? 's', source: 'guessed' };
  }
  const isNanoseconds = epochUnit === undefined || findMedianStep(numbers) >= minStepNs;
  return isNanoseconds ? { unit: 'ns', source: 'default' } : { unit: epochUnit, source: 'guessed' };
}

function findMedianStep(times: readonly number[]): number {
  const sorted = times.toSorted((one, other) => one - other);
  const steps = sorted
    .slice(1)
    .map((time, at) => time - (sorted[at] ?? 0))
    .filter((step) => step > 0)
    .sort((one, other) => one - other);
  return steps[Math.floor(steps.length / 2)] ?? 0;
}

/** A number may have its own unit, as in `1.5ms`. */
const decimal = /^(-?\d+)(?:\.(\d+))?(?: ?(ns|us|µs|ms|s))?$/;

/** The nanoseconds of a string such as `1.5ms`. Undefined if it has no unit. */
export function parseWithUnit(value: Json | undefined): number | undefined {
  if (typeof value !== 'string' || decimal.exec(value)?.[3] === undefined) return undefined;
  return Number(parseDecimal(value, 'ns')) / Number(ticksPerNs);
}

/** Whether a value is a number or starts like a date, in any notation. */
export function isTimeLike(value: Json): boolean {
  if (typeof value !== 'string') return typeof value === 'number';
  return (
    /^-?\d+(?:[.,]\d+)*$|^\d{1,4}[-/.:]\d\d?[-/.:]\d/.test(value) ||
    decimal.test(value) ||
    parseDate(value) !== null
  );
}

function parseAnyDate(text: string): bigint | null {
  return parseDate(text, 'day') ?? parseDate(text, 'month');
}

/** Times without a date that are further apart may lie on different days. */
const maxUndatedSpanNs = 12 * 3600 * timeUnits.s;

/** Fractions of a nanosecond keep their order, because the unit may only be the default. */
const tickDigits = 6;
const ticksPerNs = 10n ** BigInt(tickDigits);

/**
 * Creates a function that converts timestamps to nanoseconds since the first one. It subtracts
 * before rounding, because Unix times in nanoseconds do not fit a double.
 */
export function createClock(dateOrder?: DateOrder): Clock {
  let originTicks: bigint | null = null;
  // Set if the first time is a safe integer. Other such times in its unit then need no BigInt.
  let origin = 0;
  let nsPerUnit = 1;
  let originUnit: TimeUnit | null = null;
  return (time, unit) => {
    if (unit === originUnit && Number.isSafeInteger(time)) {
      return ((time as number) - origin) * nsPerUnit;
    }
    if (time === undefined || time === null || time === '') return undefined;
    if (typeof time !== 'number' && typeof time !== 'string') return NaN;
    const text = typeof time === 'number' && Math.abs(time) < 1e-6 ? time.toFixed(9) : String(time);
    const number = parseDecimal(text, unit);
    const dateNs = number === null ? parseDate(text, dateOrder) : null;
    const ticks = dateNs === null ? number : dateNs * ticksPerNs;
    if (ticks === null) return NaN;
    if (originTicks === null && Number.isSafeInteger(time)) {
      origin = time as number;
      originUnit = unit;
      nsPerUnit = timeUnits[unit];
    }
    originTicks ??= ticks;
    const elapsed = ticks - originTicks;
    const elapsedNs =
      Number(elapsed / ticksPerNs) + Number(elapsed % ticksPerNs) / Number(ticksPerNs);
    return dateNs !== null && Math.abs(elapsedNs) > maxUndatedSpanNs && isTimeOfDay(text)
      ? NaN
      : elapsedNs;
  };
}

/** Works on the digits, so that 0.1 s + 0.2 s is exactly 0.3 s. */
function parseDecimal(text: string, unit: TimeUnit): bigint | null {
  const [, whole, fraction = '', suffix = ''] = decimal.exec(text) ?? [];
  if (whole === undefined) return null;
  const digits = Math.log10(timeUnits[parseUnitSuffix(`_${suffix}`) ?? unit]) + tickDigits;
  return BigInt(whole + fraction.slice(0, digits).padEnd(digits, '0'));
}

const maxTimeNs = 2 ** 63;

const isNear = (one: number, other: number): boolean => Math.abs(one - other) < 1;

/** Programs write the largest 64-bit integer for a return that never came, and may convert its unit. */
export function isNever(time: Json | undefined): boolean {
  if (typeof time !== 'number' && typeof time !== 'string') return false;
  const number = Number(time);
  return (
    number >= 2 ** 62 ||
    isNear(number, maxTimeNs / 1e3) ||
    isNear(number, maxTimeNs / 1e6) ||
    isNear(number, maxTimeNs / 1e9)
  );
}
