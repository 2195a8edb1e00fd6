import { expect, it } from 'vitest';
import { rngOf } from '../math/rng.ts';
import { sortIndexes } from './sort-indexes.ts';

it.each([0, 1, 31, 33, 64, 100, 1_000])(
  'sorts %i indexes as the built-in stable sort does',
  (length) => {
    const rng = rngOf(length);
    for (const disorder of [0, 5, 50, 5_000]) {
      const keys = Float64Array.from({ length }, (_, index) =>
        rng.int(0, 20) === 0 ? Infinity : (index + rng.int(0, disorder)) >> 2,
      );
      const indexes = [...keys.keys()];
      const expected = indexes.toSorted((one, other) => keys[one]! - keys[other]! || 0);
      expect([...sortIndexes(keys)]).toEqual(expected);
    }
  },
);
