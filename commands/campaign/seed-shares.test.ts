import { expect, it } from 'vitest';
import { countIncludedRuns, takesSeed } from './seed-shares.ts';

const count = (length: number): number[] => Array.from({ length }, (_, at) => at);

it.each([2, 3, 5])('gives each seed to one of %i workloads, and half to the first', (of) => {
  const owners = count(121).map((seed) =>
    count(of).filter((index) => takesSeed({ index, of }, seed)),
  );
  expect(owners.filter(({ length }) => length !== 1)).toEqual([]);
  const totals = count(of).map((index) => owners.slice(1).filter(([own]) => own === index).length);
  expect(totals).toEqual([60, ...count(of - 1).map(() => 60 / (of - 1))]);
});

it('gives the first workload both odd and even seeds', () => {
  const own = count(20).filter((seed) => takesSeed({ index: 0, of: 2 }, seed));
  expect(new Set(own.map((seed) => seed % 2)).size).toBe(2);
});

it('gives each shard the same number of runs as without further workloads', () => {
  const seeds = [{ first: 1, last: 30 }];
  const totals = [1, 2, 3].map((number) =>
    count(4)
      .map((index) => ({ position: 1 + index, share: { index, of: 4 } }))
      .reduce((sum, placed) => sum + countIncludedRuns({ number, of: 3 }, placed, seeds), 0),
  );
  expect(totals).toEqual([10, 10, 10]);
});
