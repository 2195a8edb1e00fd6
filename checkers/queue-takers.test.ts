import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { FaultEvent, OpEvent } from '../core/history/event.ts';
import { historyOf } from '../core/history/history.ts';
import { createLateElementCounter } from './queue-takers.ts';

const at = (seconds: number) => ({ index: seconds, timeNs: seconds * 1e9 }) as OpEvent;
const endingAt = (seconds: number) => ({ invoke: at(seconds - 1), complete: at(seconds) });

/** Tries every assignment of dequeues to elements. */
function countExhaustively([first, ...rest]: readonly number[], ends: readonly number[]): number {
  if (first === undefined) return 0;
  const matched = ends.map((end, place) =>
    end + 5 >= first ? countExhaustively(rest, ends.toSpliced(place, 1)) : Infinity,
  );
  return Math.min(1 + countExhaustively(rest, ends), ...matched);
}

it('agrees with an exhaustive search', async () => {
  const times = fc.array(fc.nat(30), { maxLength: 5 });
  const count = createLateElementCounter(historyOf([]));
  await fc.assert(
    fc.property(times, times, (enqueues, ends) => {
      expect(count(enqueues.map(at), ends.map(endingAt))).toBe(countExhaustively(enqueues, ends));
    }),
  );
});

it('a dequeue lingers while it has no completion, or while a fault that it met lasts', () => {
  const pause = (phase: FaultEvent['phase'], seconds: number): FaultEvent => {
    return { ...at(seconds), process: 'nemesis', fault: 'pause', faultId: 0, phase, value: null };
  };
  const count = createLateElementCounter(historyOf([pause('begin', 10), pause('end', 40)]));
  expect(count([at(44)], [endingAt(12)])).toBe(0);
  expect(count([at(46)], [endingAt(12)])).toBe(1);
  expect(count([at(44)], [endingAt(8)])).toBe(1);
  expect(count([at(99)], [{ invoke: at(1) }])).toBe(0);
});
