import { describe, expect, it } from 'vitest';
import { storeBehaviorInvariants } from '../../bundled/protocols/behavior/index.ts';
import { type StoreName, stores } from '../../bundled/protocols/index.ts';
import type { Effect, Input } from '../../core/protocol/protocol.ts';
import { watchBehavior } from './behavior-watch.ts';

type Event = Effect<unknown> | Input<unknown>;

const isEffect = (event: Event): event is Effect<unknown> =>
  ['persist', 'compact', 'send', 'reply'].includes(event.kind);

/** Lets n1 receive and emit these events, and returns the violation. */
function observe(store: StoreName, events: readonly Event[]): string | undefined {
  const watch = watchBehavior(storeBehaviorInvariants[store]);
  let effects: Effect<unknown>[] = [];
  const node = watch.observe({ ...stores[store].protocol, init: () => null, step: () => effects });
  const nodes = ['n1', 'n2', 'n3'];
  node.init({ self: 'n1', nodes, durable: { records: [] }, seed: 1, nowMs: 0, settings: {} });
  for (const event of events) {
    effects = isEffect(event) ? [event] : [];
    node.step(null, isEffect(event) ? { kind: 'tick' } : event, 0);
  }
  return watch.takeViolation()?.summary;
}

const persist = (...records: unknown[]): Event => ({ kind: 'persist', records });
const synced: Event = { kind: 'persisted', number: 9 };
const send = (message: unknown, to = 'n2'): Event => ({ kind: 'send', to, message });
const receive = (message: unknown, from = 'n2'): Event => ({ kind: 'message', from, message });
const agree = (message: unknown): unknown => ({ kind: 'agree', message });

const ballot = { round: 1, node: 'n2' };
const id = { life: 'a', id: 1 };
const cell = { count: 1, writer: 'a', value: 'v' };
const vote = { kind: 'hard', term: 1, vote: 'n2' };
const granted = agree({ kind: 'vote-reply', term: 1, granted: true });
const entry = { kind: 'entries', index: 1, entries: [{ term: 1, view: 1, command: null }] };

describe.each<{ store: StoreName; request?: unknown; record: unknown; ack: unknown }>([
  { store: 'raft', record: vote, ack: granted },
  { store: 'shards', record: [1, vote], ack: { shard: 1, message: granted } },
  {
    store: 'paxos',
    record: { kind: 'accept', ballot, from: 1, commands: [null] },
    ack: agree({ kind: 'accepted', ballot, from: 1 }),
  },
  { store: 'chain', record: entry, ack: agree({ kind: 'held', view: 1, index: 1 }) },
  {
    store: 'quorum',
    request: { said: [{ kind: 'store', ...id, key: 'k', cell }] },
    record: ['k', 1, 'a', 'v'],
    ack: { said: [{ kind: 'stored', ...id }] },
  },
  {
    store: 'balancer',
    request: { kind: 'add', ...id, key: 'k', value: 'v' },
    record: ['a', 1, 'k', 'v'],
    ack: { kind: 'added', ...id },
  },
  {
    store: 'ring',
    record: { kind: 'slot', slot: 7, epoch: 1, keys: '', heir: null },
    ack: { said: [{ kind: 'taken', slot: 7, epoch: 1 }] },
  },
  {
    store: 'chord',
    request: { kind: 'keep', id: 1, key: 'k', cell },
    record: ['k', 1, 'a', 'v'],
    ack: { kind: 'kept', id: 1 },
  },
])('an acknowledgement of $store', ({ store, request, record, ack }) => {
  const before = request === undefined ? [] : [receive(request)];

  it('may follow its write', () => {
    expect(observe(store, [...before, persist(record), send(ack), synced])).toBeUndefined();
  });

  it('must not overtake its write', () => {
    const early = { ...send(ack), early: true };
    expect(observe(store, [...before, persist(record), early, synced])).toContain('disk');
  });

  it('must have a write', () => {
    expect(observe(store, [...before, send(ack)])).toContain('disk');
  });
});

const overlay = (message: unknown): unknown => ({ kind: 'overlay', message });
const logPart = (part: unknown): Event =>
  persist([0, { ...entry, entries: [{ term: 1, command: { request: { part } } }] }]);
const checkRounds = [1, 2, 3, 4, 5].flatMap((round) => [
  send({ kind: 'check', life: 'a', id: round }),
  receive({ kind: 'well', life: 'a', id: round }),
]);

it.each<[StoreName, string, readonly Event[]]>([
  [
    'raft',
    'voted for both n2 and n3',
    [persist(vote), send(granted), persist({ ...vote, vote: 'n3' }), send(granted, 'n3'), synced],
  ],
  [
    'raft',
    'whose log ends at 0/0',
    [
      receive(agree({ kind: 'vote', term: 1, lastIndex: 0, lastTerm: 0 })),
      persist(entry, vote),
      send(granted),
      synced,
    ],
  ],
  [
    'raft',
    'only n1 acknowledged it',
    [persist(entry), synced, send(agree({ kind: 'commit', term: 1, index: 1 }))],
  ],
  [
    'paxos',
    'after it had promised 1/n2',
    [
      persist({ kind: 'promise', ballot }),
      send(agree({ kind: 'promise', ballot })),
      synced,
      send(agree({ kind: 'heard', ballot: { round: 1, node: 'n1' } })),
    ],
  ],
  [
    'primary-backup',
    'acknowledged entry 1, but its disk ends at entry 0',
    [
      persist({ kind: 'view', view: { number: 2, members: ['n2', 'n1'] } }),
      synced,
      send(agree({ kind: 'held', view: 2, index: 1 })),
    ],
  ],
  [
    'quorum',
    '1 of the required 2 nodes',
    [
      { kind: 'request', id: 1, request: { op: 'set', key: 'k', value: 'v' } },
      persist(['k', 1, 'a', 'v']),
      synced,
      { kind: 'reply', id: 1, reply: { kind: 'ok', value: null } },
    ],
  ],
  ['balancer', 'failed the last 4 checks', [...checkRounds, send({ kind: 'add', ...id }, 'n3')]],
  ['kademlia', 'no other node had acknowledged', [persist(['k', 1, 'a', 'v'], ['k']), synced]],
  ['kademlia', 'out of order', [send(overlay({ kind: 'near', nodes: ['n2', 'n2'] }))]],
  ['chord', 'successors n2, n1', [send(overlay({ kind: 'view', successors: ['n2', 'n1'] }))]],
  [
    'shards',
    'before shard 1 had logged its prepare',
    [
      logPart({ kind: 'prepare', id: 't', others: [1] }),
      logPart({ kind: 'commit', id: 't' }),
      synced,
    ],
  ],
  [
    'shards',
    'whose commit is in no log',
    [logPart({ kind: 'end', told: [['t', 'commit']] }), synced],
  ],
])('%s reports a violation: %s', (store, expected, events) => {
  expect(observe(store, events)).toContain(expected);
});
