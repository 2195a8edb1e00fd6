import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { findSeed } from '../core/testing/find-seed.ts';
import { createSuiteDirectory } from '../core/testing/temporary-directory.ts';
import { UsageError, assertPassed, campaign, check, replay, run, shrink } from '../index.ts';

const store = createSuiteDirectory();

const small = { world: 'sim', nodes: 3, rate: 40, time: '3s', nemesis: 'none', seed: 5 } as const;

describe('assertPassed', () => {
  it('accepts a valid run, but not one that missed a threshold, nor its replay', async () => {
    assertPassed(await run({ ...small, store }));
    const slow = await run({ ...small, store, threshold: ['p99<1us'] });
    expect(() => assertPassed(slow)).toThrow(/threshold p99<1us \(measured/u);
    const replayed = await replay({ run: slow.path, store });
    expect(() => assertPassed(replayed)).toThrow(/threshold p99<1us/u);
  });

  it('throws the story of an invalid run, and the violation of its check and its campaign', async () => {
    const options = { world: 'sim', time: '1s', rate: 500, reads: 'local', store } as const;
    const failed = await run({ ...options, seed: 7 });
    expect(() => assertPassed(failed)).toThrow(/^✗ INVALID .*stale read[^]*✗ +\d+\. [^]*report: /u);
    const checked = await check(failed.path);
    expect(() => assertPassed(checked)).toThrow(/stale read/u);
    const summary = await campaign({ ...options, systems: 'raft', seeds: '7', workers: 1 });
    expect(() => assertPassed(summary)).toThrow(/in seed 7: .*stale read/u);
  });

  it('rejects an unknown verdict, and a promise that was not awaited', () => {
    expect(() => assertPassed({ valid: 'unknown', reason: 'too little' })).toThrow('too little');
    expect(() => assertPassed(Promise.resolve() as never)).toThrow('is an `await` missing?');
  });
});

it('a campaign starts its threads in a script that Node.js got with --eval', async () => {
  const options = {
    ...small,
    seed: undefined,
    systems: 'raft',
    workloads: 'register',
    seeds: '1',
    workers: 1,
    store,
  };
  const script = `import { campaign } from ${JSON.stringify(new URL('../index.ts', import.meta.url))};
    console.log((await campaign(${JSON.stringify(options)})).done);`;
  const flags = ['--max-old-space-size=1000', '--input-type=module', '--eval', script];
  expect((await execa(process.execPath, flags)).stdout).toBe('1');
});

describe('run', () => {
  it('returns the verdict, its reason and the statistics, and saves the run', async () => {
    const { valid, reason, stats, path } = await run({ ...small, store });
    expect([valid, stats.counts.ok > 50]).toEqual(['valid', true]);
    expect(reason).toContain('linearizable');
    expect((await check({ files: path })).valid).toBe('valid');
  });

  it('gives the same results for two concurrent runs in one process', async () => {
    const historyOf = async (seed: number): Promise<string> => {
      const { run: whole } = await run({ ...small, seed, store });
      return JSON.stringify([...whole.history.events()]);
    };
    const alone = [await historyOf(1), await historyOf(2)];
    expect(await Promise.all([historyOf(1), historyOf(2)])).toEqual(alone);
  });

  it('stops when the signal is aborted, and checks the partial history', async () => {
    const controller = new AbortController();
    const phases = new Set<string>();
    const finished = await run({
      ...small,
      time: '60s',
      store,
      signal: controller.signal,
      onProgress: ({ phase, ok }) => {
        phases.add(phase);
        if (phase === 'running' && ok > 0) controller.abort();
      },
    });
    expect([finished.interrupted, [...phases].includes('checking')]).toEqual([true, true]);
    expect(finished.stats.durationMs).toBeLessThan(60_000);
  });

  it.each([
    [{ nodse: 3 }, 'did you mean "nodes"?'],
    [{ nodes: 'three' }, 'expected --nodes to be an integer'],
    [{ readRatio: 2 }, 'expected --read-ratio to be from 0 to 1'],
    [{ reads: 'sometimes' }, 'expected --reads to be one of index, lease, local'],
    [{ workload: 'registre' }, 'did you mean "register"?'],
  ])('rejects %j and names the valid values', async (options, words) => {
    const refused = run({ ...small, store, ...(options as object) });
    await expect(refused).rejects.toThrow(UsageError);
    await expect(refused).rejects.toThrow(words);
  });
});

describe('a failed run', () => {
  it('is replayed and shrunk', async () => {
    const failed = await findSeed(
      (seed) => run({ ...small, reads: 'local', rate: 200, seed, time: '1s', store }),
      ({ valid }) => valid === 'invalid',
    );
    const again = await replay({ run: failed.path, store });
    expect([again.failures, again.notes]).toEqual([1, ['the same history, byte for byte']]);
    const shrunk = await shrink({ run: failed.path, budget: '20', store });
    if (shrunk.kind !== 'run') throw new Error('expected a run, got a history');
    expect(shrunk.after.operations?.length).toBeLessThan(shrunk.before.operations?.length ?? 0);
    expect(shrunk.run.valid).toBe('invalid');
  });
});

describe('check', () => {
  const write = { process: 0, f: 'write', value: 1 };
  const read = { process: 1, f: 'read', value: 2 };

  it('checks events that the caller recorded', async () => {
    const events = [write, read].flatMap((op) => [
      { ...op, type: 'invoke' },
      { ...op, type: 'ok' },
    ]);
    const { valid, files } = await check({ events, model: 'register' });
    expect([valid, files.length]).toEqual(['invalid', 1]);
  });

  it('does not guess the model', async () => {
    await expect(check({})).rejects.toThrow('expected files or events');
  });
});
