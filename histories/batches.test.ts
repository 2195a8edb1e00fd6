import { expect, it } from 'vitest';
import { Batches } from './batches.ts';

it('yields peeked items again, and skips empty batches', () => {
  const items = new Batches([[], [1, 2], [], [3], [4, 5]]);
  expect(items.next().value).toBe(1);
  expect(items.peek(2)).toEqual([2, 3]);
  items.replaceNext([6, 7]);
  expect([...items.arrays()].flat()).toEqual([6, 7, 3, 4, 5]);
  expect([...items]).toEqual([]);
});

it.each<[string, (items: Batches<number>) => Iterable<unknown>]>([
  ['items', (items) => items],
  ['arrays', (items) => items.arrays()],
])('closes its source if a pass over its %s stops early', (_, list) => {
  let isClosed = false;
  function* count(): Generator<number> {
    try {
      for (let number = 0; ; number++) yield number;
    } finally {
      isClosed = true;
    }
  }
  const items = Batches.from(count());
  expect(items.peek(1_000)).toHaveLength(1_000);
  const [first] = list(items);
  expect([first === undefined, isClosed]).toEqual([false, true]);
});
