import { expect, it, onTestFinished, vi } from 'vitest';
import type { Script } from '../../runner/testing/scripted-cluster.ts';
import { rejected, runScript } from '../../runner/testing/scripted-cluster.ts';
import { createCrashDigest, createDigest } from './digest.ts';
import type { ResultLine } from './result-line.ts';
import { createCampaignStop } from './campaign-stop.ts';
import { TimeLimit } from './time-limit.ts';

async function runSeed(respond: Script['respond']): Promise<ResultLine> {
  const run = await runScript({ respond }, { nemesis: 'none', time: '1s' });
  const { history } = run.execution;
  const digest = createDigest({ results: run, history, virtualNs: 0, events: 0 }, null);
  return { ...digest, combination: 0, seed: 1, wallMs: 0 };
}

function stopsAfter(...lines: readonly ResultLine[]): boolean {
  using timeLimit = new TimeLimit(Infinity);
  const condition = createCampaignStop({ failures: null, timeLimit, hasExperiments: true });
  for (const line of lines) condition.consider(line);
  return condition.signal.aborted;
}

it('a client that misreads a response stops a campaign, unless another run was conclusive', async () => {
  const misread = await runSeed(() => ({ phase: 'ok', value: { found: false } }));
  expect(misread.reason).toContain('a key that was never written was read as');
  expect(stopsAfter(misread)).toBe(true);
  expect(stopsAfter({ ...misread, outcome: 'valid' }, misread)).toBe(false);
});

it('a cluster that is too slow in one seed does not stop a campaign', async () => {
  expect(stopsAfter(await runSeed(() => rejected))).toBe(false);
});

it.for([
  ['goes on while its longest run fits', 'valid', 5000, 94_000, false],
  ['begins no run that would not fit', 'valid', 5000, 96_000, true],
  ['gives up no more than a fifth for one slow run', 'valid', 60_000, 79_000, false],
  ['keeps a fifth for the experiments on a bug', 'crashed', 10, 81_000, true],
] as const)('a campaign with a limit of 100 s %s', ([, outcome, wallMs, elapsedMs, stops]) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  using timeLimit = new TimeLimit(100_000);
  const stop = createCampaignStop({ failures: null, timeLimit, hasExperiments: true });
  vi.advanceTimersByTime(elapsedMs);
  stop.consider({ ...createCrashDigest('Error'), outcome, combination: 0, seed: 1, wallMs });
  expect([stop.signal.aborted, stop.why().reachedTimeLimit]).toEqual([stops, stops]);
});

it.for([
  [1, true],
  [2, false],
  [null, false],
] as const)('with a limit of %s failures, one gives up other seeds: %s', ([failures, expected]) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  using timeLimit = new TimeLimit(Infinity);
  const stop = createCampaignStop({ failures, timeLimit, hasExperiments: true });
  stop.consider({ ...createCrashDigest('Error'), combination: 0, seed: 1, wallMs: 0 });
  vi.advanceTimersByTime(29_000);
  expect(stop.overdue.aborted).toBe(false);
  vi.advanceTimersByTime(1000);
  expect(stop.overdue.aborted).toBe(expected);
});
