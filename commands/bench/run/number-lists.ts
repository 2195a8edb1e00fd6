import { UsageError } from '../../../core/failure.ts';

interface NumberFormat {
  readonly min: number;
  readonly max: number;
  /** Default: `Number`. */
  readonly parse?: (text: string) => number;
}

/** Removes empty values, such as the one after the comma in `raft,`. */
export function omitEmpty(values: readonly string[] = []): readonly string[] {
  return values.filter((each) => each !== '');
}

/** Parses the values of a flag as numbers within bounds, without duplicates. */
export function parseNumbers(
  texts: readonly string[],
  flag: string,
  { min, max, parse = Number }: NumberFormat,
): readonly number[] {
  const values = omitEmpty(texts).map((text) => parse(text));
  if (values.length > 0 && values.every((each) => each >= min && each <= max)) {
    return [...new Set(values)];
  }
  throw new UsageError(
    `expected ${flag} to be numbers from ${min} to ${max}, comma separated, got "${texts.join(',')}"`,
  );
}

export function parseIntegers(
  texts: readonly string[],
  flag: string,
  format: NumberFormat,
): readonly number[] {
  const values = parseNumbers(texts, flag, format);
  if (values.every(Number.isInteger)) return values;
  throw new UsageError(`expected ${flag} to be integers, got "${texts.join(',')}"`);
}
