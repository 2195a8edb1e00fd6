import { expect, it } from 'vitest';
import type { OpEvent } from '../core/history/event.ts';
import { rngOf } from '../core/math/rng.ts';
import { drainQueues } from './drain-queues.ts';

const answered: Pick<OpEvent, 'index' | 'op'> = { index: 0, op: 'dequeue' };

/** Drains queues that respond like this, one operation at a time. */
function takenFrom(answer: (key: unknown) => Pick<OpEvent, 'phase' | 'value'>): {
  readonly asked: readonly unknown[];
  readonly seconds: number;
} {
  let generator = drainQueues({ queues: ['a', 'b'], workers: 1 });
  const asked: unknown[] = [];
  let timeNs = 0;
  while (asked.length < 100) {
    const next = generator.next({ timeNs, free: [0], workers: 1, rng: rngOf(1) });
    if (next.kind === 'done') return { asked, seconds: timeNs / 1e9 };
    generator = next.then;
    if (next.kind === 'pending') {
      timeNs = next.untilNs ?? Infinity;
      continue;
    }
    const { key } = next.draw.op;
    asked.push(key);
    generator = generator.update({ ...answered, timeNs, process: 0, ...answer(key) });
  }
  throw new Error('it does not end');
}

it('every queue is drained without a delay', () => {
  const held = new Map<unknown, number[]>([
    ['a', [1, 2]],
    ['b', [3]],
  ]);
  const { asked, seconds } = takenFrom((key) => ({
    phase: 'ok',
    value: held.get(key)?.shift() ?? null,
  }));
  expect(asked.join(' ')).toBe('a a a b b');
  expect(seconds).toBe(0);
});

it('a failed dequeue is retried after a delay', () => {
  let failures = 3;
  const { asked, seconds } = takenFrom(() =>
    failures-- > 0 ? { phase: 'fail', value: null } : { phase: 'ok', value: null },
  );
  expect(asked.join(' ')).toBe('a a a a b');
  expect(seconds).toBeCloseTo(0.3);
});

it('a queue that never responds is left to other workers', () => {
  expect(takenFrom(() => ({ phase: 'fail', value: null })).seconds).toBeLessThan(10);
});
