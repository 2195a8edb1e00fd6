import { expect, it } from 'vitest';
import { type AmbushMove, eventVariants } from '../../../../core/faults/ambush.ts';
import { rngOf } from '../../../../core/math/rng.ts';
import { chooseEventAmbush, parseEventAmbush } from '../../../../nemesis/event-ambush.ts';
import { createSimulation } from '../../virtual-time.ts';
import { Backlog } from '../network/backlog.ts';
import type { NodeEvent } from '../node-event.ts';
import { SlowParts } from '../slow-parts.ts';
import { EventAmbushes } from './at-events.ts';

function setUp(moves: AmbushMove[], seed = 1, nodes?: string[]) {
  const time = createSimulation();
  const rng = rngOf(seed);
  const ambushes = new EventAmbushes({
    time,
    rng,
    backlog: new Backlog(time),
    electionMs: 100,
    seed,
  });
  const crashes: string[] = [];
  const machines = ['n1', 'n2'].map((id) => ({
    id,
    slowParts: new SlowParts(time, rng),
    crash: ({ why }: { why: string }) => void crashes.push(`${id}: ${why}`),
    note: () => undefined,
    record: () => undefined,
    suspend: () => undefined,
    wake: () => undefined,
    getExit: () => undefined,
  }));
  const emit = (times: number, kind: NodeEvent['kind'], name = '', node = 0) => {
    for (let count = 0; count < times; count++) ambushes.observe(machines[node]!, { kind, name });
  };
  emit(10_000, 'file', 'wrote to log');
  ambushes.begin({ shape: 'kill', moves, ...(nodes && { nodes }) }, machines);
  const wait = (ms: number): void => {
    time.after(1e6 * ms, () => undefined);
    time.step();
  };
  return { ambushes, crashes, emit, machines, wait, slowParts: machines[0]!.slowParts };
}

it('prefers rare events, and reaches each step of a rare sequence', () => {
  const hit = new Set<string>();
  for (let seed = 1; seed <= 20; seed++) {
    const { crashes, emit } = setUp([{ shape: 'kill', event: 'file', isRare: true }], seed);
    for (const name of ['wrote to log', 'created snapshot', 'renamed snapshot'])
      emit(1, 'file', name);
    for (const crash of crashes) hit.add(crash);
  }
  expect([...hit].sort()).toEqual(['n1: it created snapshot', 'n1: it renamed snapshot']);
});

it('arms a move only after the one before it', () => {
  const { crashes, emit } = setUp([
    { shape: 'kill', event: 'reply', isRare: false },
    { shape: 'kill', event: 'start', isRare: false, hitsAll: true },
  ]);
  const recover = () => {
    emit(1, 'start');
    emit(40, 'file', 'resized log');
  };
  recover();
  expect(crashes).toEqual([]);
  emit(100, 'reply', 'ok');
  recover();
  expect(crashes).toEqual([
    'n1: it replied to a client with ok',
    'n1: it resized log',
    'n2: n1 resized log',
  ]);
});

it('holds threads at one kind of part, until the ambush ends', () => {
  const { ambushes, emit, slowParts } = setUp([
    { shape: 'isolate', event: 'send', isRare: false, slowPart: 'channel' },
  ]);
  const drawLongest = (part: 'lock' | 'channel') =>
    Math.max(...Array.from({ length: 50 }, () => slowParts.drawHoldMs(part)));
  emit(100, 'send');
  expect(drawLongest('lock')).toBe(0);
  expect(drawLongest('channel')).toBeGreaterThan(50);
  expect(ambushes.countHeldThreads()).toBeGreaterThan(0);
  expect(ambushes.end()).toBe(1);
  expect(drawLongest('channel')).toBe(0);
});

it.each(eventVariants)(
  'ambush:%s crashes a node only as its name says, and fits a single node',
  (variant) => {
    for (let seed = 0; seed < 200; seed++) {
      const hasPeers = seed % 2 === 0;
      const { moves } = parseEventAmbush(
        variant,
        chooseEventAmbush(variant, { rng: rngOf(seed), nodes: hasPeers ? ['n1', 'n2'] : ['n1'] })
          .data,
      );
      for (const { shape, event } of moves) {
        expect([variant, 'stall', 'isolate']).toContain(shape);
        expect(hasPeers || !['send', 'receive'].includes(event)).toBe(true);
      }
    }
  },
);

it('takes a common event only if the earlier ambushes met none, and this one has waited', () => {
  const moves = [{ shape: 'kill', event: 'file', isRare: true }] as const;
  const { ambushes, emit, machines, wait } = setUp([...moves]);
  const countKills = (waitedMs: number): number => {
    wait(waitedMs);
    emit(1, 'file', 'wrote to log');
    const count = ambushes.end();
    ambushes.begin({ shape: 'kill', moves }, machines);
    return count;
  };
  expect([200, 50, 200, 200].map(countKills)).toEqual([0, 0, 1, 0]);
});

it('a stall of a part that the program lacks holds no thread, and is not chosen again', () => {
  const move = { shape: 'stall', event: 'reply', isRare: false, slowPart: 'lock' } as const;
  const { ambushes, emit, machines, slowParts } = setUp([move]);
  const own = machines.slice(0, 1);
  expect(ambushes.describeActivity(own).slowParts).toEqual(['lock', 'channel']);
  emit(100, 'reply');
  slowParts.drawHoldMs('sync');
  expect([ambushes.end(), ambushes.countHeldThreads()]).toEqual([1, 0]);
  expect(ambushes.describeActivity(own).slowParts).toEqual(['channel', 'sync']);
});

it.each(eventVariants)('ambush:%s waits only for events that its role has had', (variant) => {
  const { ambushes, emit, machines } = setUp([{ shape: 'kill', event: 'sync', isRare: true }]);
  emit(1, 'reply', 'ok');
  emit(1, 'receive', '', 1);
  emit(1, 'send', '', 1);
  const activity = ambushes.describeActivity(machines.slice(1));
  for (let seed = 0; seed < 100; seed++) {
    const scope = { rng: rngOf(seed), nodes: ['n2'], otherNodes: ['n1'], activity };
    const { moves } = parseEventAmbush(variant, chooseEventAmbush(variant, scope).data);
    for (const { event, slowPart = 'lock' } of moves) {
      expect(['send', 'receive', 'start']).toContain(event);
      expect(['lock', 'channel', 'connection']).toContain(slowPart);
    }
  }
});

it('hits only its own nodes, although another node is busier', () => {
  const move = { shape: 'kill', event: 'reply', isRare: false, hitsAll: true } as const;
  const { crashes, emit } = setUp([move], 1, ['n2']);
  emit(100, 'receive');
  emit(100, 'reply', 'ok');
  expect(crashes).toEqual([]);
  emit(100, 'reply', 'ok', 1);
  expect(crashes).toEqual(['n2: it replied to a client with ok']);
});

it('keeps to a role of one node, and waits for its messages to other roles', () => {
  const ambushes = Array.from({ length: 20 }, (_, seed) => {
    const scope = { rng: rngOf(seed), nodes: ['n2'], otherNodes: ['n1'] };
    return parseEventAmbush('pause', chooseEventAmbush('pause', scope).data);
  });
  for (const { nodes } of ambushes) expect(nodes).toEqual(['n2']);
  expect(ambushes.map(({ moves }) => moves[0]!.event)).toContain('send');
});

it('refuses nodes that are not a list, instead of hitting any node', () => {
  const data = { event: 'sync', isRare: true, nodes: 'n2' };
  expect(() => parseEventAmbush('power', data)).toThrow('as a list, got "n2"');
});

it('reads a saved fault that has no moves, and refuses an unknown event', () => {
  const trigger = { event: 'sync', isRare: true };
  expect(parseEventAmbush('power', trigger).moves).toEqual([{ shape: 'power', ...trigger }]);
  expect(() => parseEventAmbush('power', { event: 'fork' })).toThrow('"fork"');
});
