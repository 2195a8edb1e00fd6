import { expect, it } from 'vitest';
import { simulate } from '../api/plan/simulate.ts';
import { planBundled } from '../api/testing/plans.ts';
import type { HistoryEvent } from '../core/event.ts';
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
const explicit = createExplicitPlan({ ...execution, plan });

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

it('faults keep their targets, except those that target the leader', () => {
  expect(explicit.faults.length).toBeGreaterThan(3);
  for (const { variant, fault } of explicit.faults) {
    expect(fault === undefined).toBe(variant.includes('leader'));
  }
});

it('removing faults leaves the targets of the others unchanged', async () => {
  const faults = explicit.faults.filter(({ fault }) => fault !== undefined).slice(1);
  const { history } = (await simulate({ ...explicit, faults })).execution;
  const begun = [...history.events()].filter(({ phase }) => phase === 'begin');
  const wanted = faults.map(({ fault }) => fault?.summary.replace(' (leader)', ''));
  const got = begun.map(({ value }) =>
    (value as { summary: string }).summary.replace(' (leader)', ''),
  );
  expect(got).toEqual(wanted);
});
