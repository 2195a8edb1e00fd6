import { expect, it } from 'vitest';
import type { CampaignTask } from '../../commands/campaign/tasks.ts';
import { describeCampaign } from './progress.ts';

const run = { workload: 'rw', system: 'shelf' };
const step = {
  ...run,
  phase: 'simulating',
  seed: 3,
  done: 3,
  total: 9,
  outcomes: { valid: 3, invalid: 0, crashed: 0, unknown: 0 },
  unconfirmed: 0,
  seedsPerSecond: 0,
  workers: [],
} as const;

const createTask = (action: CampaignTask['action'], seed: number) => ({ ...run, action, seed });

it.each([
  [[], '3/9 runs · all valid · finished seed 3 of rw on shelf'],
  [
    [createTask('running', 2), createTask('running', 5)],
    '3/9 runs · all valid · running seed 2 of rw on shelf, and 1 more',
  ],
])('names the oldest task (%#)', (tasks, text) => {
  expect(describeCampaign({ step, tasks })).toBe(text);
});

it('counts a failure as unconfirmed while it is being repeated', () => {
  const state = { step: { ...step, unconfirmed: 1 }, tasks: [createTask('repeating', 4)] };
  expect(describeCampaign(state)).toBe(
    '3/9 runs · 1 unconfirmed · repeating seed 4 of rw on shelf',
  );
});

it('names the first seed before any has finished', () => {
  const text = describeCampaign({ tasks: [createTask('running', 1)] });
  expect(text).toBe('running seed 1 of rw on shelf');
});

it('counts the bugs and the runs of the experiments', () => {
  const examined = { done: 1, total: 3, runs: 9 };
  const state = {
    step: { phase: 'saving', pending: 2, examined } as const,
    tasks: [createTask('examining', 4)],
  };
  expect(describeCampaign(state)).toBe(
    'finding the fault that bug 2 of 3 needs · 9 runs so far · examining seed 4 of rw on shelf',
  );
});
