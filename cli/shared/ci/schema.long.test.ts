import { chmodSync, readdirSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { compareBenches } from '../../../commands/bench/compare/compare-benches.ts';
import { parseGates } from '../../../commands/bench/compare/gate.ts';
import { sampleBench } from '../../../commands/bench/compare/testing/sample-bench.ts';
import type { Bench } from '../../../core/run/bench.ts';
import { createWorkspace } from '../../testing/workspace.ts';
import { expectFits, validator } from './testing/schemas.ts';

const root = join(import.meta.dirname, '../../..');
const { directory, json, read, write } = createWorkspace({ hasReports: false });

describe('output matches the published schemas', () => {
  it.each(['--nemesis kill --seed 1', '--reads local --seed 7'])(
    'a run with %s, and its directory',
    async (flags) => {
      const run = await json(
        `run register -w sim --nodes 3 --time 5s --threshold p99<1us ${flags}`,
      );
      expectFits('run.json', run);
      expectFits('results.json', JSON.parse(read(run.path, 'results.json')));
    },
  );

  it('comparisons of runs', async () => {
    const [one = '', two = ''] = readdirSync(join(directory, 'store/register-raft')).sort();
    const paths = [one, two].map((each) => `store/register-raft/${each}`);
    const comparison = await json('compare', ...paths, '--fail-on', 'throughput<-5%');
    expectFits('compare.json', comparison);
  });

  const measured = '--world local --time 1s --rounds 1 --keys 20';

  it('a benchmark with a fault, and its directory', async () => {
    const { path } = await json(`bench raft --concurrency 4 --nemesis kill:leader ${measured}`);
    const saved = JSON.parse(read(path, 'bench.json')) as Bench;
    expectFits('bench.json', saved);
    expect(saved.rounds[0]?.faults).toHaveLength(1);
    expect(saved.rounds[0]?.costs).not.toBeNull();
  });

  it('a benchmark with a search, and with a system that does not start', async () => {
    chmodSync(join(directory, write('programs/redis-server', '#!/bin/sh\nexit 3\n')), 0o755);
    vi.stubEnv('PATH', [join(directory, 'programs'), process.env.PATH].join(delimiter));
    onTestFinished(() => void vi.unstubAllEnvs());
    const { path } = await json(`bench null redis --slo p50<0.001us --rate 4 ${measured}`);
    const saved = JSON.parse(read(path, 'bench.json')) as Bench;
    expectFits('bench.json', saved);
    expect(saved.objectives).toMatchObject([{ subject: 'null', rate: null, tried: { length: 4 } }]);
    expect(saved.failures).toHaveLength(2);
  });

  it('comparisons of benchmarks, and benchmarks', () => {
    const [one, two] = [1, 2].map((seed) =>
      sampleBench({ seed, fault: seed === 2 ? 'kill' : null }),
    );
    for (const bench of [one, two]) expectFits('bench.json', bench);
    const saved = (bench: typeof one, label: string) => ({ bench: bench!, path: label, label });
    const same = compareBenches([saved(one, 'a'), saved(one, 'b')], {
      gates: parseGates('p99>+10%,recovery>+10%'),
      metrics: [],
    });
    expectFits('compare.json', same);
  });

  it('checks of valid, invalid and unreadable files', async () => {
    write('nonsense.jsonl', 'no history\n');
    const examples = join(root, 'examples/models');
    const files = ['seats-good.jsonl', 'seats-booked-twice.jsonl'].map((each) =>
      join(examples, each),
    );
    const model = join(examples, 'seats.ts');
    const checked = await json('check', ...files, 'nonsense.jsonl', '--model', model);
    expectFits('check.json', checked);
    expect(checked).toMatchObject({ valid: 'invalid', unreadable: [{ file: 'nonsense.jsonl' }] });
  });
});

describe('a schema', () => {
  it('rejects other documents', () => {
    for (const name of readdirSync(join(root, 'docs/schema')).filter((each) =>
      each.endsWith('.json'),
    )) {
      expect(validator(name)({ schema: 3 })).toBe(false);
    }
  });
});
