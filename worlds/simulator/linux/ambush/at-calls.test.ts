import { expect, it } from 'vitest';
import type { AmbushMove } from '../../../../core/faults/ambush.ts';
import { rngOf } from '../../../../core/math/rng.ts';
import { toPathPattern } from '../../../../core/simulation/path-pattern.ts';
import type { Sweep } from '../../../../core/simulation/storage-calls.ts';
import { createSimulation } from '../../virtual-time.ts';
import type { DataCall } from '../disk/data-files.ts';
import { Backlog } from '../network/backlog.ts';
import type { Flow } from '../network/ip.ts';
import { SlowParts } from '../slow-parts.ts';
import { EventAmbushes } from './at-events.ts';

const electionMs = 100;
const snapshotSteps = ['creation of', 'append to', 'sync of', 'rename to', 'removal of'] as const;

/** Creates a cluster whose nodes have served for a while. The test makes their calls. */
function setUp(seed: number, nodes = 1, isInSeries = false, sweep?: Sweep) {
  const time = createSimulation();
  const rng = rngOf(seed);
  const backlog = new Backlog(time);
  const ambushes = new EventAmbushes({ time, rng, backlog, electionMs, seed, sweep });
  const crashes: string[] = [];
  const machines = Array.from({ length: nodes }, (_, at) => ({
    id: `n${at + 1}`,
    slowParts: new SlowParts(time, rng),
    crash: ({ why }: { why: string }) => void crashes.push(why),
    note: () => undefined,
    record: () => undefined,
    suspend: () => undefined,
    wake: () => undefined,
    getExit: () => undefined,
  }));
  const call = (verb: DataCall['verb'], path: string, error?: 'waiting' | 'overdue'): boolean =>
    ambushes.calls.observe(machines[0]!, {
      verb,
      path,
      pattern: toPathPattern(path),
      isArmed: error !== undefined,
      isOverdue: error === 'overdue',
      isInSeries,
      error: verb === 'sync of' ? 'EIO' : undefined,
    });
  const emit = (kind: 'start' | 'reply' | 'receive', node = 0) =>
    ambushes.observe(machines[node]!, { kind, name: '' });
  const wait = (ms: number): void => {
    const untilNs = time.nowNs() + 1e6 * ms;
    time.after(1e6 * ms, () => undefined);
    while (time.nowNs() < untilNs) time.step();
  };
  const begin = (more: Partial<AmbushMove> = {}, only?: string[]) =>
    ambushes.begin(
      {
        shape: 'power',
        moves: [{ shape: 'power', event: 'call', isRare: true, ...more }],
        ...(only && { nodes: only }),
      },
      machines,
    );
  emit('start');
  call('creation of', '/data/log');
  emit('reply');
  for (let count = 0; count < 500; count++) call('sync of', '/data/log');
  return { ambushes, backlog, crashes, call, emit, wait, begin };
}

type Cluster = ReturnType<typeof setUp>;

/** Takes a snapshot, unless the power fails. */
function takeSnapshot({ call, crashes }: Cluster, number: number): void {
  const before = crashes.length;
  for (const verb of snapshotSteps)
    if (crashes.length === before) call(verb, `/data/snap-${number}`);
}

const expectedCrashes = (number: number) =>
  snapshotSteps.map((verb) => `after the ${verb} /data/snap-${number}`);

it.each([
  ['n1', 1],
  ['n2', 0],
])('an ambush on %s causes %d power losses at the calls of n1', (node, count) => {
  const cluster = setUp(0, 2);
  cluster.begin({}, [node]);
  takeSnapshot(cluster, 7);
  expect(cluster.crashes).toHaveLength(count);
});

it('consecutive seeds cut the power at consecutive steps of a sequence that occurs once', () => {
  const crashes = snapshotSteps.flatMap((_, seed) => {
    const cluster = setUp(seed);
    cluster.begin();
    takeSnapshot(cluster, 7);
    return cluster.crashes;
  });
  expect(crashes).toEqual(expectedCrashes(7));
});

it('one run goes through every step of a sequence that is repeated', () => {
  for (let seed = 0; seed < 12; seed++) {
    const cluster = setUp(seed);
    for (let number = 0; number < 10; number++) {
      cluster.wait(electionMs);
      cluster.begin();
      takeSnapshot(cluster, number);
    }
    const rare = cluster.ambushes.calls.kinds.list().filter(({ kind }) => kind.includes('snap'));
    expect(rare.map(({ powerLosses }) => powerLosses)).toEqual([1, 1, 1, 1, 1]);
  }
});

/** The 40 steps of a compaction, each on a file of its own. */
const longSequence = ['g', 'h', 'i', 'j', 'k', 'l', 'm', 'n'].flatMap((file) =>
  snapshotSteps.map((verb) => [verb, `/data/${file}`] as const),
);

/** Begins that sequence 15 times, and returns the steps at which the power failed. */
function repeatLongSequence(seed: number, sweep?: Sweep): string[] {
  const { crashes, call, wait, begin } = setUp(seed, 1, false, sweep);
  for (let count = 0; count < 15; count++) {
    const before = crashes.length;
    wait(electionMs / 2);
    begin();
    for (const [verb, path] of longSequence) if (crashes.length === before) call(verb, path);
  }
  return crashes;
}

it.each([0, 1, 2])('the sweeps of round %d reach every step of a long sequence', (round) => {
  const shares = [0, 1, 2, 3, 4, 5, 6];
  const bySweeps = shares.flatMap((share) =>
    repeatLongSequence(share, { round, share, shares: shares.length }),
  );
  const byOtherRuns = shares.flatMap((seed) => repeatLongSequence(seed));
  expect(new Set(bySweeps).size).toBe(longSequence.length);
  expect(new Set(byOtherRuns).size).toBeLessThanOrEqual(longSequence.length / 2);
});

it('a sweep cuts the power of a program with one kind of call, whichever share it has', () => {
  for (let share = 0; share < 7; share++) {
    const { crashes, call, wait, begin } = setUp(0, 1, false, { round: 0, share, shares: 7 });
    begin();
    for (let count = 0; count < 20; count++) {
      wait(electionMs / 4);
      call('sync of', '/data/log');
    }
    expect(crashes).toEqual(['after the sync of /data/log']);
  }
});

it('once the common sync has had an error, the next one waits for a rare sync until it is overdue', () => {
  const { ambushes, call } = setUp(0);
  const syncLog = (error: 'waiting' | 'overdue'): boolean[] =>
    Array.from({ length: 20 }, () => call('sync of', '/data/log', error));
  expect(syncLog('waiting').filter(Boolean)).toHaveLength(1);
  expect(call('sync of', '/data/snap-1')).toBe(false);
  expect(call('sync of', '/data/snap-2', 'waiting')).toBe(true);
  expect(ambushes.calls.kinds.list()).toEqual([
    { kind: 'sync of /data/log', powerLosses: 0, errors: 1 },
    { kind: 'sync of /data/snap-*', powerLosses: 0, errors: 1 },
  ]);
  expect(syncLog('overdue')).toContain(true);
});

it('in a series of faults, the log rests longer after each error, but not after that of a rare sync', () => {
  const { call, wait } = setUp(0, 1, true);
  const failsLog = (afterMs: number): boolean => {
    wait(afterMs);
    return Array.from({ length: 20 }, () => call('sync of', '/data/log', 'overdue')).includes(true);
  };
  const pausesMs = [0, 1, 1, 3, 1, 7].map((elections) => elections * electionMs);
  expect(pausesMs.map(failsLog)).toEqual([true, false, true, false, true, false]);
  expect(call('sync of', '/data/snap-1', 'waiting')).toBe(true);
  expect(failsLog(0)).toBe(true);
});

it.each([
  [false, ['some time after the failed sync of /data/snap-1']],
  [true, []],
])('after an error, a process that has restarted (%s) loses power: %j', (restarts, expected) => {
  const { call, crashes, emit, wait, begin } = setUp(0);
  expect(call('sync of', '/data/snap-1', 'waiting')).toBe(true);
  begin();
  if (restarts) emit('start');
  wait(2 * electionMs);
  expect(crashes).toEqual(expected);
});

it('a call of a restart is a kind of its own, and one of the first start is none', () => {
  const { ambushes, call, emit } = setUp(0);
  emit('start');
  call('truncation of', '/data/log');
  emit('reply');
  call('truncation of', '/data/log');
  expect(ambushes.calls.kinds.list().map(({ kind }) => kind)).toEqual([
    'sync of /data/log',
    'truncation of /data/log during a start',
    'truncation of /data/log',
  ]);
});

it('a write that is longer than a usual buffer is a kind of its own', () => {
  const { kinds } = setUp(0).ambushes.calls;
  const append = { verb: 'append to', path: '/data/log', pattern: '/data/log' } as DataCall;
  expect(
    [100, 8192, 8193].map((length) => kinds.record('n1', { ...append, length })?.name),
  ).toEqual(['append to /data/log', 'append to /data/log', 'long append to /data/log']);
});

it('the first start of a node without clients lasts until the cluster is ready', () => {
  const { ambushes, emit, wait } = setUp(0, 2);
  const { kinds } = ambushes.calls;
  const sync = { verb: 'sync of', path: '/data/base', pattern: '/data/base' } as DataCall;
  emit('start', 1);
  wait(60_000);
  expect(kinds.record('n2', sync)).toBeUndefined();
  kinds.markReady();
  expect(kinds.record('n2', sync)?.name).toBe('sync of /data/base');
});

it('the calls of a start get power losses in rounds, but the node is not kept down', () => {
  const { crashes, call, emit, wait, begin } = setUp(0);
  const restart = (): void => {
    const before = crashes.length;
    wait(electionMs);
    emit('start');
    for (const verb of snapshotSteps) if (crashes.length === before) call(verb, '/data/log');
  };
  begin();
  for (let count = 0; count < 10; count++) restart();
  expect(crashes).toHaveLength(2);
  for (let count = 0; count < 40; count++) {
    begin();
    restart();
  }
  for (const verb of snapshotSteps)
    expect(crashes.filter((why) => why.includes(verb)).length).toBeGreaterThan(1);
});

it('after a fault, the only majority is the damaged node and one that is behind', () => {
  const { ambushes, backlog, call, emit, begin } = setUp(0, 3);
  const delivered: string[] = [];
  const send = (from: string, to: string): void => {
    const flow = { from: { node: from, hasLinkTo: () => true }, to: { node: to } };
    backlog.receive(flow as unknown as Flow, () => delivered.push(`${from} to ${to}`));
  };
  for (const node of [1, 1, 0]) emit('receive', node);
  begin({ cutsMinority: true });
  send('n2', 'n1');
  send('n2', 'n3');
  call('rename to', '/data/vote');
  send('n2', 'n1');
  send('n1', 'n3');
  // n3 has not got what the leader n2 sent while it was cut off.
  expect(delivered).toEqual(['n2 to n1', 'n1 to n3']);
  expect(ambushes.steps.map(({ step }) => step)).toEqual([
    'n3 cut off',
    'n1 lost power',
    'n2 cut off',
  ]);
  ambushes.end();
  expect(delivered).toHaveLength(4);
});

it('the next ambush cuts off a healthy node for one that had an error', () => {
  const { ambushes, call, emit, begin } = setUp(0, 3);
  for (const node of [0, 0, 2]) emit('receive', node);
  expect(call('sync of', '/data/vote', 'waiting')).toBe(true);
  begin();
  expect(ambushes.steps.map(({ step }) => step)).toEqual(['n3 cut off']);
});
