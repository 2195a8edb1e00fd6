import { UsageError } from '../../core/failure.ts';

/** An inclusive range of seeds. */
export interface SeedRange {
  readonly first: number;
  readonly last: number;
}

const expectedFormat = 'expected --seeds to be numbers and ranges such as 1..1000 or 7,20..30';

/** Parses seeds such as `1..100`, `42` or `1..10,500..600` into sorted, disjoint ranges. */
export function parseSeeds(text: string): readonly SeedRange[] {
  const ranges = text.split(',').map((part) => parseRange(part.trim(), text));
  const merged: SeedRange[] = [];
  for (const range of ranges.sort((one, other) => one.first - other.first)) {
    const before = merged.at(-1);
    if (before === undefined || range.first > before.last + 1) merged.push(range);
    else merged[merged.length - 1] = { ...before, last: Math.max(before.last, range.last) };
  }
  return merged;
}

function parseRange(part: string, text: string): SeedRange {
  const [, low, high = low] = /^(\d+)(?:\.\.(\d+))?$/u.exec(part) ?? [];
  if (low === undefined) throw new UsageError(`${expectedFormat}, got "${text}"`);
  const first = Number(low);
  const last = Number(high);
  if (!Number.isSafeInteger(first) || !Number.isSafeInteger(last)) {
    throw new UsageError(`expected seeds of at most ${Number.MAX_SAFE_INTEGER}, got "${part}"`);
  }
  if (first > last) {
    throw new UsageError(`expected a range from low to high, got "${part}"; try ${last}..${first}`);
  }
  return { first, last };
}

export function countSeeds(ranges: readonly SeedRange[]): number {
  return ranges.reduce((sum, { first, last }) => sum + last - first + 1, 0);
}

export function* iterateSeeds(ranges: readonly SeedRange[]): Generator<number> {
  for (const { first, last } of ranges) for (let seed = first; seed <= last; seed++) yield seed;
}
