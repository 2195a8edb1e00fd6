import type { Socket } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { realClock as clock } from '../../worlds/shared/real-clock.ts';
import type { Op, Outcome } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';
import type { Client } from '../../core/system/system.ts';
import { createRespClient } from './client.ts';
import type { RespConnection } from '../../core/wire/resp-connection.ts';
import { openResp } from './connection.ts';
import { type ScriptedServer, type Step, scriptedServer } from '../testing/scripted-server.ts';

function disposeAtEnd<Part extends AsyncDisposable>(part: Part): Part {
  onTestFinished(() => part[Symbol.asyncDispose]());
  return part;
}

async function scripted(steps: readonly Step[], port = 0): Promise<ScriptedServer> {
  return disposeAtEnd(await scriptedServer(steps, port));
}

async function clientOf(
  { port }: ScriptedServer,
  timeoutMs = 60_000,
  sessions = false,
  time = clock,
): Promise<Client> {
  const open = (withinMs: number) => openResp({ host: '127.0.0.1', port }, withinMs);
  return disposeAtEnd(await createRespClient({ open, clock: time, timeoutMs, sessions }));
}

const read: Op = { op: 'read', key: 1, value: null };
const write: Op = { op: 'write', key: 1, value: 5 };
const cas = (from: Json, to: Json): Op => ({ op: 'cas', key: 1, value: [from, to] });
const reset = (socket: Socket): void => void socket.resetAndDestroy();

/** Runs the operation against this reply, and returns its outcome and the request. */
async function once(op: Op, reply: Step): Promise<{ outcome: Outcome; sent: string }> {
  const script = await scripted([reply]);
  const outcome = await (await clientOf(script)).invoke(op);
  return { outcome, sent: script.requests.join('') };
}

const wire = (...args: string[]): string =>
  `*${args.length}\r\n${args.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;

/** A transaction with these steps, and the server's replies before that to EXEC. */
const whole = (...steps: string[]): string =>
  [['MULTI'], ...steps.map((step) => step.split(' ')), ['EXEC']]
    .map((args) => wire(...args))
    .join('');
const queued = (steps: number): string => `+OK\r\n${'+QUEUED\r\n'.repeat(steps)}`;

describe('an operation', () => {
  const ok = (value: Json): Outcome => ({ phase: 'ok', value });
  const cases: [string, Op, [sent: string, reply: string], Outcome][] = [
    ['reads', read, [wire('GET', '1'), '$1\r\n5\r\n'], ok(5)],
    ['reads an absent key as null', read, [wire('GET', '1'), '$-1\r\n'], ok(null)],
    [
      'reads appended values as a list',
      read,
      [wire('GET', '1'), '$8\r\n5\n"a"\n6\n\r\n'],
      ok([5, 'a', 6]),
    ],
    [
      'exposes a corrupt value',
      read,
      [wire('GET', '1'), '$2\r\n\xff{\r\n'],
      ok({ unreadable: '\xff{' }),
    ],
    ['writes JSON', write, [wire('SET', '1', '5'), '+OK\r\n'], ok(5)],
    [
      'writes UTF-8',
      { op: 'write', key: 'ключ', value: '☃' },
      [wire('SET', '\xd0\xba\xd0\xbb\xd1\x8e\xd1\x87', '"\xe2\x98\x83"'), '+OK\r\n'],
      ok('☃'),
    ],
    ['compares and sets', cas(1, 2), [wire('CAS', '1', '1', '2'), '+OK\r\n'], ok([1, 2])],
    ['sets a missing key', cas(null, 2), [wire('SETNX', '1', '2'), ':1\r\n'], ok([null, 2])],
    [
      'fails to set an existing key',
      cas(null, 2),
      [wire('SETNX', '1', '2'), ':0\r\n'],
      { phase: 'fail', reason: 'mismatch', error: 'CASFAIL the key exists' },
    ],
    [
      'appends a line',
      { op: 'append', key: 1, value: [1] },
      [wire('APPEND', '1', '[1]\n'), ':4\r\n'],
      ok([1]),
    ],
    ['counts', { op: 'add-and-get', key: 1, value: 1 }, [wire('INCR', '1'), ':7\r\n'], ok(7)],
    ['deletes', { op: 'delete', key: 1, value: null }, [wire('DEL', '1'), ':0\r\n'], ok(null)],
    [
      'runs a transaction',
      {
        op: 'txn',
        value: [
          ['append', 1, 7],
          ['r', 1, null],
          ['w', 'x', 8],
          ['r', 'y', null],
        ],
      },
      [
        whole('APPEND 1 7\n', 'GET 1', 'SET x 8', 'GET y'),
        `${queued(4)}*4\r\n:2\r\n$2\r\n7\n\r\n+OK\r\n$-1\r\n`,
      ],
      ok([
        ['append', 1, 7],
        ['r', 1, [7]],
        ['w', 'x', 8],
        ['r', 'y', null],
      ]),
    ],
    [
      'opens accounts',
      { op: 'open-accounts', value: { 0: 10, 1: 10 } },
      [whole('SET 0 10', 'SET 1 10'), `${queued(2)}*2\r\n+OK\r\n+OK\r\n`],
      ok({ 0: 10, 1: 10 }),
    ],
    [
      'transfers money',
      { op: 'transfer', value: { from: 0, to: 1, amount: 5 } },
      [whole('ADD 1 5', 'ADD 0 -5'), `${queued(2)}*2\r\n:15\r\n:5\r\n`],
      ok({ from: 0, to: 1, amount: 5 }),
    ],
    [
      'does not overdraw',
      { op: 'transfer', value: { from: 0, to: 1, amount: 5 } },
      [whole('ADD 1 5', 'ADD 0 -5'), `${queued(2)}-BELOWZERO x\r\n`],
      { phase: 'fail', reason: 'mismatch', error: 'BELOWZERO x' },
    ],
    [
      'reads all balances',
      { op: 'read-accounts', value: [0, 1] },
      [whole('GET 0', 'GET 1'), `${queued(2)}*2\r\n$1\r\n5\r\n$2\r\n15\r\n`],
      ok({ 0: 5, 1: 15 }),
    ],
  ];

  it.each(cases)('%s', async (_, op, [sent, reply], outcome) => {
    expect(await once(op, reply)).toEqual({ outcome, sent });
  });

  it.each([
    ['CASFAIL x', 'mismatch'],
    ['NOTLEADER n2', 'refused'],
    ['BUSY', 'refused'],
    ['NOSESSION', 'refused'],
    ['WRONGTYPE no integer', 'refused'],
  ])('that gets the reply %s fails as %s', async (text, reason) => {
    const { outcome } = await once(write, `-${text}\r\n`);
    expect(outcome).toEqual({ phase: 'fail', reason, error: text });
  });

  it.each(['-UNKNOWN timeout\r\n', '-ERR what\r\n', ':5\r\n', '+QUEUED\r\n', '$-1\r\n', '*-1\r\n'])(
    'that gets the reply %j is indeterminate for a write and failed for a read',
    async (reply) => {
      const unclear = { reason: 'unclear' };
      expect((await once(write, reply)).outcome).toMatchObject({ phase: 'info', ...unclear });
      if (reply.startsWith('$')) return;
      expect((await once(read, reply)).outcome).toMatchObject({ phase: 'fail', ...unclear });
    },
  );

  it.each([
    ['garbage', 'unclear', 'HTTP/1.1 400 Bad Request\r\n\r\n'],
    ['two replies', 'unclear', '+OK\r\n+OK\r\n'],
    ['a reply and half of another', 'unclear', '+OK\r\n$5\r\nab'],
    ['the end of the stream', 'disconnected', (socket: Socket) => void socket.end()],
    ['half a reply and the end', 'disconnected', (socket: Socket) => void socket.end('$5\r\nab')],
    ['a reset', 'disconnected', reset],
  ])('that gets %s is indeterminate for a write and failed for a read', async (_, reason, step) => {
    expect((await once(write, step)).outcome).toMatchObject({ phase: 'info', reason });
    expect((await once(read, step)).outcome).toMatchObject({ phase: 'fail', reason });
  });

  it.each<Op>([
    { op: 'flush', value: null },
    { op: 'txn', value: [] },
    { op: 'txn', value: [['delete', 1, null]] },
    { op: 'transfer', value: { from: 0, to: 1 } },
    { op: 'open-accounts', value: [] },
    { op: 'read-accounts', value: null },
  ])('that is unsupported fails without being sent: %j', async (op) => {
    const { outcome, sent } = await once(op, '+OK\r\n');
    expect({ phase: outcome.phase, sent }).toEqual({ phase: 'fail', sent: '' });
  });

  it('reads a reply that arrives byte by byte', async () => {
    const text = '$6\r\n"a\xc3\xa9b"\r\n';
    const { outcome } = await once(read, (socket) => {
      const drip = (at: number): void => {
        if (at < text.length)
          socket.write(text.charAt(at), 'latin1', () => setImmediate(drip, at + 1));
      };
      drip(0);
    });
    expect(outcome).toEqual(ok('aéb'));
  });
});

describe('a client', () => {
  it('rejects if no server is listening', async () => {
    const script = await scripted([]);
    await script.stopListening();
    await expect(clientOf(script)).rejects.toThrow(
      /no connection to 127\.0\.0\.1:\d+: .*ECONNREFUSED/,
    );
  });

  it('closes the connection on a timeout, so a late reply is never matched to the next request', async () => {
    let answerLate: (() => void) | undefined;
    const script = await scripted([
      (socket) => (answerLate = () => void socket.write('$1\r\n1\r\n')),
      (socket) => {
        answerLate?.();
        socket.write('$1\r\n2\r\n');
      },
    ]);
    const client = await clientOf(script, 100);
    expect(await client.invoke(read)).toEqual({
      phase: 'fail',
      reason: 'timeout',
      error: expect.stringMatching(/^no reply within \d+ ms$/) as string,
    });
    expect(await client.invoke(read)).toEqual({ phase: 'ok', value: 2 });
    expect(script.connections).toBe(2);
  });

  it.each([
    ['garbage', 'nonsense\r\n'],
    ['a reply of the wrong kind', '$-1\r\n'],
    ['a second reply', '+OK\r\n+OK\r\n'],
    ['a reset', reset],
  ])('reconnects after %s', async (_, step) => {
    const script = await scripted([step, '$1\r\n9\r\n']);
    const client = await clientOf(script);
    expect((await client.invoke(write)).phase).toBe('info');
    expect(await client.invoke(read)).toEqual({ phase: 'ok', value: 9 });
    expect(script.connections).toBe(2);
  });

  it('closes a connection on which the server sent an unsolicited reply', async () => {
    const script = await scripted(['+OK\r\n', '$1\r\n9\r\n']);
    const client = await clientOf(script);
    expect((await client.invoke(write)).phase).toBe('ok');
    for (const socket of script.sockets) socket.write('+OK\r\n');
    while ([...script.sockets].some((socket) => !socket.closed)) await new Promise(setImmediate);
    expect(await client.invoke(read)).toEqual({ phase: 'ok', value: 9 });
    expect(script.connections).toBe(2);
  });

  it('fails operations that it cannot send, and recovers with the server', async () => {
    const first = await scripted([reset]);
    const client = await clientOf(first);
    await first.stopListening();
    expect((await client.invoke(write)).phase).toBe('info');
    const refused = await client.invoke(write);
    expect(refused).toMatchObject({
      phase: 'fail',
      reason: 'unreachable',
      error: expect.stringContaining('REFUSED') as string,
    });
    await scripted(['+OK\r\n'], first.port);
    expect((await client.invoke(write)).phase).toBe('ok');
  });

  it('runs one operation at a time', async () => {
    const script = await scripted(['+OK\r\n']);
    const client = await clientOf(script);
    const [one, other] = await Promise.all([client.invoke(write), client.invoke(write)]);
    expect([one.phase, other.phase]).toEqual(['ok', 'fail']);
  });

  it('completes the operation in flight when it is disposed', async () => {
    const script = await scripted([() => undefined]);
    const client = await clientOf(script);
    const outcome = client.invoke(write);
    await client[Symbol.asyncDispose]();
    expect(await outcome).toEqual({
      phase: 'info',
      reason: 'disconnected',
      error: 'this client closed the connection',
    });
    expect((await client.invoke(write)).phase).toBe('fail');
  });
});

describe('a client with sessions', () => {
  const opened = ':7\r\n';
  const used = (sequence: number, ...args: string[]): string =>
    wire('SESSION', 'USE', '7', String(sequence)) + wire(...args);

  it('opens a session once, and numbers its writes', async () => {
    const script = await scripted([opened, '+OK\r\n+OK\r\n', '+OK\r\n:2\r\n', '$1\r\n5\r\n']);
    const client = await clientOf(script, 5000, true);
    expect(await client.invoke(write)).toEqual({ phase: 'ok', value: 5 });
    const incr: Op = { op: 'add-and-get', key: 1, value: 1 };
    expect(await client.invoke(incr)).toEqual({ phase: 'ok', value: 2 });
    expect((await client.invoke(read)).phase).toBe('ok');
    expect(script.requests).toEqual([
      wire('SESSION', 'OPEN'),
      used(1, 'SET', '1', '5'),
      used(2, 'INCR', '1'),
      wire('GET', '1'),
    ]);
  });

  it.each([
    ['a reset', reset],
    ['an unknown end', '+OK\r\n-UNKNOWN timed out\r\n'],
    ['a refusal', '+OK\r\n-NOTLEADER n2\r\n'],
  ])('retries a write with the same sequence number after %s', async (_, step) => {
    const script = await scripted([opened, step, '+OK\r\n+OK\r\n']);
    const client = await clientOf(script, 5000, true);
    expect((await client.invoke(write)).phase).toBe('ok');
    expect(script.requests.slice(1)).toEqual([used(1, 'SET', '1', '5'), used(1, 'SET', '1', '5')]);
  });

  it('accepts the decision of the store on a retry as the outcome of the write', async () => {
    const script = await scripted([opened, reset, '+OK\r\n-CASFAIL no\r\n']);
    const client = await clientOf(script, 5000, true);
    expect(await client.invoke(cas(1, 2))).toEqual({
      phase: 'fail',
      reason: 'mismatch',
      error: 'CASFAIL no',
    });
  });

  it('reports a write as indeterminate if only a later attempt was rejected', async () => {
    const timeoutMs = 60_000;
    // Time advances only while the write is being rejected.
    let nowNs = 0;
    const timed = { ...clock, nowNs: () => nowNs };
    const refuse = (socket: Socket): void => {
      nowNs += timeoutMs * 1e6;
      socket.write('+OK\r\n-NOTLEADER ?\r\n');
    };
    const client = await clientOf(await scripted([opened, reset, refuse]), timeoutMs, true, timed);
    expect(await client.invoke(write)).toMatchObject({ phase: 'info', reason: 'disconnected' });
    const other = await clientOf(await scripted([opened, refuse]), timeoutMs, true, timed);
    expect(await other.invoke(write)).toMatchObject({ phase: 'fail', reason: 'refused' });
  });

  it('opens a new session if the store expired it, unless a write is indeterminate', async () => {
    const forgot = '+OK\r\n-NOSESSION expired\r\n';
    const script = await scripted([opened, forgot, ':8\r\n', '+OK\r\n+OK\r\n']);
    expect((await (await clientOf(script, 5000, true)).invoke(write)).phase).toBe('ok');
    expect(script.requests[3]).toContain(wire('SESSION', 'USE', '8', '1'));
    const doubtful = await scripted([opened, reset, forgot]);
    expect((await (await clientOf(doubtful, 5000, true)).invoke(write)).phase).toBe('info');
  });

  it('stops retrying after an unexpected reply, since the write may have bypassed the session', async () => {
    const script = await scripted([opened, '-ERR no\r\n+OK\r\n']);
    const client = await clientOf(script, 5000, true);
    expect((await client.invoke(write)).phase).toBe('info');
    expect(script.requests).toHaveLength(2);
  });

  it('waits longer to open a session than for one attempt', async () => {
    const { port } = await scripted([opened, '+OK\r\n+OK\r\n']);
    const waitsMs: number[] = [];
    const open = async (withinMs: number): Promise<RespConnection> => {
      const connection = await openResp({ host: '127.0.0.1', port }, withinMs);
      return {
        isOpen: () => connection.isOpen(),
        ask(commands, answerMs) {
          waitsMs.push(answerMs);
          return connection.ask(commands, answerMs);
        },
        close: () => connection.close(),
      };
    };
    const stopped = { ...clock, nowNs: () => 0 };
    const options = { open, clock: stopped, timeoutMs: 60_000, sessions: true };
    const client = disposeAtEnd(await createRespClient(options));
    expect((await client.invoke(write)).phase).toBe('ok');
    expect(waitsMs).toEqual([60_000, 15_000]);
  });

  it('fails a write for which no session could be opened', async () => {
    const script = await scripted(Array.from({ length: 50 }, () => '-BUSY\r\n'));
    const client = await clientOf(script, 200, true);
    expect((await client.invoke(write)).phase).toBe('fail');
  });
});
