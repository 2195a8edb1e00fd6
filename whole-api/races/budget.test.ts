import { expect, it } from 'vitest';
import { countRequests, drawPriority } from './budget.ts';

it.for([
  [30_000, 0, 1000],
  [320_000, 0, 10_000],
  [1000, 0, 1000],
  [30_000, 300, 300],
] as const)('a run of %i ms with --ops %i races %i requests', ([timeMs, ops, expected]) => {
  expect(countRequests({ timeMs, ops })).toBe(expected);
});

it('seeds that each race 10 of 40 kinds share them, and favor a low rank', () => {
  const kinds = Array.from({ length: 40 }, (_, at) => ({ kind: `pair ${at}`, rank: at % 2 }));
  const listRaced = (seeds: number) =>
    Array.from({ length: seeds }, (_, at) =>
      kinds.toSorted((a, b) => drawPriority(a, at + 1) - drawPriority(b, at + 1)).slice(0, 10),
    ).flat();
  expect(new Set(listRaced(4).filter(({ rank }) => rank === 0)).size).toBe(20);
  expect(new Set(listRaced(100)).size).toBe(40);
});
