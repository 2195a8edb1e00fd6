import { expect, it } from 'vitest';
import { models } from '../models/index.ts';
import { compareLongHistories } from '../testing/mutated-agreement.ts';

it.each(Object.keys(models))(
  'a long %s history is valid under every algorithm, and they agree after each mutation',
  (name) => {
    const comparisons = Array.from({ length: 20 }, (_, seed) =>
      compareLongHistories(name, seed).map((comparison) => ({ ...comparison, seed })),
    ).flat();
    for (const [change, tried] of Map.groupBy(comparisons, (each) => each.change)) {
      const wrongSeeds = tried.filter(({ agree }) => !agree).map(({ seed }) => seed);
      expect(wrongSeeds, change).toEqual([]);
      const verdicts = tried.flatMap(({ found }) => found);
      const decided = verdicts.filter((each) => each !== 'unknown');
      expect(decided.length, change).toBeGreaterThanOrEqual(verdicts.length * 0.8);
    }
  },
);
