/** Encodes numbers as unique fixed-length values in which every byte can be verified. */
export interface ValueCodec {
  /** Encodes a number. */
  readonly textOf: (number: number) => string;
  /** Decodes a value. Returns -2 if no client can have written it. */
  readonly numberOf: (text: string) => number;
}

/** Returns the generator's name for a key. */
export function keyTextOf(key: number): string {
  return `k${key}`;
}

export function keyNumberOf(text: string): number {
  return Number(text.slice(1));
}

/** Enough for 2^53 in base 36 and the separator. */
export const minValueBytes = 12;

/**
 * Creates the codec for the values that a benchmark writes. A value is its number in base 36, a
 * colon and padding. Every write is therefore unique, as the checker requires, and reads detect
 * truncated or corrupted values.
 */
export function createValueCodec(bytes: number): ValueCodec {
  if (!(bytes >= minValueBytes)) {
    throw new Error(
      `expected values of at least ${minValueBytes} bytes, so that all writes can be different; got ${bytes}`,
    );
  }
  const paddings = Array.from({ length: minValueBytes }, (_, digits) => paddingOf(bytes, digits));
  return {
    textOf(number) {
      const digits = number.toString(36);
      return digits + (paddings[digits.length] ?? '');
    },
    numberOf(text) {
      const end = text.indexOf(':');
      if (text.length !== bytes || end < 1 || end >= minValueBytes) return unknown;
      const number = parseInt(text, 36);
      const isWhole = Number.isSafeInteger(number) && number >= 0;
      const isPlain = isWhole && number.toString(36) === text.slice(0, end);
      return isPlain && text.endsWith(paddings[end] ?? '') ? number : unknown;
    },
  };
}

const unknown = -2;

/** A varying pattern, so that shifted bytes are detected. */
const pattern = 'abcdefghijklmnopqrstuvwxyz0123456789';

function paddingOf(bytes: number, digits: number): string {
  const length = bytes - digits - 1;
  return `:${pattern.repeat(Math.ceil(length / pattern.length)).slice(0, length)}`;
}
