import { expect, it } from 'vitest';
import type { LooseItem } from '../loose-event.ts';
import { sortByTime } from './by-time.ts';

it('sorts more simultaneous events than a call can take as arguments', () => {
  const items = Array.from({ length: 300_000 }, (_, index) => ({
    process: index % 2,
    phase: index % 4 < 2 ? 'invoke' : 'ok',
    timeNs: 7,
  })) as unknown as LooseItem[];
  expect(new Set(sortByTime(items)).size).toBe(items.length);
});
