// The values that dtest invents. Diverse ones would never meet at the same object, so the pools are tiny, and
// their first values are by far the most frequent.
import type { Leaf } from '../../core/api/description.ts';
import type { Json } from '../../core/json.ts';

const texts = ['a', 'b', '1', '0', 'c', '', '2', '-1', 'é x', 'x'.repeat(70)];

/** A service often refuses a short text, although its description states no limit. */
export const longerTexts = ['abcdefgh1', 'abcdefgh2'];

const pools: Readonly<Record<Leaf['type'], readonly Json[]>> = {
  name: ['a', 'b', 'c', '1'],
  string: texts,
  word: [...texts, '1.5', ...'*$>+-<=(#%&?@[^_~!'.split('')],
  integer: [1, 0, 2, 10, 100_000, 3, -1, 1000],
  number: [1, 0, 1.5, 2, -1, 0.1, 1e17],
  boolean: [true, false],
};

/** Whether a text is one of the plain ones from a pool. Outside a URL, `1` may as well stand for a number. */
export function isInventedName(text: string, isInUrl: boolean): boolean {
  return /^(?:a+|b+|c+)$/.test(text) || longerTexts.includes(text) || (isInUrl && text === '1');
}

export interface Option<Value> {
  readonly key: string;
  readonly value: Value;
  /** Its weight before anything is known. */
  readonly prior: number;
}

export function listLiterals(shape: Leaf): Option<Json>[] {
  const { type, examples = [], encoding, step, min = -Infinity, max = Infinity } = shape;
  const fitNumber = (value: number): number => {
    if (step === undefined || step <= 0) return Math.min(max, Math.max(min, value));
    const factor = Math.max(Math.ceil(min / step), Math.round(value / step));
    const multiple = Math.min(Math.floor(max / step), factor) * step;
    // Three times 0.1 is not 0.3.
    return Number.isInteger(multiple) ? multiple : Number(multiple.toPrecision(15));
  };
  const fit = (value: Json): Json => {
    if (typeof value === 'number') return fitNumber(value);
    if (typeof value !== 'string') return value;
    return value.padEnd(Math.min(min, 10_000), value.at(-1) ?? 'a').slice(0, max);
  };
  const encode = (value: Json): Json => {
    if (encoding === 'decimal') return JSON.stringify(value);
    return encoding === 'base64' && typeof value === 'string' ? btoa(value) : value;
  };
  const values = new Set([...examples, ...pools[type].map(fit).map(encode)]);
  return [...values].map((value, rank) => {
    const usual = type === 'boolean' ? 1 : (rank + 1) ** -1.3;
    return {
      key: `=${JSON.stringify(value)}`,
      value,
      prior: rank < examples.length ? 3 * usual : usual,
    };
  });
}
