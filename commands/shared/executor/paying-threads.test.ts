import { expect, it } from 'vitest';
import { type ThreadLoad, countPayingThreads } from './paying-threads.ts';

const fresh: ThreadLoad = { threads: 0, begun: 0, busyMs: 0, waiting: 0, expected: undefined };

it.each<[string, Partial<ThreadLoad>, number]>([
  ['a short campaign that begins', { expected: 30 }, 1],
  ['a long campaign that begins', { expected: 3000 }, 21],
  ['quick runs on a cold thread', { expected: 30, threads: 1, begun: 2, busyMs: 1900 }, 1],
  ['a first run that takes long', { expected: 10, threads: 1, begun: 1, busyMs: 9000 }, 9],
  ['the end of a long campaign', { expected: 500, threads: 1, begun: 499, busyMs: 90_000 }, 1],
  ['a young search of unknown length', { threads: 1, begun: 40, busyMs: 8000 }, 1],
  ['an older one', { threads: 2, begun: 200, busyMs: 33_000 }, 5],
  [
    'more tasks than expected',
    { expected: 1, threads: 1, begun: 90, busyMs: 10_000, waiting: 3 },
    2,
  ],
])('the threads for %s', (_, load, threads) => {
  expect(countPayingThreads({ ...fresh, ...load })).toBe(threads);
});
