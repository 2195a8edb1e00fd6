import { expect, it } from 'vitest';
import { defaultRunOptions } from '../plan/options.ts';
import { getBundledParts } from '../registry/parts.ts';
import type { SavedRun } from '../run/open-run.ts';
import { createPlan } from '../plan/plan.ts';
import { planRepetition } from './repetition.ts';

const parts = getBundledParts('register', 'raft');
const plan = createPlan(parts, 'local', { ...defaultRunOptions, time: '40s', seed: 1 });
const read = { phase: 'invoke', process: 0, op: 'read', key: 'a', value: null };
const events = [
  { ...read, timeNs: 1e9 },
  { ...read, timeNs: 2e9 },
  { ...read, timeNs: 50e9, stage: 'resume' },
];

it.each([
  ['after its last operation if that of the run ended early', 3000, 2],
  ['at the planned time otherwise', 40_000, 0],
])('the main phase of a replay ends %s', (_, durationMs, ops) => {
  const saved = {
    test: { plan },
    history: { events: () => events },
    results: { stats: { durationMs } },
  } as unknown as SavedRun;
  const repetition = planRepetition(saved, plan);
  expect(repetition.operations).toHaveLength(3);
  expect(repetition.ops).toBe(ops);
});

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
  ].map((event) => ({ ...event, process: 'nemesis' }));
  const reads = [1e9, 2e9, 3e9, 4e9].map((timeNs) => ({ ...read, timeNs }));
  const saved = {
    test: { plan },
    history: { events: () => [...recorded, ...reads].sort((a, b) => a.timeNs - b.timeNs) },
    results: { valid: 'invalid', stats: { durationMs: 4100 } },
  } as unknown as SavedRun;
  const repetition = planRepetition(saved, { ...plan, ...changes, faults: [healed, active] });
  expect(repetition.operations?.map(({ atNs }) => atNs / 1e9)).toEqual(seconds);
  expect(repetition.faults).toEqual([healed, { ...active, durationMs }]);
  // The replay of a replay gets no further time.
  expect(planRepetition(saved, repetition).operations).toEqual(repetition.operations);
});
