import { expect, it } from 'vitest';
import { historyOf } from '../../core/history/history.ts';
import { createBundledModel } from '../models/index.ts';
import { generatorsByModel } from '../testing/generators.ts';
import { randomHistory } from '../testing/random-history.ts';
import { createDecider } from './algorithm.ts';
import { cutAt } from './minimize.ts';
import { partitionHistory } from './partition.ts';
import { searchSmallHistory } from './small-search.ts';

it.each(Object.keys(generatorsByModel))('agrees with the general search on a %s', (name) => {
  const model = createBundledModel(name);
  const results = new Set<string | null>();
  for (let seed = 0; seed < 150; seed++) {
    const shape = { seed, operations: 4 + (seed % 29), clients: 3, crashes: 0.1, values: seed % 4 };
    const events = randomHistory(model, generatorsByModel[name]!, { ...shape, mutations: 1 });
    for (const part of partitionHistory(historyOf(events), model)) {
      for (const { operations } of [part, cutAt(part, part.operations.length >> 1)]) {
        const { valid } = searchSmallHistory(model, operations);
        results.add(valid);
        if (valid === null) continue;
        expect(valid, `seed ${seed}`).toBe(
          createDecider(model, operations, 'search').run(Infinity),
        );
      }
    }
  }
  expect([...results]).toEqual(expect.arrayContaining(['valid', 'invalid']));
});
