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
