import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Reply, Step } from '../../../core/protocol/protocol.ts';
import { type KvCommand, applyCommand, emptyMachine, maxSizeBytes, readKey } from './machine.ts';
import { maxSessions } from './sessions.ts';
import { restoreSnapshot, takeSnapshot } from './snapshot.ts';

const ok = (value: string | number | null): Reply => ({ kind: 'ok', value });
const refused = (reason: (Reply & { kind: 'refused' })['reason']): Reply => ({
  kind: 'refused',
  reason,
});
const set = (value: string): KvCommand => ({ op: 'set', key: 'k', value });
const cas = (from: string | null, to: string): KvCommand => ({ op: 'cas', key: 'k', from, to });
const append = (value: string): KvCommand => ({ op: 'append', key: 'k', value });
const incr: KvCommand = { op: 'incr', key: 'k' };
const del: KvCommand = { op: 'del', key: 'k' };

describe('a command of the key-value machine', () => {
  const cases: [string, readonly KvCommand[], Reply, string | null][] = [
    ['set writes', [set('a')], ok(null), 'a'],
    ['cas from the value it holds writes', [set('a'), cas('a', 'b')], ok(null), 'b'],
    [
      'cas from another value changes nothing',
      [set('a'), cas('x', 'b')],
      refused('cas-mismatch'),
      'a',
    ],
    ['cas from null writes an absent key', [cas(null, 'b')], ok(null), 'b'],
    ['cas from null leaves a key alone', [set(''), cas(null, 'b')], refused('cas-mismatch'), ''],
    ['cas from the empty string needs a key', [cas('', 'b')], refused('cas-mismatch'), null],
    ['del says how many it removed', [set('a'), del], ok(1), null],
    ['del of an absent key removes none', [del], ok(0), null],
    ['append creates a key', [append('ab')], ok(2), 'ab'],
    ['append answers the new length', [append('ab'), append('c')], ok(3), 'abc'],
    ['incr counts from nothing', [incr], ok(1), '1'],
    ['incr takes negative numbers', [set('-1'), incr], ok(0), '0'],
    [
      'incr goes up to 2^53-1',
      [set('9007199254740990'), incr],
      ok(2 ** 53 - 1),
      '9007199254740991',
    ],
    [
      'incr stops there',
      [set('9007199254740991'), incr],
      refused('wrong-type'),
      '9007199254740991',
    ],
    [
      'incr starts at -(2^53-1)',
      [set('-9007199254740991'), incr],
      ok(-(2 ** 53) + 2),
      '-9007199254740990',
    ],
    [
      'incr refuses less',
      [set('-9007199254740992'), incr],
      refused('wrong-type'),
      '-9007199254740992',
    ],
    ['every byte passes through', [set('\0\r\n\xff')], ok(null), '\0\r\n\xff'],
  ];

  it.each(cases)('%s', (_, commands, reply, value) => {
    const machine = emptyMachine();
    const replies = commands.map((command, at) => applyCommand(machine, at + 1, command));
    expect(replies.at(-1)).toEqual(reply);
    expect(readKey(machine, 'k')).toEqual(ok(value));
  });

  it.each(['', ' 1', '1 ', '+1', '01', '-0', '1.0', '1e3', 'x', '0x1', '1'.repeat(30)])(
    "incr rejects %j, which is not an integer in Redis's format",
    (text) => {
      const machine = emptyMachine();
      applyCommand(machine, 1, set(text));
      expect(applyCommand(machine, 2, incr)).toEqual(refused('wrong-type'));
      expect(readKey(machine, 'k')).toEqual(ok(text));
    },
  );

  it('is rejected if the state would exceed the snapshot limit, until keys are deleted', () => {
    const machine = emptyMachine();
    const big = 'x'.repeat(maxSizeBytes - 100);
    expect(applyCommand(machine, 1, set(big))).toEqual(ok(null));
    expect(applyCommand(machine, 2, append('y'.repeat(100)))).toEqual(refused('overloaded'));
    expect(applyCommand(machine, 3, append(big))).toEqual(refused('overloaded'));
    expect(applyCommand(machine, 4, { op: 'set', key: 'j', value: 'z'.repeat(80) })).toEqual(
      refused('overloaded'),
    );
    applyCommand(machine, 5, del);
    expect(machine.sizeBytes).toBe(0);
    expect(applyCommand(machine, 6, set('a'))).toEqual(ok(null));
  });
});

describe('a transaction', () => {
  const txn = (...steps: readonly Step[]): KvCommand => ({ op: 'txn', steps });
  const add = (key: string, amount: number): Step => ({ op: 'add', key, amount });
  const get = (key: string): Step => ({ op: 'get', key });

  it('executes its steps in order and returns a result for each', () => {
    const machine = emptyMachine();
    const reply = applyCommand(
      machine,
      1,
      txn(get('k'), { op: 'append', key: 'k', value: 'a' }, get('k'), add('n', 5), get('n')),
    );
    expect(reply).toEqual({ kind: 'ok', value: [null, 1, 'a', 5, '5'] });
  });

  it.each<[string, Step, Reply]>([
    ['below zero', add('poor', -6), refused('below-zero')],
    ['to no number', add('text', 1), refused('wrong-type')],
    ['beyond what is exact', add('poor', Number.MAX_SAFE_INTEGER), refused('wrong-type')],
    ['from another value', { op: 'cas', key: 'text', from: 'y', to: 'z' }, refused('cas-mismatch')],
  ])('that would lead %s changes nothing at all', (_, last, expected) => {
    const machine = emptyMachine();
    applyCommand(machine, 1, txn(add('poor', 5), { op: 'set', key: 'text', value: 'x' }));
    const before = takeSnapshot(machine);
    const { sizeBytes } = machine;
    const steps = [
      { op: 'set', key: 'new', value: 'v' },
      { op: 'del', key: 'text' },
    ] as const;
    const putBack = { op: 'set', key: 'text', value: 'x' } as const;
    expect(applyCommand(machine, 2, txn(...steps, putBack, last))).toEqual(expected);
    expect(machine.sizeBytes).toBe(sizeBytes);
    expect(restoreSnapshot(takeSnapshot(machine)).values).toEqual(restoreSnapshot(before).values);
  });

  it('that is retried in a session is applied once and gets the same reply', () => {
    const machine = emptyMachine();
    applyCommand(machine, 1, { op: 'open-session' });
    const twice = { op: 'txn', steps: [add('k', 2), get('k')], session: 1, sequence: 1 } as const;
    const replies = [2, 3].map((index) => applyCommand(machine, index, twice));
    expect(replies).toEqual([
      { kind: 'ok', value: [2, '2'] },
      { kind: 'ok', value: [2, '2'] },
    ]);
    expect(restoreSnapshot(takeSnapshot(machine))).toEqual(machine);
  });

  it('does not cache a long reply, and returns unknown to a retry', () => {
    const machine = emptyMachine();
    applyCommand(machine, 1, { op: 'open-session' });
    const value = 'x'.repeat(2 ** 15);
    const steps = [{ op: 'append', key: 'k', value }, get('k')] as const;
    const twice = { op: 'txn', steps, session: 1, sequence: 1 } as const;
    expect(applyCommand(machine, 2, twice)).toEqual({ kind: 'ok', value: [2 ** 15, value] });
    expect(applyCommand(machine, 3, twice)).toMatchObject({ kind: 'unknown' });
    expect(readKey(machine, 'k')).toEqual(ok(value));
    expect(restoreSnapshot(takeSnapshot(machine))).toEqual(machine);
  });
});

describe('a session', () => {
  const opened = (): ReturnType<typeof emptyMachine> => {
    const machine = emptyMachine();
    expect(applyCommand(machine, 7, { op: 'open-session' })).toEqual(ok(7));
    return machine;
  };

  it('has its log index as its id, and applies a repeated write once', () => {
    const machine = opened();
    const write: KvCommand = { op: 'append', key: 'k', value: 'a', session: 7, sequence: 1 };
    expect(applyCommand(machine, 8, write)).toEqual(ok(1));
    expect(applyCommand(machine, 9, write)).toEqual(ok(1));
    expect(readKey(machine, 'k')).toEqual(ok('a'));
  });

  it('caches rejections: a failed cas still fails when retried', () => {
    const machine = opened();
    const write: KvCommand = { op: 'cas', key: 'k', from: 'a', to: 'b', session: 7, sequence: 1 };
    expect(applyCommand(machine, 8, write)).toEqual(refused('cas-mismatch'));
    applyCommand(machine, 9, set('a'));
    expect(applyCommand(machine, 10, write)).toEqual(refused('cas-mismatch'));
    expect(readKey(machine, 'k')).toEqual(ok('a'));
  });

  it('returns unknown for a stale sequence number and applies nothing', () => {
    const machine = opened();
    applyCommand(machine, 8, { op: 'incr', key: 'k', session: 7, sequence: 5 });
    const reply = applyCommand(machine, 9, { op: 'incr', key: 'k', session: 7, sequence: 4 });
    expect(reply).toMatchObject({
      kind: 'unknown',
      reason: expect.stringContaining('stale') as string,
    });
    expect(readKey(machine, 'k')).toEqual(ok('1'));
  });

  it.each([
    ['was never opened', { session: 8, sequence: 1 }],
    ['comes without a sequence', { session: 7 }],
    ['is missing though there is a sequence', { sequence: 1 }],
  ])('is rejected without effect when it %s', (_, place) => {
    const machine = opened();
    expect(applyCommand(machine, 9, { op: 'incr', key: 'k', ...place })).toEqual(
      refused('no-session'),
    );
    expect(readKey(machine, 'k')).toEqual(ok(null));
  });

  it('is evicted in least-recently-used order', () => {
    const machine = emptyMachine();
    for (let id = 1; id <= maxSessions; id++) applyCommand(machine, id, { op: 'open-session' });
    const incrBy = (session: number, sequence: number): Reply =>
      applyCommand(machine, maxSessions + 10, { op: 'incr', key: 'k', session, sequence });
    expect(incrBy(1, 1)).toEqual(ok(1));
    applyCommand(machine, maxSessions + 1, { op: 'open-session' });
    expect(incrBy(2, 1)).toEqual(refused('no-session'));
    expect(incrBy(1, 1)).toEqual(ok(1));
    expect(incrBy(3, 1)).toEqual(ok(2));
    expect(machine.sessions.byId.size).toBe(maxSessions);
  });
});

const small = fc.constantFrom('a', 'b', '1', '');
const place = fc.constantFrom({}, { session: 1, sequence: 1 }, { session: 2, sequence: 2 });
const key = fc.constantFrom('x', 'y');
const amount = fc.constantFrom(-2, -1, 3, Number.MAX_SAFE_INTEGER);
const anyStep: fc.Arbitrary<Step> = fc.oneof(
  fc.tuple(key).map(([k]): Step => ({ op: 'get', key: k })),
  fc.tuple(key).map(([k]): Step => ({ op: 'del', key: k })),
  fc.tuple(key, small).map(([k, value]): Step => ({ op: 'set', key: k, value })),
  fc.tuple(key, small).map(([k, value]): Step => ({ op: 'append', key: k, value })),
  fc.tuple(key, amount).map(([k, by]): Step => ({ op: 'add', key: k, amount: by })),
  fc.tuple(key, small, small).map(([k, from, to]): Step => ({ op: 'cas', key: k, from, to })),
);
const anySteps = fc.array(anyStep, { minLength: 1, maxLength: 6 });
const anyCommand: fc.Arbitrary<KvCommand> = fc.oneof(
  fc.tuple(anySteps, place).map(([steps, at]): KvCommand => ({ op: 'txn', steps, ...at })),
  fc.constant<KvCommand>({ op: 'open-session' }),
  fc
    .tuple(key, small, place)
    .map(([k, value, at]): KvCommand => ({ op: 'set', key: k, value, ...at })),
  fc
    .tuple(key, small, place)
    .map(([k, value, at]): KvCommand => ({ op: 'append', key: k, value, ...at })),
  fc.tuple(key, place).map(([k, at]): KvCommand => ({ op: 'del', key: k, ...at })),
  fc.tuple(key, place).map(([k, at]): KvCommand => ({ op: 'incr', key: k, ...at })),
  fc
    .tuple(key, fc.option(small), small, place)
    .map(([k, from, to, at]): KvCommand => ({ op: 'cas', key: k, from, to, ...at })),
);

describe('the key-value machine', () => {
  it('is deterministic and tracks its size correctly', async () => {
    await fc.assert(
      fc.property(fc.array(anyCommand, { maxLength: 60 }), (log) => {
        const one = emptyMachine();
        const other = emptyMachine();
        const replies = log.map((command, at) => applyCommand(one, at + 1, command));
        expect(log.map((command, at) => applyCommand(other, at + 1, command))).toEqual(replies);
        expect(takeSnapshot(one)).toBe(takeSnapshot(other));
        const bytes = [...one.values].reduce((sum, [k, v]) => sum + k.length + v.length + 24, 0);
        expect(one.sizeBytes).toBe(bytes);
      }),
    );
  });

  it('executes a transaction like its steps on a copy that is kept only if all succeed', async () => {
    let refusals = 0;
    await fc.assert(
      fc.property(fc.array(anySteps, { maxLength: 20 }), (log) => {
        const machine = emptyMachine();
        for (const [at, steps] of log.entries()) {
          const copy = restoreSnapshot(takeSnapshot(machine));
          const before = new Map(machine.values);
          const replies = steps.map((step) =>
            step.op === 'get' ? readKey(copy, step.key) : applyCommand(copy, at + 1, step),
          );
          const wrong = replies.find(({ kind }) => kind !== 'ok');
          const values = replies.map((reply) => (reply.kind === 'ok' ? reply.value : null));
          const reply = applyCommand(machine, at + 1, { op: 'txn', steps });
          expect(reply).toEqual(wrong ?? { kind: 'ok', value: values });
          expect(machine.values).toEqual(wrong === undefined ? copy.values : before);
          if (wrong !== undefined) refusals++;
        }
      }),
    );
    expect(refusals).toBeGreaterThan(10);
  });
});
