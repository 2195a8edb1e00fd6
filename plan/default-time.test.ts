import { expect, it } from 'vitest';
import { getBundledSystem } from './registry/find-system.ts';
import { type PlanChoices, planBundled } from '../commands/testing/plans.ts';
import { formatRunCommand } from './command-line.ts';

const plan = (choices: PlanChoices) => planBundled({ seed: 3, ...choices }, 'local');

it('a default run begins its faults at once, and measures the system without them afterwards', () => {
  expect(plan({})).toMatchObject({ timeMs: 30_000, quietMs: 1500, stopsEarly: true });
  expect(plan({}).faults[0]?.atMs).toBe(1000);
  expect(plan({ time: '60m' }).quietMs).toBe(10_000);
  expect(plan({ time: '10s' })).not.toHaveProperty('quietMs');
  expect(plan({ nemesis: 'kill' })).not.toHaveProperty('quietMs');
});

it.each<[PlanChoices, number, string | undefined]>([
  [{}, 30_000, undefined],
  [{ time: '30s' }, 30_000, undefined],
  [{ ops: 500 }, 30_000, undefined],
  [{ nemesis: 'kill' }, 30_000, undefined],
  [{ nemesis: 'kill', time: '45s' }, 45_000, '45s'],
])('the command of a run with %j keeps its length', (choices, timeMs, flag) => {
  const planned = plan(choices);
  expect(planned.timeMs).toBe(timeMs);
  expect(/--time (\S+)/.exec(formatRunCommand(planned, getBundledSystem('raft')))?.[1]).toBe(flag);
});
