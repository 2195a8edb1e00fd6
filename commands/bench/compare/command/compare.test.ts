import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import type { Run } from '../../../../core/run/run.ts';
import { type CompareOptions, compare } from '../../../../index.ts';
import { buildComparisonCharts } from './compare.ts';
import { saveBench, saveRun } from './testing/saved-samples.ts';

const store = mkdtempSync(join(tmpdir(), 'dtest-compare-'));
afterAll(() => {
  rmSync(store, { recursive: true, force: true });
});

describe('a comparison of benchmarks', () => {
  const old = saveBench(store, 'bench-old', { seed: 1, rounds: 8 });
  const slow = saveBench(store, 'bench-slow', { seed: 2, rounds: 8, speeds: { raft: 0.7 } });
  const same = saveBench(store, 'bench-same', { seed: 3, rounds: 8, noise: 0.02, drift: 0.01 });

  it('exits with code 3 for a missed gate, and 0 for a met gate or no gate', async () => {
    const failOn = ['throughput<-5%', 'p99>+500%'];
    const missed = await compare({ store, sources: [old, slow], failOn });
    expect(missed.exitCode).toBe(3);
    expect(missed.gates.map(({ outcome }) => outcome)).toEqual(['missed', 'met']);
    expect(
      (await compare({ store, sources: [old, same], failOn: ['throughput<-25%'] })).exitCode,
    ).toBe(0);
    expect((await compare({ store, sources: [old, slow] })).exitCode).toBe(0);
  });

  it('exits with code 2 if a gate has no data', async () => {
    const failOn = ['recovery>+10%'];
    const { exitCode, gates } = await compare({ store, sources: [old, same], failOn });
    expect(exitCode).toBe(2);
    expect(gates[0]?.reasons).toEqual(['no round measured recovery']);
  });

  it.each(['read.p99,fsyncs', ['read.p99', 'fsyncs']])(
    'includes the metrics %j',
    async (metrics) => {
      const { rows } = await compare({ store, sources: [old, same], metrics });
      expect([...new Set(rows.map(({ figure }) => figure))]).toEqual(['read.p99', 'fsyncs']);
    },
  );
});

describe('a comparison of runs', () => {
  const [one = '', two = ''] = [1, 2].map((seed) =>
    saveRun(store, `register-raft/${seed}`, { seed }),
  );
  const paxos = { seed: 3, system: 'paxos', nodes: 5, meanMs: 40 };
  const other = saveRun(store, 'register-paxos/1', paxos);

  it('detects a fourfold slowdown, lists plan differences and states the uncertainty', async () => {
    const { rows, warnings, basis } = await compare({ store, sources: [one, other] });
    const throughput = rows.find(({ figure }) => figure === 'throughput');
    expect(throughput).toMatchObject({ verdict: 'worse', rounds: { baseline: 12, candidate: 12 } });
    expect(warnings[0]).toContain('system (raft → paxos)');
    expect(warnings[0]).toContain('nodes (3 → 5)');
    expect(basis).toContain('this is less certain');
    expect(basis).toContain('25 %');
  });

  it('reports the same metrics as the results of each run', async () => {
    const { rows } = await compare({ store, sources: [one, other], metrics: 'all' });
    for (const [side, name] of [['baseline', one] as const, ['candidate', other] as const]) {
      const { stats } = JSON.parse(
        readFileSync(join(store, name, 'results.json'), 'utf8'),
      ) as Run['results'];
      const values = Object.fromEntries(rows.map((row) => [row.figure, row[side]]));
      expect(values.throughput).toBeCloseTo(stats.throughput);
      expect(values.p50).toBeCloseTo(stats.latencyMs.p50);
      expect(values.p99).toBeCloseTo(stats.latencyMs.p99);
      expect(values.max).toBeCloseTo(stats.latencyMs.max);
    }
  });

  it('compares each period, and is not misled by the time in which clients were held', async () => {
    const sources = [100, 5000].map((heldMs) =>
      saveRun(store, `held/${heldMs}`, { seed: 5, heldMs }),
    );
    const { rows } = await compare({ store, sources, metrics: 'throughput' });
    expect(rows.map(({ cell }) => cell)).toEqual(['without faults', 'under faults']);
    for (const { baseline, candidate } of rows) expect(candidate! / baseline!).toBeCloseTo(1, 1);
    const mixed = await compare({ store, sources: [one, sources[0]!], metrics: 'throughput' });
    expect(mixed.rows.map(({ cell }) => cell)).toEqual(['']);
  });

  it('can be plotted in shared charts', async () => {
    const { sources } = await compare({ store, sources: [one, other] });
    const charts = buildComparisonCharts(sources).sections.flatMap((section) => section.charts);
    expect(charts.map(({ name }) => name)).toEqual(['runs-rate', 'runs-p99', 'runs-percentiles']);
    expect(charts[0]?.series.map(({ label }) => label)).toEqual(['raft/1', 'paxos/1']);
  });

  it('shows no difference between two seeds of the same plan', async () => {
    const { rows, warnings } = await compare({ store, sources: [one, two] });
    expect(rows.map(({ verdict }) => verdict)).toEqual(rows.map(() => 'no difference shown'));
    expect(warnings).toEqual([]);
  });

  it('accounts for run-to-run variation of the error rate', async () => {
    const [few, more, many] = [25, 22, 5].map((timeoutEvery) =>
      saveRun(store, `errors/${timeoutEvery}`, { seed: 40, timeoutEvery }),
    );
    const verdict = async (candidate: string): Promise<unknown> =>
      (await compare({ store, sources: [few!, candidate], metrics: 'errors' })).rows[0]?.verdict;
    expect(await verdict(more!)).toBe('no difference shown');
    expect(await verdict(many!)).toBe('worse');
  });

  it('estimates run-to-run variation from other runs of the same plan', async () => {
    for (let seed = 10; seed < 15; seed++) saveRun(store, `register-raft/${seed}`, { seed });
    const { basis } = await compare({ store, sources: [one, two] });
    expect(basis).toContain("the differences between 6 runs of the baseline's plan");
  });

  it('treats three or more comma-separated runs as repetitions', async () => {
    const many = (from: number, meanMs: number): string =>
      Array.from({ length: 4 }, (_, at) =>
        saveRun(store, `again/${from + at}`, { seed: from + at, meanMs }),
      ).join(',');
    const { rows } = await compare({ store, sources: [many(20, 10), many(30, 12)] });
    const throughput = rows.find(({ figure }) => figure === 'throughput');
    expect(throughput).toMatchObject({ verdict: 'worse', rounds: { baseline: 4, candidate: 4 } });
    const mixed = compare({ store, sources: [many(20, 10), one] });
    await expect(mixed).rejects.toThrow('at least 3 of each');
  });
});

it.each([
  ['one run alone', { sources: 'register-raft/1' }, 'at least two runs'],
  [
    'a run and a benchmark',
    { sources: ['register-raft/1', 'bench-old'] },
    'expected either benchmarks or runs, got both',
  ],
  [
    'benchmarks as repetitions',
    { sources: ['bench-old,bench-same', 'bench-slow'] },
    'expected one benchmark in each argument',
  ],
  ['nothing', { sources: ['nowhere', 'register-raft/1'] }, 'got "nowhere"'],
  ['a path out of the store', { sources: ['../../etc', 'register-raft/1'] }, 'got "../../etc"'],
  ['an unknown metric', { sources: ['bench-old', 'bench-slow'], metrics: 'p98' }, 'got "p98"'],
  ['an unknown option', { sources: 'bench-old', failsOn: ['p99>+5%'] }, 'did you mean "failOn"?'],
  [
    'an aborted signal',
    { sources: ['bench-old', 'bench-slow'], signal: AbortSignal.abort(new Error('enough')) },
    'enough',
  ],
] as const)('compare rejects %s', async (_, call: CompareOptions, why) => {
  await expect(compare({ store, ...call })).rejects.toThrow(why);
});
