import { expect, it } from 'vitest';
import { listSteps } from '../faults/timeline.ts';
import { createSchedule } from './schedule.ts';

const fault = { kind: 'stop', variant: 'one', targets: ['n1'], summary: '', data: {} };

it('a fault whose injection was slow still overlaps the one that began before its end', () => {
  const { faults } = createSchedule([
    { kind: 'stop', fault, beginNs: 1e9, activeNs: 4e9, healNs: 5e9 },
    { kind: 'stop', fault, beginNs: 4.5e9, activeNs: 4.6e9, healNs: 7e9 },
  ]);
  const steps = listSteps(faults.map((planned, id) => ({ id, planned })));
  expect(steps.map(({ phase, id }) => `${phase} ${id}`)).toEqual([
    'begin 0',
    'begin 1',
    'heal 0',
    'heal 1',
  ]);
  expect(faults[1]).toMatchObject({ atMs: 4500, durationMs: 2400 });
});
