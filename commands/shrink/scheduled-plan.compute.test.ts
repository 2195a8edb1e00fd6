// @module-tag gate
import { expect, it } from 'vitest';
import type { Plan } from '../../core/run/run.ts';
import { listFaultWindows } from '../../runner/faults/fault-windows.ts';
import { createExplicitPlan } from '../../runner/schedule/explicit-plan.ts';
import { listLeaders } from '../../runner/observer.ts';
import { findFaultSchedule } from '../../plan/fault-schedule.ts';
import { simulate } from '../shared/evaluate/simulate.ts';
import { loadParts } from '../../plan/registry/parts.ts';
import { planBundled } from '../testing/plans.ts';
import { createScheduledPlan, planFromSchedule } from './scheduled-plan.ts';

async function record(plan: Plan) {
  const { execution } = await simulate(plan);
  const parts = await loadParts(plan);
  const first = createScheduledPlan({ ...execution, plan }, parts);
  return { ...execution, plan, scheduled: planFromSchedule(first, parts) };
}

it('a schedule can express every fault of a run', async () => {
  const choices = { time: '60s', rate: 5, seed: 3 };
  const { scheduled, history } = await record(
    planBundled({ ...choices, nemesis: 'all', nemesisInterval: '1s' }),
  );
  const injected = listFaultWindows(history).filter(({ activeNs }) => activeNs !== undefined);
  const schedule = await findFaultSchedule({ nemesis: scheduled.nemesisSchedule });
  const { faults } = planBundled({ ...choices, time: '70s', seed: 4, schedule });
  expect(faults).toEqual(scheduled.faults);
  const literal = faults.map(({ leader: _, ...fault }) => fault);
  const { execution } = await simulate({ ...scheduled, faults: literal, timeMs: 70_000 });
  expect(listFaultWindows(execution.history)).toMatchObject(
    injected.map(({ fault, targets }) => ({ fault, targets, error: undefined })),
  );
});

it.each(['majority', 'bridge', 'one-way'])(
  'the partition %s and the clients keep their places relative to the leader',
  async (variant) => {
    const schedule = { faults: [{ fault: `partition:${variant}`, at: '500ms', for: '200ms' }] };
    const original = await record(
      planBundled({ time: '1s', rate: 50, nodes: 5, seed: 1, schedule }),
    );
    const replay = createExplicitPlan(await record(original.scheduled)).plan;
    const runs = [original];
    for (const seed of [2, 3, 4, 5]) runs.push(await record({ ...replay, seed }));
    const seen = runs.map(({ history, statusSamples }) => {
      const [leader] = listLeaders(statusSamples[0]!);
      const locate = (node = ''): number => (5 + Number(node[1]) - Number(leader?.[1])) % 5;
      const cut = listFaultWindows(history)[0]!.cut!.map(
        ({ from, to }) => `${locate(from)}>${locate(to)}`,
      );
      const [client] = [...history.events()].flatMap((event) =>
        event.phase === 'invoke' && event.process === 0 ? [locate(event.node)] : [],
      );
      return { leader, places: { cut: cut.sort(), client } };
    });
    expect(new Set(seen.map(({ leader }) => leader)).size).toBeGreaterThan(1);
    for (const { places } of seen) expect(places).toEqual(seen[0]?.places);
  },
);

it('the final restart stays after the main phase, where a world has one', async () => {
  const schedule = { faults: [{ fault: 'kill:all', at: '200ms', for: '100ms' }] };
  const run = await record(planBundled({ time: '1s', rate: 5, seed: 1, schedule }));
  const plan: Plan = { ...run.plan, world: 'local', faults: [], fullRestart: true };
  const parts = await loadParts(plan);
  const first = createScheduledPlan({ ...run, plan }, parts);
  expect(planFromSchedule(first, parts)).toMatchObject({
    faults: [],
    fullRestart: true,
    nemesisSchedule: '[{"fault":"kill:all","at":"end"}]',
  });
  expect(planFromSchedule({ ...first, faults: [] }, parts).fullRestart).toBeUndefined();
  expect(() => planFromSchedule({ ...first, world: 'sim' }, parts)).toThrow('expected "end" only');
});
