import { describe, expect, it } from 'vitest';
import { models } from '../models/index.ts';
import { algorithms } from '../testing/agreement.ts';
import { compareMutated, compareValid } from '../testing/mutated-agreement.ts';
import { mutations } from '../testing/mutations.ts';

const seeds = Array.from({ length: 20 }, (_, seed) => seed);

describe.each(Object.keys(models))('%s', (name) => {
  it('is valid under every algorithm if a real object produced the history', () => {
    const wrong = seeds.filter((seed) => !compareValid(name, seed).agree);
    expect(wrong).toEqual([]);
  });

  it.each(mutations)(
    'gets the same verdict from all algorithms after this mutation: $name',
    (mutation) => {
      const comparisons = seeds.map((seed) => compareMutated(name, mutation, seed));
      const wrong = seeds.filter((seed) => comparisons[seed]?.agree === false);
      expect(wrong).toEqual([]);
      const tried = comparisons.filter((each) => each !== null);
      const decided = tried.flatMap(({ found }) => found.filter((each) => each !== 'unknown'));
      expect(decided.length).toBeGreaterThanOrEqual(tried.length * algorithms.length * 0.8);
    },
  );
});
