import { expect, it } from 'vitest';
import type { Plan } from '../../core/run/run.ts';
import type { RecordedRun } from '../../runner/schedule/run-faults.ts';
import { defaultRunOptions } from '../../plan/options.ts';
import { getBundledParts } from '../../plan/registry/parts.ts';
import { createPlan } from '../../plan/plan.ts';
import { planRepetition } from './repetition.ts';
import { standardProcedure } from '../../runner/procedure.ts';
import { createGeneratedPlan } from '../../runner/schedule/explicit-plan.ts';

const parts = getBundledParts('register', 'raft');
const plan = createPlan(parts, 'local', { ...defaultRunOptions, time: '40s', seed: 1 });
const read = { phase: 'invoke', process: 0, op: 'read', key: 'a', value: null };
const events = [
  { ...read, timeNs: 1e9 },
  { ...read, timeNs: 2e9 },
  { ...read, timeNs: 50e9, stage: 'resume' },
];

function record(own: Plan, recorded: readonly object[], mainEndMs: number): RecordedRun {
  const history = { events: () => recorded } as RecordedRun['history'];
  return { plan: own, history, statusSamples: [], mainEndNs: mainEndMs * 1e6 };
}

it('a replay that generates its operations sends as many as the run, with time to spare', () => {
  const { plan: generated } = createGeneratedPlan(record(plan, events, 40_000));
  expect(generated).toMatchObject({ ops: 2, seed: plan.seed, timeMs: 80_000, faults: [] });
  expect(generated.operations).toBeUndefined();
});

it.each([3000, 40_000])(
  'the replay of a main phase of %i ms ends with its last operation',
  (endMs) => {
    const repetition = planRepetition(standardProcedure, record(plan, events, endMs), false).plan;
    expect(repetition.operations).toHaveLength(3);
    expect(repetition.ops).toBe(2);
  },
);

it.each([
  ['a run that stopped early', { stopsEarly: true }, [1, 2, 3.5, 6], 4500],
  ['a run with --fail-fast', { failFast: true }, [1, 2, 3.5, 6], 4500],
  ['a shrunk run', { timeMs: 4000 }, [1, 2, 3, 4], 2500],
  ['a simulated run', { failFast: true, world: 'sim' }, [1, 2, 3, 4], 2500],
] as const)('the time for a failover in the replay of %s', (_, changes, seconds, durationMs) => {
  const kill = { kind: 'kill', variant: 'leader', draw: 0 };
  const healed = { ...kill, atMs: 500, durationMs: 1000 };
  const active = { ...kill, atMs: 2000, durationMs: 2500 };
  const recorded = [
    { phase: 'begin', fault: 'kill', faultId: 0, timeNs: 0.5e9 },
    { phase: 'heal', fault: 'kill', faultId: 0, timeNs: 1.5e9 },
    { phase: 'begin', fault: 'kill', faultId: 1, timeNs: 2e9 },
    { phase: 'heal', fault: 'kill', faultId: 1, timeNs: 4.2e9 },
  ].map((event) => ({
    ...event,
    process: 'nemesis',
    value: { variant: 'leader', summary: '', data: {} },
  }));
  const reads = [1e9, 2e9, 3e9, 4e9].map((timeNs) => ({ ...read, timeNs }));
  const all = [...recorded, ...reads].sort((a, b) => a.timeNs - b.timeNs);
  const repeat = (own: Plan): Plan =>
    planRepetition(standardProcedure, record(own, all, 4100), true).plan;
  const repetition = repeat({ ...plan, ...changes, faults: [healed, active] });
  expect(repetition.operations?.map(({ atNs }) => atNs / 1e9)).toEqual(seconds);
  expect(repetition.faults).toMatchObject([healed, { ...active, durationMs }]);
  // The replay of a replay gets no further time.
  expect(repeat(repetition).operations).toEqual(repetition.operations);
});
