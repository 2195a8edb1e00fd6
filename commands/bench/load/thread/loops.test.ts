import { expect, it } from 'vitest';
import { rngOf } from '../../../../core/math/rng.ts';
import { createArrivals } from './arrivals.ts';
import { createClosedLoop, createOpenLoop } from './loops.ts';
import type { Wake } from './wake.ts';

/** Fake clients and clock. `tick` advances to a time and fires every timer on the way. */
function stage(slots: number, rate: number, untilNs: number) {
  let nowNs = 0;
  let wakeNs = Infinity;
  let act = (): void => undefined;
  const begun: { slot: number; dueNs: number; atNs: number }[] = [];
  const wake: Wake = {
    at: (momentNs) => (wakeNs = momentNs),
    onWake: (wanted) => (act = wanted),
    cancel: () => (wakeNs = Infinity),
  };
  const loop = createOpenLoop({
    pool: { begin: (slot, dueNs) => begun.push({ slot, dueNs, atNs: nowNs }) },
    arrivals: createArrivals({
      kind: 'constant',
      rate,
      thread: 0,
      threads: 1,
      fromNs: 0,
      rng: rngOf(1),
    }),
    slots,
    untilNs,
    wake,
    nowNs: () => nowNs,
    onLate: () => undefined,
  });
  const tick = (toNs: number): void => {
    while (wakeNs <= toNs) {
      nowNs = wakeNs;
      wakeNs = Infinity;
      act();
    }
    nowNs = toNs;
  };
  /** Advances time while the thread is blocked, so no timer fires. */
  const stall = (toNs: number): void => void (nowNs = toNs);
  return { loop, begun, tick, stall };
}

it('operations of an open loop begin when they are due', () => {
  const { loop, begun, tick } = stage(10, 1000, 1e9);
  loop.start();
  tick(5e6);
  expect(begun.map(({ dueNs }) => dueNs)).toEqual([0, 1e6, 2e6, 3e6, 4e6, 5e6]);
  expect(begun.every(({ dueNs, atNs }) => dueNs === atNs)).toBe(true);
});

it('operations that find every client busy wait in order, and keep their due time', () => {
  const { loop, begun, tick } = stage(1, 1000, 1e9);
  loop.start();
  tick(10e6);
  expect(begun).toHaveLength(1);
  loop.free(0);
  expect(begun.at(-1)).toEqual({ slot: 0, dueNs: 1e6, atNs: 10e6 });
  loop.free(0);
  expect(begun.at(-1)).toEqual({ slot: 0, dueNs: 2e6, atNs: 10e6 });
});

it('counts operations that were due but never started', () => {
  const { loop, begun, tick } = stage(1, 1000, 10e6);
  loop.start();
  tick(20e6);
  // Due at 0 to 9 ms; one began.
  expect(begun).toHaveLength(1);
  expect(loop.stop()).toBe(9);
  loop.free(0);
  expect(begun).toHaveLength(1);
});

it('an operation due at the end still starts if a client is free', () => {
  const { loop, begun, tick, stall } = stage(3, 1000, 5e6);
  loop.start();
  tick(1.5e6);
  loop.free(0);
  loop.free(1);
  stall(6e6);
  // Due at 2, 3 and 4 ms, with three clients free.
  expect(loop.stop()).toBe(0);
  expect(begun.map(({ dueNs }) => dueNs)).toEqual([0, 1e6, 2e6, 3e6, 4e6]);
});

it('an open loop uses its clients round-robin', () => {
  const { loop, begun, tick } = stage(3, 1000, 1e9);
  loop.start();
  for (let ms = 1; ms <= 6; ms++) {
    tick(ms * 1e6 - 5e5);
    loop.free(begun.at(-1)?.slot ?? 0);
  }
  expect(begun.map(({ slot }) => slot)).toEqual([0, 1, 2, 0, 1, 2]);
});

it('a closed-loop client starts its next operation after each response, until stopped', () => {
  const begun: number[] = [];
  const loop = createClosedLoop({ begin: (slot) => begun.push(slot) }, 2);
  loop.start();
  loop.free(1);
  loop.stop();
  loop.free(0);
  expect(begun).toEqual([0, 1, 1]);
});

it.each(['poisson', 'constant'] as const)(
  'arrivals of all threads add up to the rate (%s)',
  (kind) => {
    const threads = 3;
    let count = 0;
    for (let thread = 0; thread < threads; thread++) {
      const rng = rngOf(1, `${thread}`);
      const due = createArrivals({ kind, rate: 10_000, thread, threads, fromNs: 5e9, rng });
      expect(due.nextNs).toBeGreaterThanOrEqual(5e9);
      while (due.nextNs < 15e9) {
        due.advance();
        count++;
      }
    }
    // 100,000 expected; a Poisson count lies within four standard deviations.
    expect(Math.abs(count - 100_000)).toBeLessThan(kind === 'constant' ? 4 : 4 * 317);
  },
);
