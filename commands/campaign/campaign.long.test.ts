import { existsSync, globSync, mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { type CampaignOptions, type CampaignStep, campaign } from '../../index.ts';
import { readTest } from '../shared/readers/read-test.ts';
import { readResults, smallCampaign } from './testing/small-campaign.ts';

const store = mkdtempSync(join(tmpdir(), 'dtest-campaign-api-'));
afterAll(() => {
  rmSync(store, { recursive: true });
});

const small = { ...smallCampaign, store };

describe('campaign', () => {
  it('returns its summary, and reports progress only through callbacks', async () => {
    const steps: CampaignStep[] = [];
    const notes: string[] = [];
    const { valid, done, total, combinations } = await campaign({
      ...small,
      nemesis: ['kill', 'partition,pause'],
      seeds: [1, '3..4'],
      onProgress: (step) => steps.push(step),
      onNote: (line) => notes.push(line),
    });
    expect([valid, done, total]).toEqual(['valid', 6, 6]);
    expect(combinations.map(({ nemesis }) => nemesis)).toEqual(['kill', 'partition,pause']);
    expect(steps.map((step) => step.phase === 'simulating' && step.done)).toEqual([
      1, 2, 3, 4, 5, 6,
    ]);
    expect(notes).toEqual([expect.stringContaining('2 combinations of 3 seeds')]);
  });

  it('reports the running seed, and a failure before its run is counted or saved', async () => {
    const reports: string[] = [];
    await campaign({
      ...small,
      systems: 'raft',
      reads: 'local',
      seeds: '1',
      onTasks: (tasks) => reports.push(...tasks.map(({ action, seed }) => `${action} ${seed}`)),
      onNote: (line) => reports.push(line),
    });
    // The number of runs of the experiment depends on the seed.
    expect(reports.slice(1).filter((each, at) => each !== reports[at])).toEqual([
      'running 1',
      expect.stringMatching(/^seed 1 of \S+ on raft failed: key \d+/u),
      'saving 1',
      'examining 1',
      'saving 1',
    ]);
  });

  it('saves and reports one seed of a bug that many seeds show', async () => {
    const tasks = new Set<object>();
    const own = join(store, 'once');
    const { bugs, outcomes } = await campaign({
      ...small,
      systems: 'raft',
      reads: 'local',
      seeds: '1..4',
      store: own,
      onTasks(current) {
        for (const task of current) if (task.action === 'saving') tasks.add(task);
      },
    });
    // The first failure is saved. The shortest run of its experiment is saved and annotated, and replaces it.
    expect([outcomes.invalid, bugs.length, tasks.size]).toEqual([4, 1, 3]);
    const reports = globSync('*/2*/test.json', { cwd: own }).map((file) =>
      join(own, dirname(file), 'report.html'),
    );
    const { path, seed } = bugs[0]!.example!;
    expect(reports.filter(existsSync)).toEqual([join(path!, 'report.html')]);
    const tests = await Promise.all(reports.map((file) => readTest(dirname(file))));
    expect(tests.map(({ plan }) => [plan.seed, plan.cut !== undefined]).sort()).toEqual([
      [seed, true],
    ]);
  });

  it('finishes the runs in progress when aborted, and can be resumed', async () => {
    const ending = new AbortController();
    const call = { ...small, nemesis: 'kill', seeds: '1..6' };
    const early = await campaign({
      ...call,
      signal: ending.signal,
      onProgress: () => ending.abort(),
    });
    expect([early.done, early.endedEarly]).toEqual([1, 'ended early by the user']);
    expect(early.valid).toBe('unknown');
    const whole = await campaign({ resume: early.path, workers: 1, store });
    expect([whole.done, whole.endedEarly]).toEqual([6, null]);
    expect(readResults(whole)).toEqual(readResults(await campaign(call)));
  });

  it('names the first reason for an unknown run, and ends if that keeps recurring', async () => {
    const notes: string[] = [];
    const { valid, done, endedEarly } = await campaign({
      ...small,
      nemesis: 'kill',
      nemesisInterval: '1h',
      time: '1s',
      seeds: '1..1000',
      onNote: (line) => notes.push(line),
    });
    expect([valid, done]).toEqual(['unknown', 20]);
    expect(endedEarly).toBe('ended after 20 runs in a row had the same reason');
    expect(notes.slice(1)).toEqual([expect.stringMatching(/^seed 1 of .* is unknown: \S/u)]);
  });

  it('saves the example of a bug as the latest run, also if it came before a resume', async () => {
    const { path } = await campaign({
      ...small,
      systems: 'raft',
      reads: 'local',
      seeds: '1..3',
      save: 0,
    });
    const { bugs } = await campaign({ resume: path, workers: 1, save: 1, store });
    const { example } = bugs.find((bug) => bug.example?.bugNumber === 1)!;
    expect(realpathSync(join(store, 'latest'))).toBe(realpathSync(example!.path!));
  });

  it('gives the same results when another campaign runs concurrently', async () => {
    const calls = [
      { ...small, systems: 'raft', reads: 'local', seeds: '1..3', save: 1 },
      { ...small, systems: 'paxos', seeds: '1..3' },
    ];
    const together = await Promise.all(calls.map((call) => campaign(call)));
    expect(together.map(({ valid }) => valid)).toEqual(['invalid', 'valid']);
    for (const [at, call] of calls.entries()) {
      const alone = await campaign({ ...call, save: 0 });
      expect(readResults(together[at]!)).toEqual(readResults(alone));
    }
  });

  it.each([
    [{ seed: '1..3' }, 'did you mean "seeds"?'],
    [{ nodes: { three: 3 } }, 'expected --nodes to be a value'],
    [{ failFast: true, maxFailures: 3 }, 'expected --fail-fast or --max-failures, got both'],
    [{ resume: 'latest', seeds: '1' }, 'expected no --seeds with --resume'],
  ])('rejects %j', async (wrong, message) => {
    await expect(campaign(wrong as CampaignOptions)).rejects.toThrow(message);
  });
});
