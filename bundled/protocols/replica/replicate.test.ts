import { describe, expect, it } from 'vitest';
import type { Reply } from '../../../core/protocol/protocol.ts';
import { takeSnapshot } from '../kv/index.ts';
import type { ReplicaRequest } from './command.ts';
import { retryMs } from './state.ts';
import {
  type LoneOptions,
  type LoneReplica,
  fakeReplica,
  createLoneReplica,
} from './testing/lone-replica.ts';

const set: ReplicaRequest = { op: 'set', key: 'k', value: 'v' };
const inSession: ReplicaRequest = { op: 'incr', key: 'k', session: 1, sequence: 1 };
const get: ReplicaRequest = { op: 'get', key: 'k' };
const foreign = { by: 'n2/x/1', number: 1, request: { op: 'set', key: 'k', value: 'theirs' } };
const ok = (value: string | number | null): Reply => ({ kind: 'ok', value });
const refused = (leader?: string): Reply => ({
  kind: 'refused',
  reason: 'not-leader',
  ...(leader === undefined ? {} : { leader }),
});

function led(by: string | undefined, options: LoneOptions = {}): LoneReplica {
  const lone = createLoneReplica(options);
  lone.leads(by, 1);
  return lone;
}

describe('a leader', () => {
  it('replies to a write once that command is applied at its index', () => {
    const lone = led('n1');
    lone.request(7, set);
    expect(lone.replies.size).toBe(0);
    lone.apply(lone.proposed());
    expect(lone.replies.get(7)).toEqual(ok(null));
    expect(lone.effects.at(-1)).toMatchObject({ kind: 'reply', early: true });
    expect(lone.state.pending.size).toBe(0);
  });

  it('re-proposes a command that another one definitely displaced', () => {
    const lone = led('n1');
    lone.request(7, set);
    lone.apply(foreign);
    expect(lone.replies.size).toBe(0);
    expect(lone.state.agreement.proposals).toHaveLength(2);
    lone.apply(lone.proposed());
    expect(lone.replies.get(7)).toEqual(ok(null));
  });

  it('rejects it instead if forwarding is off, or if it came from another node and a no-op displaced it', () => {
    const off = led('n1', { settings: { forward: 'off' } });
    off.request(7, set);
    off.leads('n2', 2);
    off.apply(foreign);
    expect(off.replies.get(7)).toEqual(refused('n2'));

    const on = led('n1');
    on.hear('n3', { kind: 'forward', boot: 'b', number: 1, oldest: 1, term: 1, request: set });
    on.apply(null);
    expect(on.answers).toMatchObject([{ to: 'n3', number: 1, reply: refused('n1') }]);
  });

  it('does not mistake an identical command from another proposer for its proposal', () => {
    const lone = led('n1', { settings: { forward: 'off' } });
    lone.request(7, set);
    lone.apply({ by: 'n1/another-life/1', number: 2, request: set });
    expect(lone.replies.get(7)).toEqual(refused('n1'));
  });

  it('distinguishes two proposals at one index from different terms', () => {
    const lone = led('n1');
    lone.request(1, set);
    const first = lone.proposed();
    lone.leads('n2', 2);
    lone.state.agreement.lastIndex = 0;
    lone.leads('n1', 3);
    lone.request(2, { op: 'append', key: 'k', value: 'x' });
    expect(lone.state.agreement.proposals.map(({ index }) => index)).toEqual([1, 1]);
    lone.apply(first);
    expect(lone.replies.get(1)).toEqual(ok(null));
    expect(lone.replies.has(2)).toBe(false);
    lone.state.agreement.lastIndex = 1;
    lone.tick(retryMs);
    lone.apply(lone.proposed());
    expect(lone.replies.get(2)).toEqual(ok(2));
  });

  it('includes its term in the names of proposals', () => {
    const lone = led('n1');
    lone.request(1, set);
    const first = lone.proposed() as { readonly by: string };
    lone.leads('n2', 2);
    lone.leads('n1', 3);
    lone.request(2, set);
    const second = lone.proposed() as { readonly by: string };
    const names = [first, second].map(({ by }) => by.split('/'));
    expect(names.map(([node, , term]) => [node, term])).toEqual([
      ['n1', '1'],
      ['n1', '3'],
    ]);
    expect(names[0]?.[1]).toBe(names[1]?.[1]);
  });

  it('keeps the order of persists when a step leads to another step', () => {
    const lone = led('n1');
    lone.request(7, set);
    lone.state.agreement.next = [
      { kind: 'apply', entries: [{ index: 1, term: 1, command: foreign }] },
      { kind: 'persist', records: ['of the step under way'] },
    ];
    const before = lone.effects.length;
    lone.tick();
    const kinds = lone.state.agreement.inputs.slice(-2).map(({ kind }) => kind);
    expect(kinds).toEqual(['tick', 'propose']);
    expect(lone.effects[before]).toMatchObject({ kind: 'persist' });
  });

  it('wakes up at the deadline and reports an uncommitted write as unknown', () => {
    const lone = led('n1');
    lone.request(7, set);
    expect(lone.wakeAt()).toBe(2000);
    lone.tick(1999);
    expect(lone.replies.size).toBe(0);
    lone.tick(1);
    expect(lone.replies.get(7)).toMatchObject({ kind: 'unknown' });
    expect(lone.wakeAt()).toBe(Infinity);
    lone.apply(lone.proposed());
    expect(lone.replies.size).toBe(1);
  });

  it('reports a write skipped by a snapshot as unknown, unless a session makes a retry safe', () => {
    const lone = led('n1');
    lone.request(1, set);
    lone.request(2, inSession);
    const machine = takeSnapshot(lone.state.machine);
    const snapshot = { index: 5, meta: null, machine };
    lone.state.agreement.lastIndex = 5;
    lone.happens({ kind: 'restore', snapshot });
    expect(lone.replies.get(1)).toMatchObject({ kind: 'unknown' });
    expect(lone.replies.has(2)).toBe(false);
    expect(lone.state.agreement.proposals).toHaveLength(3);
    lone.apply(lone.proposed());
    expect(lone.replies.get(2)).toMatchObject({ kind: 'unknown' });
  });

  it('rejects requests when the consensus protocol is overloaded', () => {
    const lone = led('n1');
    lone.state.agreement.overloaded = true;
    lone.request(7, set);
    expect(lone.replies.get(7)).toEqual({ kind: 'refused', reason: 'overloaded' });
  });

  it('rejects requests when too many are pending, and accepts more once they complete', () => {
    const lone = led('n1');
    const { maxPending } = lone.state.settings;
    for (let id = 0; id <= maxPending; id++) lone.request(id, get);
    expect(lone.replies.get(maxPending)).toEqual({ kind: 'refused', reason: 'overloaded' });
    expect(lone.replies.size).toBe(1);
    lone.cancel(0);
    lone.request(maxPending + 1, get);
    expect(lone.replies.size).toBe(1);
    expect(lone.state.pending.size).toBe(maxPending);
  });

  it('drops the reply if the client is gone, but still applies the command', () => {
    const lone = led('n1');
    lone.request(7, set);
    lone.cancel(7);
    lone.cancel(8);
    expect([lone.state.pending.size, lone.state.clients.size, lone.state.proposed.size]).toEqual([
      0, 0, 0,
    ]);
    lone.apply(lone.proposed());
    expect(lone.replies.size).toBe(0);
    expect(lone.state.machine.values.get('k')).toBe('v');
  });
});

describe('a read', () => {
  it('waits until its read index is applied', () => {
    const lone = led('n1');
    lone.state.agreement.readIndex = 2;
    lone.request(7, get);
    lone.apply(foreign);
    expect(lone.replies.size).toBe(0);
    lone.apply(null);
    expect(lone.replies.get(7)).toEqual(ok('theirs'));
    lone.request(8, get);
    expect(lone.replies.get(8)).toEqual(ok('theirs'));
  });

  it('that is confirmed is served after a snapshot skips its index', () => {
    const lone = led('n1');
    lone.state.agreement.readIndex = 2;
    lone.request(7, get);
    const machine = takeSnapshot(lone.state.machine);
    lone.happens({ kind: 'restore', snapshot: { index: 3, meta: null, machine } });
    expect(lone.replies.get(7)).toEqual(ok(null));
  });

  it('is served on any node without forwarding if the consensus protocol allows it', () => {
    const lone = led('n2');
    lone.state.agreement.readIndex = 0;
    lone.request(7, get);
    expect(lone.replies.get(7)).toEqual(ok(null));
    expect(lone.forwards).toEqual([]);
  });

  it('is retried on the new leader', () => {
    const lone = led('n2');
    lone.request(7, get);
    lone.leads('n3', 2);
    expect(lone.forwards.map(({ to }) => to)).toEqual(['n2', 'n3']);
    lone.leads('n1', 3);
    expect(lone.state.agreement.inputs.at(-1)).toMatchObject({ kind: 'read' });
    lone.state.agreement.role = 'follower';
    const id = lone.state.numbers - 2;
    expect(lone.state.pending.has(id)).toBe(true);
    lone.happens({ kind: 'readable', id, index: 0 });
    expect(lone.replies.get(7)).toEqual(ok(null));
  });
});

describe('a follower', () => {
  const answer = (lone: LoneReplica, reply: Reply, from = 'n2'): void => {
    const { boot, number } = lone.forwards.at(-1)!;
    lone.hear(from, { kind: 'forwarded', boot, number, reply });
  };

  it('forwards a request to the leader and relays the reply', () => {
    const lone = led('n2');
    lone.request(7, set);
    expect(lone.forwards).toMatchObject([{ to: 'n2', term: 1, request: set }]);
    expect(lone.effects.at(-1)).toMatchObject({ kind: 'send', early: true });
    answer(lone, ok(5));
    expect(lone.replies.get(7)).toEqual(ok(5));
    answer(lone, ok(6));
    expect(lone.replies.size).toBe(1);
  });

  it('ignores replies from another node or for another incarnation', () => {
    const lone = led('n2');
    lone.request(7, set);
    answer(lone, ok(5), 'n3');
    const { number } = lone.forwards.at(-1)!;
    lone.hear('n2', { kind: 'forwarded', boot: 'other', number, reply: ok(5) });
    expect(lone.replies.size).toBe(0);
  });

  it('rejects immediately and names the leader if forwarding is off', () => {
    const lone = led('n2', { settings: { forward: 'off' } });
    lone.request(7, set);
    lone.request(8, get);
    expect([...lone.replies.values()]).toEqual([refused('n2'), refused('n2')]);
  });

  it('retries a request that the leader declined, after a delay', () => {
    const lone = led('n2');
    lone.request(7, set);
    answer(lone, refused());
    expect(lone.forwards).toHaveLength(1);
    expect(lone.wakeAt()).toBe(retryMs);
    lone.tick(retryMs);
    expect(lone.forwards).toHaveLength(2);
    expect(lone.forwards[1]!.number).toBeGreaterThan(lone.forwards[0]!.number);
    answer(lone, refused());
    lone.tick(2000);
    expect(lone.replies.get(7)).toEqual(refused('n2'));
  });

  it('reports a write as unknown if the leader changes or no reply arrives', () => {
    const lone = led('n2');
    lone.request(7, set);
    lone.leads(undefined, 2);
    expect(lone.replies.size).toBe(0);
    lone.leads('n3', 2);
    expect(lone.replies.get(7)).toMatchObject({ kind: 'unknown' });
    lone.request(8, set);
    lone.tick(2000);
    expect(lone.replies.get(8)).toMatchObject({ kind: 'unknown' });
    expect(lone.state.forwarded.size).toBe(0);
  });

  it('retries a write in a session on the new leader', () => {
    const lone = led('n2');
    lone.request(7, inSession);
    lone.leads('n3', 2);
    expect(lone.forwards.map(({ to, request }) => [to, request])).toEqual([
      ['n2', inSession],
      ['n3', inSession],
    ]);
    answer(lone, ok(1), 'n3');
    expect(lone.replies.get(7)).toEqual(ok(1));
  });

  it.each(['overloaded', 'no-session', 'not-leader'] as const)(
    'does not report such a write as rejected if only the retry was: %s',
    (reason) => {
      const lone = led('n2');
      lone.request(7, inSession);
      lone.leads('n3', 2);
      answer(lone, { kind: 'refused', reason }, 'n3');
      lone.tick(2000);
      expect(lone.replies.get(7)).toMatchObject({ kind: 'unknown' });
    },
  );

  it('retries a write in a session whose outcome the leader does not know, and never rejects it', () => {
    const lone = led('n2');
    lone.request(7, inSession);
    answer(lone, { kind: 'unknown', reason: 'n2 has started again since' });
    lone.tick(retryMs);
    expect(lone.forwards).toHaveLength(2);
    answer(lone, { kind: 'refused', reason: 'overloaded' });
    expect(lone.replies.get(7)).toMatchObject({ kind: 'unknown' });
  });

  it("relays the state machine's decision, even for a retry", () => {
    const lone = led('n2');
    lone.request(7, inSession);
    lone.leads('n3', 2);
    answer(lone, { kind: 'refused', reason: 'wrong-type' }, 'n3');
    expect(lone.replies.get(7)).toEqual({ kind: 'refused', reason: 'wrong-type' });
  });

  it('that was leader forwards its proposals that have a session, and waits for the others', () => {
    const lone = led('n1');
    lone.request(1, inSession);
    lone.request(2, set);
    const plain = lone.proposed();
    lone.leads('n2', 2);
    expect(lone.forwards.map(({ request }) => request)).toEqual([inSession]);
    lone.apply(foreign, plain);
    expect(lone.replies.get(2)).toEqual(ok(null));
  });

  it('declines a request forwarded by another node, once', () => {
    const lone = led('n2');
    const message = {
      kind: 'forward',
      boot: 'b',
      number: 1,
      oldest: 1,
      term: 1,
      request: set,
    } as const;
    lone.hear('n3', message);
    lone.hear('n3', message);
    expect(lone.answers).toMatchObject([{ to: 'n3', boot: 'b', number: 1, reply: refused('n2') }]);
  });
});

describe('without a leader, a request', () => {
  it('waits for one', () => {
    const lone = led(undefined);
    lone.request(7, set);
    lone.request(8, get);
    lone.leads('n3', 2);
    expect(lone.forwards.map(({ to }) => to)).toEqual(['n3', 'n3']);
    // Both arose in one turn and are sent together.
    expect(lone.effects.filter(({ kind }) => kind === 'send')).toHaveLength(1);
  });

  it('is sent in bundles that fit every transport', () => {
    const lone = led(undefined);
    const large: ReplicaRequest = { op: 'set', key: 'k', value: 'v'.repeat(300_000) };
    for (let id = 0; id < 300; id++) lone.request(id, set);
    for (let id = 300; id < 310; id++) lone.request(id, large);
    lone.leads('n3', 2);
    expect(lone.forwards).toHaveLength(310);
    const sizes = lone.effects.flatMap((effect) =>
      effect.kind === 'send' && effect.message.kind === 'bundle'
        ? [effect.message.messages.length]
        : [],
    );
    expect(sizes).toEqual([256, 47, 3, 3]);
  });

  it('is rejected at its deadline, since it never entered a log', () => {
    const lone = led(undefined, { settings: { requestTimeoutMs: '300' } });
    lone.request(7, set);
    expect(lone.wakeAt()).toBe(300);
    lone.tick(300);
    expect(lone.replies.get(7)).toEqual(refused());
  });
});

describe('a replica', () => {
  it('takes a snapshot when the log is long enough, and recovers from it', () => {
    const lone = led('n1', { settings: { snapshotEntries: '3' } });
    lone.apply(foreign, null, null);
    const input = lone.state.agreement.inputs.at(-1);
    expect(input).toMatchObject({ kind: 'compact', index: 3 });
    if (input?.kind !== 'compact') return;
    lone.apply(null);
    expect(lone.state.counters.snapshotsTaken).toBe(1);
    const snapshot = { index: 3, meta: null, machine: input.machine };
    const restarted = createLoneReplica({ durable: { snapshot, records: [] } });
    expect(restarted.state.appliedIndex).toBe(3);
    restarted.state.agreement.readIndex = 3;
    restarted.request(1, get);
    expect(restarted.replies.get(1)).toEqual(ok('theirs'));
  });

  it("also takes one after much data, in proportion to the state's size", () => {
    const lone = led('n1');
    const big = (number: number): unknown => ({
      by: 'x',
      number,
      request: { op: 'set', key: 'k', value: 'x'.repeat(12_000_000) },
    });
    lone.apply(big(1), big(2));
    expect(lone.state.counters.snapshotsTaken).toBe(0);
    lone.apply(big(3));
    expect(lone.state.counters.snapshotsTaken).toBe(1);
  });

  it.each([
    ['a damaged snapshot', { index: 3, meta: null, machine: 'x' }],
    ['something else', { index: 'x' }],
    ['nothing at all', null],
  ])('refuses to start from %s', (_, snapshot) => {
    expect(() => createLoneReplica({ durable: { snapshot, records: [] } })).toThrow(/^expected/);
  });

  it.each([
    { forward: 'yes' },
    { requestTimeoutMs: '0' },
    { requestTimeoutMs: '1.5' },
    { snapshotEntries: 'x' },
  ])('refuses to start with the settings %j', (settings) => {
    expect(() => createLoneReplica({ settings })).toThrow(/^expected the setting/);
  });

  it('treats an invalid log entry as a no-op', () => {
    const lone = led('n1');
    const wrong = [null, 5, 'x', {}, { by: 'n2', number: 1 }, { ...foreign, number: -1 }];
    const requests = [{ op: 'get', key: 'k' }, { op: 'set', key: 5, value: 'x' }, { op: 'set' }];
    lone.apply(...wrong, ...requests.map((request) => ({ by: 'n2', number: 1, request })));
    expect(lone.state.machine.values.size).toBe(0);
    expect(lone.state.appliedIndex).toBe(9);
  });

  it('stops rather than apply entries out of order', () => {
    const lone = led('n1');
    const entries = [{ index: 2, term: 1, command: null }];
    expect(() => lone.happens({ kind: 'apply', entries })).toThrow('at index 1');
  });

  it('reports its counters and those of the consensus protocol', () => {
    const lone = led('n2');
    lone.request(1, set);
    const { role, leader } = fakeReplica.status(lone.state);
    const counters = fakeReplica.counters(lone.state);
    expect({ role, leader }).toEqual({ role: 'follower', leader: 'n2' });
    expect(counters).toMatchObject({ fakes: 1, forwardsSent: 1, requestsWaiting: 1, sessions: 0 });
  });
});
