// A sequence may skip numbers after a fault. PostgreSQL reserves 32 at a time, so after a crash the next row gets
// 34 instead of 6. That is no bug, unlike a number that falls back and is given out twice.
import type { Json } from '../../core/json.ts';
import type { Reference } from '../../core/api/script.ts';
import { type Difference, type Transcript, followReference } from '../observations/transcript.ts';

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

/** Higher numbers do not name other objects by chance. */
const maxGuessable = 1_000_000;

/**
 * Finds a reference that is a higher number with the faults than without them. Such a field may be known as noise,
 * but its numbers matter: a request that sends a user's 2 for a category finds one, and 34 finds none.
 */
export function findRenumbered(
  references: readonly Reference[],
  faulty: Pick<Transcript, 'exchanges'>,
  twin: Pick<Transcript, 'exchanges'>,
): Reference | undefined {
  return references.find((each) => {
    const follow = ({ exchanges }: typeof twin): number => Number(followReference(each, exchanges));
    const [expected, actual] = [follow(twin), follow(faulty)];
    return [expected, actual].every(Number.isInteger) && expected < actual && actual < maxGuessable;
  });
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
