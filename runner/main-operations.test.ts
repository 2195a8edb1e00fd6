import { expect, it } from 'vitest';
import type { Plan } from '../core/run.ts';
import { rngOf } from '../core/rng.ts';
import { register } from '../workloads/register.ts';
import { mainOperations } from './main-operations.ts';
import type { Test } from './test.ts';

const plan = { timeMs: 10_000, rate: 0, concurrency: 1, workload: 'register', keys: 1 };
const test = { plan: plan as unknown as Plan, workload: register, world: {} } as unknown as Test;
const virtual = { ...test, world: { time: {} } } as unknown as Test;

/** Whether there are operations at a second of the run. */
function goesOn(of: Test, isKindOwed: boolean, second: number, delayNs = 0): boolean {
  const generator = mainOperations(of, { isKindOwed: () => isKindOwed, delayNs: () => delayNs });
  const context = { timeNs: second * 1e9, free: [0], workers: 1, rng: rngOf(1, 'x') };
  return generator.next(context).kind !== 'done';
}

it.each<[string, Test, boolean, number]>([
  ['to its end where every fault had its turn', test, false, 10],
  ['half as long again while one waits for its turn', test, true, 15],
  ['to its end on virtual time', virtual, true, 10],
])('a run goes on %s', (_, of, isKindOwed, endSecond) => {
  expect(goesOn(of, isKindOwed, endSecond - 0.001)).toBe(true);
  expect(goesOn(of, isKindOwed, endSecond)).toBe(false);
});

it.each([
  [7, 22],
  [100, 40],
])('where faults took %i s to begin and to heal, it waits until second %i', (delay, endSecond) => {
  expect(goesOn(test, true, endSecond - 0.001, delay * 1e9)).toBe(true);
  expect(goesOn(test, true, endSecond, delay * 1e9)).toBe(false);
});
