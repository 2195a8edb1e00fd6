import { once } from 'node:events';
import { connect } from 'node:net';
import { afterAll, describe, expect, it } from 'vitest';
import type { Op, Outcome } from '../../../core/history/event.ts';
import type { Client } from '../../../core/system/system.ts';
import { createFunctionClient } from './function-client.ts';
import type { Target } from '../peer.ts';
import { DefiniteFailure } from '../../../core/history/definite-failure.ts';
import type { Operations } from '../operations.ts';
import { createClientOptions } from '../testing/loopback.ts';
import { oddServer } from '../testing/odd-server.ts';

const server = await oddServer();
afterAll(() => server[Symbol.asyncDispose]());

const write: Op = { op: 'write', key: 'k', value: 7 };
const read: Op = { op: 'read', key: 'k', value: null };
const acquire: Op = { op: 'acquire', key: 'k', value: { leaseMs: 1000 } };
const cas: Op = { op: 'cas', key: 'k', value: [1, 2] };

function clientOf(operations: Operations<unknown>, timeoutMs = 300_000): Client {
  return createFunctionClient(operations, { ...createClientOptions(server.port), timeoutMs });
}

async function outcomeOf(op: Op, work: () => unknown, timeoutMs?: number): Promise<Outcome> {
  await using client = clientOf({ [op.op]: work }, timeoutMs);
  return await client.invoke(op);
}

const never = (): Promise<never> => new Promise(() => undefined);
const fails = (error: unknown) => (): never => {
  throw error;
};

describe('a user-defined operation', () => {
  it.each<[string, Op, () => unknown, Partial<Outcome>]>([
    ['returns', write, () => 'whatever', { phase: 'ok', value: 7 }],
    ['returns a value', read, () => Promise.resolve(5), { phase: 'ok', value: 5 }],
    ['returns nothing', read, () => undefined, { phase: 'ok', value: null }],
    ['says false', write, () => false, { phase: 'fail', reason: 'refused' }],
    ['says false', { ...read, op: 'increment' }, () => false, { phase: 'fail', reason: 'refused' }],
    ['finds false', read, () => false, { phase: 'ok', value: false }],
    [
      'has the result false',
      { ...write, op: 'deposit' },
      () => false,
      { phase: 'ok', value: false },
    ],
    ['says false', cas, () => false, { phase: 'fail', reason: 'mismatch' }],
    [
      'throws DefiniteFailure',
      write,
      fails(new DefiniteFailure('full')),
      { phase: 'fail', error: 'full' },
    ],
    ['says false', acquire, () => false, { phase: 'fail', reason: 'mismatch' }],
    [
      'throws DefiniteFailure',
      acquire,
      fails(new DefiniteFailure('')),
      { phase: 'fail', reason: 'refused' },
    ],
    ['throws', write, fails(new Error('oh')), { phase: 'info', error: 'oh' }],
    ['throws', read, fails(new Error('oh')), { phase: 'fail', error: 'oh' }],
    [
      'has a mistake',
      write,
      () => JSON.parse('{') as unknown,
      {
        phase: 'info',
        error: expect.stringMatching(
          /^the client threw SyntaxError at function-client.test.ts\S*:\d+: /,
        ) as string,
      },
    ],
    [
      'declares the outcome of its mistake',
      write,
      fails(new DefiniteFailure('unsent', { cause: new TypeError('no') })),
      { phase: 'fail', error: 'unsent: no' },
    ],
    ['throws a non-error', write, fails({ code: 5 }), { phase: 'info', error: '{"code":5}' }],
    [
      'returns bigints',
      read,
      () => [3n, { id: 2n ** 53n + 1n }],
      { value: [3, { id: '9007199254740993' }] },
    ],
    ['returns a rounded token', acquire, () => 2 ** 60, { phase: 'info', reason: 'unclear' }],
    ['throws a password', write, fails(new Error('redis://a:b@db')), { error: 'redis://***@db' }],
  ])('that %s on a %j', async (_, op, work, outcome) => {
    expect(await outcomeOf(op, work)).toMatchObject(outcome);
  });

  it('gets a large token back as the bigint that it returned', async () => {
    const token = 2n ** 62n + 1n;
    await using client = clientOf({
      acquire: () => token,
      release: (held) => (held.token as unknown) === token,
    });
    expect(await client.invoke(acquire)).toEqual({ phase: 'ok', value: String(token) });
    const release = { op: 'release', key: 'k', value: String(token) };
    expect(await client.invoke(release)).toMatchObject({ phase: 'ok' });
  });

  it('times out at its deadline', async () => {
    expect(await outcomeOf(write, never, 50)).toMatchObject({ phase: 'info', reason: 'timeout' });
  });

  it('can report a definite failure at its deadline', async () => {
    const careful = async (_: unknown, { signal }: Target): Promise<never> => {
      await once(signal, 'abort');
      throw new DefiniteFailure('gave up');
    };
    await using client = clientOf({ write: careful }, 50);
    expect(await client.invoke(write)).toMatchObject({ phase: 'fail', error: 'gave up' });
  });

  it('is not called if the node is not listening, so the failure is definite', async () => {
    const gone = await oddServer();
    await gone[Symbol.asyncDispose]();
    const options = createClientOptions(gone.port);
    let calls = 0;
    await using client = createFunctionClient({ write: () => (calls += 1) }, options);
    expect(await client.invoke(write)).toMatchObject({ phase: 'fail', reason: 'unreachable' });
    expect(calls).toBe(0);
  });
});

describe('an uncaught error', () => {
  it('in a timer of an operation becomes its outcome', async () => {
    const work = (): Promise<never> => {
      setTimeout(fails(new Error('thrown by a timer')), 1);
      return never();
    };
    expect(await outcomeOf(write, work)).toMatchObject({
      phase: 'info',
      error: 'thrown by a timer',
    });
  });

  it('from a socket without an error listener ends the operation, and the next one reconnects', async () => {
    let opened = 0;
    const operations: Operations<{ readonly number: number }> = {
      open({ host, port }) {
        const socket = connect({ host, port });
        opened += 1;
        return Object.assign(socket, { number: opened });
      },
      write(_, { connection }) {
        const socket = connection as unknown as ReturnType<typeof connect>;
        if (connection.number === 1) socket.destroy(new Error('broken'));
        return connection.number === 1 ? never() : undefined;
      },
    };
    await using client = clientOf(operations as Operations<unknown>);
    expect(await client.invoke(write)).toMatchObject({ phase: 'info', error: 'broken' });
    expect(await client.invoke(write)).toMatchObject({ phase: 'ok' });
  });

  it('between two operations makes the next one reconnect', async () => {
    let opened = 0;
    const used = Promise.withResolvers<undefined>();
    const thrown = Promise.withResolvers<undefined>();
    const fall = (): never => {
      thrown.resolve(undefined);
      throw new Error('idle too long');
    };
    await using client = clientOf({
      open() {
        opened += 1;
        if (opened === 1) void used.promise.then(() => setTimeout(fall, 0));
        return opened;
      },
      read: (_, { connection }) => connection,
    });
    expect(await client.invoke(read)).toMatchObject({ value: 1 });
    used.resolve(undefined);
    await thrown.promise;
    expect(await client.invoke(read)).toMatchObject({ value: 2 });
  });
});

it('does not commit a transaction whose write returns false', async () => {
  let isCommitted = false;
  await using client = clientOf({
    read: () => 5,
    write: () => false,
    async transaction(steps) {
      await steps();
      isCommitted = true;
    },
  });
  const outcome = await client.invoke({ op: 'transfer', value: { from: 0, to: 1, amount: 2 } });
  expect(outcome).toMatchObject({ phase: 'fail', reason: 'refused' });
  expect(isCommitted).toBe(false);
});
