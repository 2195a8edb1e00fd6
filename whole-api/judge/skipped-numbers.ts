// A sequence may skip numbers after a fault. PostgreSQL reserves 32 at a time, so after a crash the next row gets
// 34 instead of 6. That is no bug, unlike a number that falls back and is given out twice.
import type { Json } from '../../core/json.ts';
import type { Difference } from '../observations/transcript.ts';

const digits = /\d+/gu;

/**
 * Whether a field has a new highest number both without the fault (`before`) and with it (`after`), and the latter
 * is higher. `earlier` has the values that it has had so far. The number may be part of a text, such as a link.
 */
export function hasSkippedAhead({ before, after }: Difference, earlier: readonly Json[]): boolean {
  const [expected, actual] = [before, after].map(splitNumbers) as [Numbered, Numbered];
  if (expected.text === undefined || expected.text !== actual.text) return false;
  const at = expected.numbers.findIndex((number, each) => number !== actual.numbers[each]);
  const next = expected.numbers[at];
  if (next === undefined || (actual.numbers[at] ?? 0n) < next) return false;
  return earlier.every((value) => (splitNumbers(value).numbers[at] ?? -1n) < next);
}

interface Numbered {
  /** The value without its numbers. Undefined unless it is a text or a whole number. */
  readonly text: string | undefined;
  readonly numbers: readonly bigint[];
}

function splitNumbers(value: Json | undefined): Numbered {
  const isCount = typeof value === 'number' && Number.isSafeInteger(value) && value >= 0;
  if (!isCount && typeof value !== 'string') return { text: undefined, numbers: [] };
  const text = String(value);
  return { text: text.replaceAll(digits, '#'), numbers: (text.match(digits) ?? []).map(BigInt) };
}
