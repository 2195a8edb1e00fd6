import { expect, it, onTestFinished, vi } from 'vitest';
import type { Runner } from './runner.ts';
import { Search, type SearchOptions } from './search.ts';

const caseMs = 1000;

/** Explores a scenario with three commits, in which each case passes and takes `caseMs`. */
async function exploreCommits(timeMs: number | undefined, interleavings = 0) {
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const sites = ['a', 'b', 'c'].flatMap((name) => {
    const statement = { protocol: 'postgres', access: { reads: [], writes: [name], locks: [] } };
    const step = { isCommitPoint: true };
    const site = { name, label: name, occurrence: 1, statement, step };
    return [
      { ...site, moment: 'before', kinds: [] },
      { ...site, moment: 'after', kinds: ['reset'] },
    ];
  });
  const run = { sites, concurrency: 1, isReached: true, switches: [], alternatives: [] };
  // The first case reveals interleavings that are not essential.
  const access = { reads: [], writes: [], locks: [] };
  const alternative = {
    isPreemption: false,
    request: 2,
    before: '',
    from: {},
    statement: { access },
  };
  const revealed = Array.from({ length: interleavings }, () => alternative);
  const runner = {
    warnings: [],
    warmUpSites: sites,
    estimateMs: () => caseMs,
    runBaseline: () => run,
    findLoginPage: () => undefined,
    takeObservedRace: () => undefined,
    attempt() {
      vi.advanceTimersByTime(caseMs);
      return { run: { ...run, alternatives: revealed.splice(0) } };
    },
  };
  const testbed = {
    roles: [],
    getRole: () => 'web',
    proxies: { listOpaqueConnections: () => [] },
    scenarioWatch: { takeLogs: () => ({ gaps: [], warnings: [] }), takeExits: () => [] },
  };
  const limits = { timeMs, faults: ['reset'], pins: [], preemptions: 1, maxFailures: 1 };
  const options = { ...limits, testbed, onProgress: () => undefined } as unknown as SearchOptions;
  return (await new Search(options, runner as unknown as Runner).run()).result;
}

it('without `time`, every essential case runs', async () => {
  expect(await exploreCommits(undefined)).toMatchObject({
    valid: 'valid',
    reason: '3 cases passed, covering all 3 commits',
  });
});

it('a scenario that `time` cuts short is valid, and says which essential cases are missing', async () => {
  const { valid, reason } = await exploreCommits(caseMs);
  expect(valid).toBe('valid');
  expect(reason).toContain('covering 1 of 3 commits; `time` left out 2 essential cases');
});

it('a scenario is unknown if `time` allows no case', async () => {
  expect((await exploreCommits(0)).valid).toBe('unknown');
});

it('without `time`, the interleavings are finished if that takes less than a minute', async () => {
  const { cases, leftOut } = await exploreCommits(undefined, 50);
  expect([cases.length, leftOut]).toEqual([53, {}]);
});

it('otherwise the result names a `time` that finishes them', async () => {
  const { cases, leftOutBecause } = await exploreCommits(undefined, 150);
  expect([cases.length, leftOutBecause]).toEqual([13, expect.stringContaining('--time 3m')]);
  expect((await exploreCommits(180_000, 150)).leftOut).toEqual({});
});
