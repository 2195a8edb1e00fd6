import { describe, expect, it } from 'vitest';
import type { Bench, BenchRound } from '../../../core/run/bench.ts';
import { chooseTone, listOtherHeadlines } from '../../../reports/comparison/headlines.ts';
import { type SavedBench, compareBenches } from './compare-benches.ts';
import { parseGates } from './gate.ts';
import { type SampleOptions, sampleBench } from './testing/sample-bench.ts';

const none = { gates: [], metrics: [] } as const;

function saved(bench: Bench, label = bench.name): SavedBench {
  return { bench, label, path: `store/${label}` };
}

describe('a comparison of benchmarks', () => {
  it('detects a 25 % slowdown in every cell', () => {
    const old = saved(sampleBench({ seed: 1, rounds: 8 }), 'old');
    const slow = saved(sampleBench({ seed: 2, rounds: 8, speeds: { raft: 0.75 } }), 'new');
    const { rows, reason, exitCode } = compareBenches([old, slow], none);
    const throughput = rows.filter(({ figure }) => figure === 'throughput');
    expect(throughput.map(({ verdict }) => verdict)).toEqual(['worse', 'worse']);
    expect(throughput[0]!.change!.estimate).toBeCloseTo(-25, -1);
    expect(reason).toMatch(
      /^In throughput over 2 configurations, new \(0\.\d\d×\) is slower than old$/u,
    );
    expect(exitCode).toBe(0);
  });

  it('compares the systems of one benchmark by paired rounds', () => {
    const bench = sampleBench({
      seed: 3,
      subjects: ['raft', 'paxos'],
      rounds: 8,
      noise: 0.01,
      drift: 0.3,
      speeds: { paxos: 1.15 },
    });
    const { things, rows, basis } = compareBenches([saved(bench)], none);
    expect(things.map(({ label }) => label)).toEqual(['raft', 'paxos']);
    expect(basis).toContain('were interleaved');
    const throughput = rows.filter(({ figure }) => figure === 'throughput');
    expect(throughput.map(({ verdict, cell }) => [cell, verdict])).toEqual([
      ['n3 c16 r0.5 v16', 'better'],
      ['n3 c64 r0.5 v16', 'better'],
    ]);
  });

  it('keeps rounds paired and warns if one could not be measured', () => {
    const bench = sampleBench({
      seed: 3,
      subjects: ['raft', 'paxos'],
      clients: [16],
      rounds: 8,
      noise: 0.001,
      drift: 2,
      speeds: { paxos: 1.15 },
    });
    const isMissing = ({ cell, round }: BenchRound): boolean =>
      (cell.startsWith('paxos') && round === 2) || (cell.startsWith('raft') && round === 7);
    const gaps: Bench = {
      ...bench,
      rounds: bench.rounds.filter((each) => !isMissing(each)),
      failures: bench.rounds.filter(isMissing).map(({ cell, round, startedAt }) => ({
        cell,
        round,
        startedAt,
        why: 'n1 did not start',
      })),
    };
    const { rows, warnings } = compareBenches([saved(gaps)], none);
    const throughput = rows.find(({ figure }) => figure === 'throughput');
    expect(throughput).toMatchObject({ rounds: { baseline: 6, candidate: 6 }, verdict: 'better' });
    expect(throughput?.change?.estimate).toBeCloseTo(15, 0);
    expect(warnings).toContain(
      'paxos, 16 clients: 1 of 8 rounds could not be measured (n1 did not start)',
    );
  });

  it('compares single-system benchmarks of different systems, with a warning', () => {
    const [raft, paxos] = ['raft', 'paxos'].map((subject) =>
      saved(sampleBench({ seed: 4, subjects: [subject] })),
    );
    const { rows, warnings } = compareBenches([raft!, paxos!], none);
    expect(rows.length).toBeGreaterThan(0);
    expect(warnings).toContain('bench-paxos differs from the baseline in systems (raft → paxos)');
  });

  it('lists unmatched cells, and throws if no cell is shared', () => {
    const one = saved(sampleBench({ seed: 5, clients: [4, 16] }), 'one');
    const two = saved(sampleBench({ seed: 5, clients: [16, 64] }), 'two');
    const three = saved(sampleBench({ seed: 5, clients: [256] }), 'three');
    expect(compareBenches([one, two], none).warnings).toEqual([
      'only in one, so not compared: 4 clients',
      'only in two, so not compared: 64 clients',
    ]);
    expect(() => compareBenches([one, three], none)).toThrow('in common');
    expect(() => compareBenches([one], none)).toThrow('two results to compare');
  });

  it('warns about rounds that were generator-limited, invalid or never recovered', () => {
    const bench = sampleBench({ seed: 6, clients: [16], fault: 'kill' });
    const spoilt: Bench = {
      ...bench,
      rounds: bench.rounds.map((round, at) => ({
        ...round,
        generator: {
          ...round.generator,
          limitedBy: at === 0 ? 'its threads took 0.97 of a core' : null,
        },
        verdict: at === 1 ? { valid: 'invalid', reason: 'a stale read' } : round.verdict,
        faults: round.faults.map((each) => ({ ...each, recoveredAfterMs: at === 2 ? null : 300 })),
      })),
    };
    const gates = parseGates('throughput<-5%');
    const { warnings, exitCode } = compareBenches([saved(bench, 'old'), saved(spoilt, 'new')], {
      gates,
      metrics: [],
    });
    expect(warnings).toEqual([
      'new, 16 clients: 1 of 5 rounds limited by the load generator (its threads took 0.97 of a core)',
      'new, 16 clients: 1 of 5 rounds failed the check (a stale read)',
      'new, 16 clients: 1 of 5 rounds never recovered to 90 % of the pre-fault throughput',
    ]);
    expect(exitCode).toBe(1);
  });

  const pair = (options: Partial<SampleOptions>): [SavedBench] => [
    saved(sampleBench({ seed: 8, subjects: ['raft', 'paxos'], ...options })),
  ];

  it('calls systems equivalent only if the intervals lie within the margin', () => {
    const quiet = compareBenches(pair({ noise: 0.005 }), none);
    expect(quiet.reason).toBe(
      'In throughput over 2 configurations, paxos (1.00×) is within 5 % of raft on average',
    );
    expect(chooseTone(quiet)).toBe('valid');
    const noisy = compareBenches(pair({ noise: 0.08 }), none);
    expect(noisy.reason).toMatch(/^inconclusive: .*about \d+ rounds would settle it$/u);
    expect(chooseTone(noisy)).toBe('unknown');
    expect(compareBenches(pair({ noise: 0.08 }), { ...none, marginPercent: 50 }).reason).toContain(
      'within 50 %',
    );
  });

  it('exits with 2 on an inconclusive gate', () => {
    const criteria = { gates: parseGates('throughput<-5%'), metrics: [] };
    const noisy = compareBenches(pair({ noise: 0.15 }), criteria);
    expect(noisy.reason).toContain('1 gate inconclusive');
    expect([noisy.exitCode, chooseTone(noisy)]).toEqual([2, 'unknown']);
    expect(compareBenches(pair({ noise: 0.005 }), criteria).exitCode).toBe(0);
  });

  it('is inconclusive on unchecked rounds, with or without a gate', () => {
    const [saved] = pair({ noise: 0.005 });
    const verdict = { valid: 'unknown', reason: 'not checked' } as const;
    const bench = {
      ...saved.bench,
      rounds: saved.bench.rounds.map((round) => ({ ...round, verdict })),
    };
    const gated = { gates: parseGates('throughput<-5%'), metrics: [] };
    expect(compareBenches([{ ...saved, bench }], gated).exitCode).toBe(2);
    expect(compareBenches([{ ...saved, bench }], none).exitCode).toBe(2);
  });

  it('keeps cells that the load generator limited out of the headline', () => {
    const [{ bench }] = pair({ speeds: { paxos: 0.5 } });
    const limit = (clients: string): [SavedBench] => {
      const rounds = bench.rounds.map((round) =>
        round.cell.includes(clients)
          ? { ...round, generator: { ...round.generator, limitedBy: 'busy' } }
          : round,
      );
      return [saved({ ...bench, rounds })];
    };
    expect(compareBenches(limit(' c64'), none).reason).toMatch(
      /^In throughput over 1 of 2 configurations, paxos \(0\.\d\d×\) is slower than raft$/u,
    );
    expect(compareBenches(limit(' c'), none).reason).toMatch(/^inconclusive: dtest itself/u);
  });

  it.each([
    ['as much CPU time', 1, '', 0],
    ['20 % more CPU time, which is 17 % less throughput', 1.2, '', 0],
    ['30 % more CPU time, which is 23 % less throughput', 1.3, '', 3],
    ['as much CPU time, but did not keep up with the generator', 1, 'raft', 2],
    ['no measured CPU time', null, '', 2],
  ])('gates a server that has %s', (_, factor, limited, exitCode) => {
    const [{ bench }] = pair({});
    const rounds = bench.rounds.map((round) => ({
      ...round,
      generator: { ...round.generator, limitedBy: round.cell.startsWith(limited) ? 'busy' : null },
      serverCpuPerOperationUs: factor && (round.cell.startsWith('raft') ? 50 : 50 * factor),
    }));
    const gates = parseGates('throughput<-20%');
    const comparison = compareBenches([saved({ ...bench, rounds })], { gates, metrics: [] });
    expect(comparison.exitCode, comparison.reason).toBe(exitCode);
    expect(comparison.reason.includes('by server CPU time')).toBe(exitCode !== 2);
  });

  it('does not advise more threads if the delays limited the rounds', () => {
    const [{ bench }] = pair({});
    const network = { roundTrips: [], leaders: [], clientRegions: [], limitedBy: 'late packets' };
    const limited = saved({
      ...bench,
      rounds: bench.rounds.map((round) => ({ ...round, network })),
    });
    for (const gates of [[], parseGates('throughput<-50%')]) {
      const { reason } = compareBenches([limited], { gates, metrics: [] });
      expect(reason).toContain('missed their delays');
      expect(reason).not.toContain('--threads');
    }
  });

  /** Sets the throughput of paxos relative to raft, for each of two cells and three rounds. */
  const withRatios = (...cells: readonly number[][]): [SavedBench] => {
    const [{ bench }] = pair({ rounds: 3 });
    const rounds = bench.rounds.map((each) => {
      const ratio = cells[each.cell.includes(' c16') ? 0 : 1]![each.round - 1]!;
      const ok = 10_000 * (each.cell.startsWith('paxos') ? ratio : 1);
      return { ...each, counts: { ...each.counts, ok } };
    });
    return [saved({ ...bench, rounds })];
  };

  it('calls a system slower over all cells although no single cell shows it, which misses no gate', () => {
    const noisy = withRatios([0.5, 0.7, 0.9], [0.85, 0.7, 0.55]);
    const { rows, reason } = compareBenches(noisy, { ...none, metrics: ['throughput'] });
    expect(rows.map(({ outcome }) => outcome)).toEqual(['inconclusive', 'inconclusive']);
    expect(reason).toBe('In throughput over 2 configurations, paxos (0.68×) is slower than raft');
    const gated = compareBenches(noisy, { ...none, gates: parseGates('throughput<-5%') });
    expect(gated).toMatchObject({ exitCode: 2, gates: [{ isInconclusive: true }] });
  });

  it('gains no confidence from a cell that repeats another', () => {
    const ratios = [0.5, 0.7, 0.9];
    expect(compareBenches(withRatios(ratios, ratios), none).reason).toMatch(/^inconclusive/u);
  });

  it('reports cells whose differences cancel out', () => {
    const crossing = compareBenches(withRatios([0.5, 0.5, 0.5], [2, 2, 2]), none);
    expect(crossing.reason).toContain('on average');
    expect(listOtherHeadlines(crossing)).toEqual([
      "paxos: 0.50 to 2.0 times raft's throughput in 2 of 2 cells",
    ]);
  });

  it('has wider intervals if the number of rounds depended on the results', () => {
    const [{ bench }] = pair({});
    const high = (of: Bench) => compareBenches([saved(of)], none).rows[0]!.change!.high!;
    expect(high({ ...bench, isStaged: true })).toBeGreaterThan(high(bench));
  });

  it('meets no gate if one side lacks a cell or did not finish, but still misses one', () => {
    const gated = { gates: parseGates('throughput<-30%'), metrics: [] };
    const whole = saved(sampleBench({ seed: 1 }), 'whole');
    const half = saved(sampleBench({ seed: 2, clients: [16] }), 'half');
    const cut = saved({ ...sampleBench({ seed: 2 }), isUnfinished: true }, 'cut');
    const slow = saved(sampleBench({ seed: 2, clients: [16], speeds: { raft: 0.3 } }), 'slow');
    expect(compareBenches([whole, saved(sampleBench({ seed: 2 }))], gated).reason).toMatch(
      /^1 gate met/u,
    );
    for (const sides of [
      [whole, half],
      [half, whole],
      [whole, cut],
    ] as const) {
      expect(compareBenches(sides, gated)).toMatchObject({
        exitCode: 2,
        reason: '1 gate without data: throughput<-30%',
      });
    }
    expect(compareBenches([whole, slow], gated).exitCode).toBe(3);
  });

  it("warns if the requests crossed Docker's port forwarder", () => {
    const [{ bench }] = pair({});
    const warn = (reach: string) =>
      compareBenches([saved({ ...bench, facts: { clusters: { raft: { reach } } } })], none)
        .warnings;
    expect([warn('address'), warn('published')]).toEqual([
      [],
      [expect.stringContaining('forwarder')],
    ]);
  });

  it('compares fault costs if faults were injected', () => {
    const [one, two] = [1, 2].map((seed) => saved(sampleBench({ seed, fault: 'kill' })));
    const metrics = new Set(compareBenches([one!, two!], none).rows.map(({ figure }) => figure));
    expect([...metrics]).toContain('recovery');
    expect([...metrics]).toContain('withoutService');
  });
});
