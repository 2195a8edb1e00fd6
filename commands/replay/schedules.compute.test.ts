import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { findDeviations } from '../../runner/schedule/deviations.ts';
import type { ScheduledFault } from '../../plan/fault-schedule.ts';
import { simulate } from '../shared/evaluate/simulate.ts';
import { type PlanChoices, planBundled } from '../testing/plans.ts';
import { drawSpans, expectNoService, readSpans, toSchedule } from '../testing/schedules.ts';
import { planRepetition } from './repetition.ts';
import { standardProcedure } from '../../runner/procedure.ts';

async function record(faults: readonly ScheduledFault[], choices: PlanChoices = {}) {
  const plan = planBundled({
    time: '5s',
    rate: 20,
    nodes: 5,
    timeout: '300ms',
    seed: 1,
    ...choices,
    schedule: { faults },
  });
  const { execution, results } = await simulate(plan);
  return { ...execution, ...results, plan, spans: readSpans(execution.history) };
}

it('the spans of a run equal its schedule, and so do those of its replay', async () => {
  const property = fc.property(drawSpans(5), fc.nat(1000), async (spans, seed) => {
    const run = await record(toSchedule(spans), { seed });
    const { plan, losses } = planRepetition(standardProcedure, run, false);
    const again = await simulate({ ...plan, seed: seed + 1 });
    expect(losses).toEqual([]);
    for (const { history } of [run, again.execution]) {
      expect(readSpans(history)).toEqual(spans);
      expect(findDeviations({ plan, history })).toEqual([]);
      expectNoService(history, 5);
    }
    expect([run.valid, again.results.valid]).not.toContain('invalid');
  });
  await fc.assert(property);
});

it.each([1, 2, 3, 4, 5, 6])('a replay can inject all random faults of seed %i', async (seed) => {
  const first = planBundled({
    time: '15s',
    rate: 5,
    nodes: 5,
    nemesis: 'all',
    nemesisInterval: '1s',
    seed,
  });
  const { execution } = await simulate(first);
  const { plan } = planRepetition(standardProcedure, { ...execution, plan: first }, false);
  const again = await simulate({ ...plan, seed: seed + 100 });
  expect(plan.faults).toHaveLength(readSpans(execution.history).length);
  expect(findDeviations({ plan, history: again.execution.history })).toEqual([]);
});

it('two nodes are paused although one of them is isolated', async () => {
  const { spans } = await record([
    { fault: 'partition', nodes: ['n4'], at: '1s', for: '3s' },
    { fault: 'pause', nodes: ['n3', 'n4'], at: '2s', for: '1s' },
  ]);
  expect(spans[1]).toEqual({ kind: 'pause', nodes: ['n3', 'n4'], fromMs: 2000, toMs: 3000 });
});

const twoKills = [
  { fault: 'kill:one', at: '1s', for: '3s' },
  { fault: 'kill:one', at: '1750ms', for: '500ms' },
];

it('a kill without nodes keeps its time during another kill', async () => {
  expect((await record(twoKills)).spans[1]).toMatchObject({ fromMs: 1750, toMs: 2250 });
});

it('a kill without nodes waits if it would take the majority, and the run says so', async () => {
  const { spans, warnings } = await record(twoKills, { nodes: 3 });
  expect(spans[1]?.fromMs).toBeGreaterThanOrEqual(4000);
  expect(warnings?.[0]?.summary).toMatch(/at 1.75 s began .* late.*give it "nodes"/);
});

it('overlapping faults that move with the leader hit as many nodes as written', async () => {
  for (const seed of [1, 2, 3, 4, 5]) {
    const { spans } = await record(
      [
        { fault: 'kill', nodes: ['n1'], leader: 'n1', at: '500ms', for: '4s' },
        { fault: 'pause', nodes: ['n3', 'n4', 'n5'], leader: 'n2', at: '4s', for: '200ms' },
      ],
      { seed },
    );
    expect(new Set(spans.flatMap(({ nodes }) => nodes)).size).toBe(4);
  }
});

it('a run is unknown if two of its faults cannot be combined', async () => {
  const { valid, reason } = await record([
    { fault: 'kill', nodes: ['n2'], at: '1s', for: '3s' },
    { fault: 'power:one', nodes: ['n2'], at: '2s', for: '1s' },
  ]);
  expect(valid).toBe('unknown');
  expect(reason).toContain('"power" at 2 s was not injected: dtest cannot combine it with "n2');
});

it('a change of members that cuts links waits for a partition, which it would otherwise heal', async () => {
  const { spans } = await record([
    { fault: 'partition', nodes: ['n2'], at: '1s', for: '1s' },
    { fault: 'membership:torn', at: '1200ms', for: '100ms' },
  ]);
  expect(spans[1]?.fromMs).toBeGreaterThanOrEqual(2000);
});

it('other targets and another order are deviations from a schedule', async () => {
  const { plan, history } = await record([
    { fault: 'kill', nodes: ['n2'], at: '1s', for: '1s' },
    { fault: 'pause', nodes: ['n3'], at: '3s', for: '1s' },
  ]);
  const compare = (change: object) =>
    findDeviations({
      history,
      plan: { ...plan, faults: plan.faults.with(0, { ...plan.faults[0]!, ...change }) },
    });
  expect(compare({ nodes: ['n1', 'n2'] })).toEqual([
    expect.stringContaining('hit n2 instead of n1, n2'),
  ]);
  expect(compare({ durationMs: 2500 })).toEqual([
    expect.stringContaining('did not keep its place'),
  ]);
});

it('liveness mode excuses the time in which a schedule takes the majority', async () => {
  const { valid, reason } = await record(
    [
      { fault: 'kill', nodes: ['n1'], at: '1s', for: '38s' },
      { fault: 'kill', nodes: ['n2'], at: '20s', for: '19s' },
    ],
    { nodes: 3, mode: 'liveness', time: '40s', rate: 5, timeout: '2s', concurrency: 6 },
  );
  expect(valid, reason).toBe('valid');
});
