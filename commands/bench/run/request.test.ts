import { describe, expect, it } from 'vitest';
import { validateOptions } from '../../../plan/options/accept.ts';
import type { Given } from '../../../core/options/option.ts';
import { planRounds } from './execute.ts';
import { benchOptions } from './options.ts';
import { type BenchRequest, parseBenchRequest } from './request.ts';

type Options = Given<typeof benchOptions>;

function asked(
  systems: readonly string[],
  options: Options = {},
  world: 'local' | 'sim' = 'local',
): BenchRequest {
  return parseBenchRequest(validateOptions(benchOptions, { seed: 1, ...options, systems }), world);
}

function ids(systems: readonly string[], options: Options = {}): readonly string[] {
  return planRounds(asked(systems, { rounds: 1, ...options })).map(({ cell }) => cell.id);
}

describe('a benchmark request', () => {
  it('defaults to raft in a closed loop with 1, 16 and 64 clients', () => {
    expect(ids([])).toEqual([
      'raft n3 c1 r0.5 v16',
      'raft n3 c16 r0.5 v16',
      'raft n3 c64 r0.5 v16',
    ]);
  });

  it('covers every combination of the options', () => {
    const flags = {
      concurrency: '1,4',
      readRatio: '0,0.9',
      valueSize: '16,1024',
      nodes: '3,5',
    };
    expect(ids(['raft', 'paxos'], flags)).toHaveLength(32);
  });

  it('uses an open loop with more clients if a rate is given', () => {
    expect(asked([], { rate: '500,1000', arrivals: 'constant' }).loads).toEqual([
      { kind: 'open', clients: 256, rate: 500, arrivals: 'constant' },
      { kind: 'open', clients: 256, rate: 1000, arrivals: 'constant' },
    ]);
  });

  it('runs only the rate search if an objective is given', () => {
    const { loads, objectives } = asked([], { slo: ['p99<20ms'], rate: '300' });
    expect(loads).toEqual([]);
    expect(objectives[0]).toMatchObject({ firstRate: 300, clients: 256, arrivals: 'poisson' });
  });

  it('defaults to the key distribution of the workload', () => {
    expect(asked([], { workload: 'ycsb-d' }).keys.distribution).toBe('latest');
    expect(asked([], { workload: 'ycsb-d', distribution: 'uniform' }).keys.distribution).toBe(
      'uniform',
    );
  });

  it('compares one system with different settings', () => {
    const { subjects } = asked(['raft', 'raft:reads=lease,maxBatch=64'], {
      set: ['heartbeatMs=20'],
    });
    expect(subjects.map(({ name }) => name)).toEqual(['raft', 'raft:reads=lease,maxBatch=64']);
    expect(subjects.map(({ settings }) => [settings.reads, settings.heartbeatMs])).toEqual([
      ['index', '20'],
      ['lease', '20'],
    ]);
  });

  it('gives unique names to a system that is listed twice', () => {
    const { subjects } = asked(['raft', 'raft:', 'raft:reads=lease', 'null', 'null']);
    expect(subjects.map(({ name }) => name)).toEqual([
      'raft',
      'raft#2',
      'raft:reads=lease',
      'null',
      'null#2',
    ]);
    expect(subjects[1]?.settings).toEqual(subjects[0]?.settings);
    expect(new Set(ids(['raft', 'raft:'])).size).toBe(6);
  });

  it('ignores duplicate values', () => {
    const flags = { concurrency: '4,4', nemesis: 'kill:leader,none,kill:leader,none' };
    expect(ids([], flags)).toHaveLength(2);
    expect(ids([], { concurrency: '4', workload: 'ycsb-a,ycsb-a' })).toHaveLength(1);
    expect(asked([], { slo: ['p99<20ms', 'p99<20ms'] }).objectives).toHaveLength(1);
  });

  it('applies a prefixed setting only to that system', () => {
    const { subjects } = asked(['raft', 'paxos'], { set: ['raft.maxBatch=64'] });
    expect(subjects.map(({ settings }) => settings.maxBatch)).toEqual(['64', '256']);
  });

  it('measures steady state and each fault separately', () => {
    const flags = { nemesis: 'none,kill:leader', concurrency: '4' };
    expect(ids([], flags)).toEqual(['raft n3 c4 r0.5 v16', 'raft n3 c4 r0.5 v16 kill:leader']);
  });
});

describe('an invalid request is rejected with a hint:', () => {
  const cases: [string, string[], Options, string][] = [
    ['an unknown system', ['rift'], {}, 'did you mean "raft"?'],
    [
      'no number',
      [],
      { concurrency: 'many' },
      'expected --concurrency to be numbers from 1 to 10000',
    ],
    [
      'a fractional concurrency',
      [],
      { concurrency: '1.5' },
      'expected --concurrency to be integers',
    ],
    ['a ratio above 1', [], { readRatio: '2' }, 'expected --read-ratio to be numbers from 0 to 1'],
    ['a small value', [], { valueSize: '4' }, 'expected --value-size to be numbers from 12'],
    ['a very short round', [], { time: '10ms' }, 'expected --time of at least 1s'],
    [
      'an unknown workload',
      [],
      { workload: 'ycsb-g' },
      'expected a workload of a benchmark (ycsb-a',
    ],
    [
      'workloads with different key distributions',
      [],
      { workload: 'ycsb-a,ycsb-d' },
      'ycsb-a (zipf), ycsb-d (latest); set --distribution',
    ],
    ['a malformed objective', [], { slo: ['fast'] }, '--slo: expected a threshold like'],
    [
      'an objective under faults',
      [],
      { slo: ['p99<20ms'], nemesis: 'kill' },
      'the search injects no faults',
    ],
    ['a throughput objective', [], { slo: ['throughput>900'] }, 'the search determines the rate'],
    ['an objective the wrong way round', [], { slo: ['p99>20ms'] }, 'because less is better'],
    ['a setting of another system', ['raft'], { set: ['paxos.maxBatch=1'] }, 'to name one of raft'],
    ['an unknown setting', ['raft'], { set: ['speed=high'] }, 'expected a setting of raft'],
    [
      'a partition of one node',
      [],
      { nemesis: 'partition', nodes: '1' },
      'the cluster has one node only',
    ],
    ['more nodes than a system has', ['raft', 'redis'], {}, 'at most 1 node of the system "redis"'],
    ['a fault that holds clients back', [], { nemesis: 'ambush' }, 'would measure dtest'],
    ['a fault on a no-op system', ['null'], { nemesis: 'kill' }, 'which cannot fail'],
  ];

  it.each(cases)('%s', (_, args, flags, message) => {
    expect(() => asked(args, flags)).toThrow(message);
  });

  it('the simulator, whose time is virtual', () => {
    expect(() => asked([], {}, 'sim')).toThrow('there is nothing to measure');
  });
});
