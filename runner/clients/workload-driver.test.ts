import { expect, it } from 'vitest';
import { findMainEndNs } from './workload-driver.ts';
import { nemeses } from '../testing/finished-run.ts';

it.each<[string, string, boolean, number, number]>([
  ['at the planned time if every kind of fault was injected', 'local', false, 0, 10],
  ['half as late again while one kind is pending', 'local', true, 0, 15],
  ['later by the time that injecting and healing took', 'local', true, 7, 22],
  ['at most 30 s late', 'local', true, 100, 40],
  ['at the planned time in the simulator', 'sim', true, 0, 10],
])('the main phase ends %s', (_, ...[world, isKindPending, delayS, endS]) => {
  const faults = {
    isKindPending: () => isKindPending,
    delayNs: () => delayS * 1e9,
    postponedNs: () => 0,
  };
  expect(findMainEndNs({ plan: { timeMs: 10_000, faults: [], world } } as never, faults)).toBe(
    endS * 1e9,
  );
});

it('the main phase waits up to 15 s for each serial fault', () => {
  const plan = {
    world: 'local',
    timeMs: 10_000,
    faults: [{ isSerial: true }, { isSerial: true }, {}],
  };
  const faults = { isKindPending: () => true, delayNs: () => 0, postponedNs: () => 0 };
  expect(findMainEndNs({ plan, nemeses } as never, faults)).toBe(40e9);
});
