import { expect, it } from 'vitest';
import { simulate } from '../../commands/shared/evaluate/simulate.ts';
import { planBundled } from '../../commands/testing/plans.ts';
import type { HistoryEvent } from '../../core/history/event.ts';
import { createExplicitPlan } from './explicit-plan.ts';

const plan = planBundled({
  rate: 30,
  time: '20s',
  timeout: '2s',
  nemesis: 'all',
  nemesisInterval: '3s',
  seed: 7,
});
const { execution } = await simulate(plan);
const explicit = createExplicitPlan({ ...execution, plan }).plan;
const pinned = createExplicitPlan({ ...execution, plan }, 'none').plan;

/** Removes the due times, which only an open loop has. */
const told = (events: Iterable<HistoryEvent>, untilNs: number): unknown[] =>
  [...events]
    .filter(({ timeNs }) => timeNs < untilNs)
    .map((event) => ({ ...event, dueNs: undefined }));

it('a plan with explicit operations and faults reproduces the run', async () => {
  const again = await simulate(explicit);
  // Idle clients wait until the end of a generated workload, but not of an exhausted list.
  const untilNs = Math.min(again.execution.mainEndNs, execution.mainEndNs);
  const before = told(execution.history.events(), untilNs);
  expect(before.length).toBeGreaterThan(500);
  expect(told(again.execution.history.events(), untilNs)).toEqual(before);
});

it('final operations are not made explicit, since they depend on the run', () => {
  const latestNs = Math.max(...(explicit.operations ?? []).map(({ atNs }) => atNs));
  expect(latestNs).toBeLessThan(execution.mainEndNs);
});

it.each([
  ['aimed', [true, true, false, false]],
  ['all', [true, true, true, false]],
  ['none', [false, false, false, false]],
] as const)('the faults that move with the leader: %s', async (moving, expected) => {
  const faults = [
    { fault: 'kill:leader', at: '200ms', for: '400ms' },
    { fault: 'pause:one', at: '400ms', for: '400ms' },
    { fault: 'pause:one', at: '1s', for: '200ms' },
    { fault: 'pause', nodes: ['n1'], at: '1500ms', for: '200ms' },
  ];
  const own = planBundled({ rate: 5, time: '2s', nodes: 5, seed: 1, schedule: { faults } });
  const recorded = { ...(await simulate(own)).execution, plan: own };
  expect(createExplicitPlan(recorded, moving).plan.faults.map((each) => 'leader' in each)).toEqual(
    expected,
  );
});

it('removing faults leaves the targets of the others unchanged', async () => {
  const faults = pinned.faults.slice(1);
  const { history } = (await simulate({ ...pinned, faults })).execution;
  const begun = [...history.events()].filter(({ phase }) => phase === 'begin');
  expect(begun.map(({ value }) => value)).toMatchObject(
    faults.map(({ fault }) => ({ targets: fault?.targets, data: fault?.data })),
  );
});
