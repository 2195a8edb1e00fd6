import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Plan } from '../../core/run/run.ts';
import { type Digest, createCrashDigest } from './digest.ts';
import { type SimulationJob, createSimulatorPool } from './pool.ts';
import { smallPlan } from './testing/small-plan.ts';

async function digests(
  jobs: Iterable<SimulationJob>,
  workers = 2,
): Promise<ReadonlyMap<number, Digest>> {
  const found = new Map<number, Digest>();
  const onResult = ({ plan }: SimulationJob, digest: Digest): void => {
    found.set(plan.seed, digest);
  };
  await using pool = createSimulatorPool(workers);
  await pool.simulateAll(jobs, { onResult });
  return new Map([...found].sort(([one], [other]) => one - other));
}

const seeds = [1, 2, 3];

function jobsOf(...args: readonly string[]): readonly SimulationJob[] {
  return seeds.map((seed) => ({ plan: smallPlan(seed, ...args) }));
}

describe('the simulator pool', () => {
  it('gives the same result for a seed with any number of threads', async () => {
    const jobs = jobsOf();
    const one = await digests(jobs, 1);
    const two = await digests(jobs, 2);
    expect(one).toEqual(two);
    expect([...one.values()].map(({ outcome }) => outcome)).toEqual(['valid', 'valid', 'valid']);
  });

  it('reports the kind of a failure and the number of operations up to it', async () => {
    const found = await digests(jobsOf('--reads', 'local'));
    for (const { outcome, kind, toViolation, ok, fail, info } of found.values()) {
      expect([outcome, kind]).toEqual(['invalid', 'linearizable cas-register']);
      expect(toViolation).toBeGreaterThan(1);
      expect(toViolation).toBeLessThan(ok + fail + info);
    }
  });

  it('reports a run that throws as a harness error, and continues', async () => {
    const broken = { ...smallPlan(2), system: 'no-such-system' };
    const found = await digests([{ plan: broken }, { plan: smallPlan(3) }], 1);
    expect(found.get(2)).toMatchObject({ outcome: 'unknown', gap: 'harness-error' });
    expect(found.get(2)?.reason).toContain('no-such-system');
    expect(found.get(2)?.stack).toContain('at ');
    expect(found.get(3)?.outcome).toBe('valid');
  });

  it('starts no more runs after an abort, and finishes those in progress', async () => {
    const controller = new AbortController();
    const seen: number[] = [];
    const plan = smallPlan(1);
    function* endless(): Generator<SimulationJob> {
      for (let seed = 1; ; seed++) yield { plan: { ...plan, seed } };
    }
    const onResult = ({ plan }: SimulationJob): void => {
      seen.push(plan.seed);
      controller.abort();
    };
    await using pool = createSimulatorPool(2);
    await pool.simulateAll(endless(), { signal: controller.signal, onResult });
    expect(seen.sort()).toEqual([1, 2]);
  });

  it('gives up a long run after an interruption, and then neither saves nor confirms one', async () => {
    using store = mkdtempDisposableSync(join(tmpdir(), 'dtest-interrupted-'));
    const interruption = new AbortController();
    await using pool = createSimulatorPool(1, interruption.signal);
    const seen: SimulationJob[] = [];
    const days = { ...smallPlan(1), timeMs: 1e9, ops: 0 };
    const running = pool.simulateAll([{ plan: days }], { onResult: (job) => seen.push(job) });
    await setImmediate();
    interruption.abort();
    await running;
    expect(seen).toEqual([]);
    const target = { store: store.path, facts: {} };
    expect(await pool.save(smallPlan(1), target)).toMatchObject({
      path: null,
      problems: ['the campaign ended before this run was saved'],
    });
    expect(await pool.confirm!(smallPlan(1), createCrashDigest('Error'), target)).toBeUndefined();

    const annotation = { path: store.path, experiments: [], readsStacks: false };
    const annotate = async () => (await pool.experiments!.annotate(days, annotation)).join();
    expect(await annotate()).toContain('before its reports were written; dtest report');
    writeFileSync(join(store.path, 'report.html'), '');
    expect(await annotate()).toContain('before its reports were updated; dtest report');
  });

  it('gives up a run that is no longer wanted, and still saves another', async () => {
    using store = mkdtempDisposableSync(join(tmpdir(), 'dtest-unwanted-'));
    const unwanted = new AbortController();
    await using pool = createSimulatorPool(1);
    const seen: SimulationJob[] = [];
    const running = pool.simulateAll([{ plan: { ...smallPlan(1), timeMs: 1e9, ops: 0 } }], {
      unwanted: unwanted.signal,
      onResult: (job) => seen.push(job),
    });
    await setImmediate();
    unwanted.abort();
    await running;
    expect(seen).toEqual([]);
    const saved = await pool.save(smallPlan(1), { store: store.path, facts: {} });
    expect(saved).toMatchObject({
      path: expect.stringContaining(store.path) as string,
      problems: [],
    });
  });

  it('suspects a hang if it gives up a run that has taken far longer than the others', async () => {
    vi.useFakeTimers({ toFake: ['performance'] });
    onTestFinished(() => void vi.useRealTimers());
    const interruption = new AbortController();
    await using pool = createSimulatorPool(1, interruption.signal);
    const suspected: (string | undefined)[] = [];
    const runFor = async (plan: Plan, wallMs: number): Promise<void> => {
      const running = pool.simulateAll([{ plan }], {
        onResult: () => undefined,
        onUnconfirmed: (_, { reason }) => suspected.push(reason),
      });
      await setImmediate();
      vi.advanceTimersByTime(wallMs);
      return running;
    };
    await runFor(smallPlan(1), 1000);
    interruption.abort();
    await runFor({ ...smallPlan(2), timeMs: 1e9, ops: 0 }, 60_000);
    expect(suspected).toEqual([expect.stringContaining('had not ended after 60 s')]);
  });

  it('rejects with the error that the listener threw', async () => {
    const onResult = (): never => {
      throw new Error('the disk is full');
    };
    await using pool = createSimulatorPool(2);
    await expect(pool.simulateAll(jobsOf(), { onResult })).rejects.toThrow('the disk is full');
  });

  it('reports why a run could not be saved', async () => {
    await using pool = createSimulatorPool(1);
    const saved = await pool.save(smallPlan(1), { store: '/dev/null/store', facts: {} });
    expect(saved.path).toBe(null);
    expect(saved.problems.join()).toContain('/dev/null/store');
  });

  it('saves the partial files of an aborted run, with the reason', async () => {
    using store = mkdtempDisposableSync(join(tmpdir(), 'dtest-broken-'));
    await using pool = createSimulatorPool(1);
    const plan = smallPlan(1);
    const broken = { ...plan, settings: { ...plan.settings, heartbeatMs: '0' } };
    const { path, problems } = await pool.save(broken, { store: store.path, facts: {} });
    expect(problems).toEqual([]);
    expect(readFileSync(join(path ?? '', 'crash.txt'), 'utf8')).toContain('heartbeatMs');
    expect(readFileSync(join(path ?? '', 'test.json'), 'utf8')).toContain('"heartbeatMs": "0"');
  });
});
