import assert from 'node:assert';
import { once } from 'node:events';
import { type AddressInfo } from 'node:net';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { addSecret } from '../../core/secrets/mask.ts';
import type {
  Statement,
  StatementDecision,
  StatementProtocol,
} from '../../core/system/statement.ts';
import { eventually } from '../../core/testing/eventually.ts';
import { tries } from '../../core/testing/tries.ts';
import { encodePacket } from './mysql/packets.ts';
import { askIsolation } from './postgres/failures.ts';
import { createProxySet } from './proxies.ts';
import {
  type Turn,
  conversations,
  postgresHandshake,
  toCommand,
  toInt32,
  toMessage,
} from './testing/conversations.ts';
import {
  type ProxiedPair,
  openProxiedPair,
  recordEffects,
  recordInto,
} from './testing/proxied-pair.ts';

const protocols = ['postgres', 'redis', 'http'] as const;

/** Plays both ends, and expects each to receive exactly what the other has sent. */
async function play(
  { caller, server }: ProxiedPair,
  turns: readonly Turn[],
  sizes?: readonly number[],
) {
  for (const { request, reply } of turns) {
    await caller.send(request, sizes);
    assert((await server.receive(request.length)).equals(request), 'the request has changed');
    await server.send(reply, sizes);
    assert((await caller.receive(reply.length)).equals(reply), 'the reply has changed');
  }
}

const toTurn = (request: string | Buffer, reply: string | Buffer): Turn => ({
  request: Buffer.from(request),
  reply: Buffer.from(reply),
});

// Concurrent streams share the iterations of the event loop, of which each piece needs one.
describe.concurrent.each(protocols)('a proxy for %s', (protocol) => {
  const pieces = fc.array(fc.integer({ min: 1, max: 60 }), { minLength: 1 });

  it.each([
    ['at every byte', fc.constant([1]), 60],
    ['at random', pieces, 200],
  ])('finds the statements of streams that are split %s', async (_, splits, runs) => {
    const conversation = conversations[protocol];
    const property = fc.property(conversation, conversation, splits, async (early, late, sizes) => {
      await using pair = await openProxiedPair(protocol);
      await play(pair, early, sizes);
      const lines: string[] = [];
      pair.proxies.intercept(recordInto(lines));
      const intercepted = late.slice(protocol === 'postgres' ? postgresHandshake.length : 0);
      await play(pair, intercepted, sizes);
      // A body that takes long to arrive is not waited for.
      const normalize = (line: string): string =>
        protocol === 'http' ? line.replace(/\|.*?\|/, '|') : line;
      const expected = intercepted.flatMap((turn) => turn.expected ?? []);
      expect(lines.map(normalize)).toEqual(expected.map(normalize));
      expect(pair.proxies.listOpaqueConnections()).toEqual([]);
    });
    await fc.assert(property, { numRuns: tries(runs) });
  });

  it.each([
    ['\x16\x03\x01 hello', 'the connection is encrypted'],
    ['*\0\x01\x02', 'the connection does not follow'],
  ])('forwards %j, and says that it cannot see the statements', async (request, reason) => {
    await using pair = await openProxiedPair(protocol);
    pair.proxies.intercept({ before: () => ({ kind: 'reset' }) });
    await play(pair, [toTurn(request, '\x01\x02'), toTurn(toCommand('GET', 'a'), '?')]);
    expect(pair.proxies.listOpaqueConnections()).toEqual([
      {
        protocol,
        caller: 'n2',
        callee: 'n1',
        reason: expect.stringContaining(reason) as string,
        count: 1,
      },
    ]);
  });

  it('delivers any bytes, and the end of the stream after them', async () => {
    const damaged = fc.tuple(conversations[protocol], fc.nat(), fc.uint8Array({ maxLength: 9 }));
    const property = fc.property(damaged, async ([turns, position, noise]) => {
      await using pair = await openProxiedPair(protocol);
      pair.proxies.intercept({});
      const [first = toTurn('', '')] = turns;
      const at = position % first.request.length;
      const sent = Buffer.concat([first.request.subarray(0, at), noise]);
      pair.server.socket.on('data', () => pair.server.socket.write(first.reply));
      pair.caller.socket.end(sent);
      expect((await pair.server.receive(Infinity)).equals(sent)).toBe(true);
    });
    await fc.assert(property, { numRuns: tries(200) });
  });
});

/** Of the upper flags, it offers only to leave out EOF packets. */
const greet = (flags: string): Buffer =>
  encodePacket(0, `\n9.0\0\x07\0\0\0${'s'.repeat(8)}\0${flags}\0\0\0\0\x01${'\0'.repeat(25)}`);

it.each([1, 3, 7])('a proxy for mysql finds statements in pieces of %d bytes', async (size) => {
  await using pair = await openProxiedPair('mysql');
  const lines: string[] = [];
  const reply = (...payloads: string[]) =>
    Buffer.concat(payloads.map((each, at) => encodePacket(at + 1, each)));
  pair.proxies.intercept(recordInto(lines));
  // The caller asks for no EOF packets, and its first row looks like an OK packet.
  const query = toTurn(
    encodePacket(0, '\x03TABLE a'),
    reply('\x01', '\x03def', '\0', '\x01x', '\xFE\0\0\x01\0\0\0'),
  );
  // It also announces query attributes, which the server has not offered.
  const login = toTurn(encodePacket(1, '\0\x02\0\x09'), encodePacket(2, '\0'.repeat(7)));
  await play(pair, [toTurn('', greet('\xFF\xFF')), login, query, query], [size]);
  expect(lines).toEqual(['TABLE a |  | 2 rows | open', 'TABLE a |  | 2 rows | open']);
});

describe('a proxy that declines TLS', () => {
  it('answers the request of a PostgreSQL client itself', async () => {
    await using pair = await openProxiedPair('postgres', true);
    const [asked, ...rest] = postgresHandshake;
    await pair.caller.send(asked!.request);
    expect(String(await pair.caller.receive(1))).toBe('N');
    await play(pair, rest);
  });

  it('removes the offer of a MySQL server', async () => {
    await using pair = await openProxiedPair('mysql', true);
    const expected = greet('\xFF\xF7');
    await pair.server.send(greet('\xFF\xFF'));
    expect(await pair.caller.receive(expected.length)).toEqual(expected);
  });
});

describe('what is not a statement', () => {
  it.each<[string, StatementProtocol, Turn[], string[]]>([
    [
      'a cancel request',
      'postgres',
      [toTurn(toMessage('', toInt32(80_877_102), '12345678'), '')],
      [],
    ],
    [
      'TLS after an SSLRequest',
      'postgres',
      [toTurn(toMessage('', toInt32(80_877_103)), 'S'), toTurn('\x16abc', '\x16def')],
      ['the connection is encrypted (use sslmode=disable)'],
    ],
    [
      'a subscription',
      'redis',
      [toTurn(toCommand('SUBSCRIBE', 'a', 'b'), ':1\r\n:2\r\n'), toTurn('PING\r\n', '+PONG\r\n')],
      [],
    ],
    [
      'a command after MONITOR',
      'redis',
      [toTurn('monitor\r\n', '+OK\r\n'), toTurn('GET a\r\n', '_\r\n')],
      ['the connection sends commands after MONITOR or SYNC'],
    ],
    [
      'a command without a reply',
      'redis',
      [toTurn(toCommand('client', 'reply', 'off'), ''), toTurn('GET a\r\nGET b\r\n', '')],
      ['the connection uses CLIENT REPLY'],
    ],
  ])('passes unchanged: %s', async (_, protocol, turns, reasons) => {
    await using pair = await openProxiedPair(protocol);
    pair.proxies.intercept({ before: () => ({ kind: 'reset' }) });
    await play(pair, turns, [1]);
    expect(pair.proxies.listOpaqueConnections().map(({ reason }) => reason)).toEqual(reasons);
  });
});

describe('an interceptor', () => {
  it('holds a statement and its reply, and sees a pipeline one statement at a time', async () => {
    await using pair = await openProxiedPair('redis');
    const { proxies, caller, server } = pair;
    const waiting: ((decision: StatementDecision) => void)[] = [];
    const hold = () => new Promise<StatementDecision>((resolve) => waiting.push(resolve));
    const expectPending = async (text: string, phase: string, transaction: string) => {
      const resume = await eventually('a held statement', () => waiting.shift());
      expect(proxies.listBusyConnections()).toMatchObject([
        { transaction, pending: { phase, statement: { text } } },
      ]);
      return resume;
    };
    proxies.intercept({ before: hold, after: hold });
    await caller.send('MULTI\r\nINCR a\r\n');
    const send = await expectPending('MULTI', 'before', 'idle');
    expect(server.socket.bytesRead).toBe(0);
    send(undefined);
    await server.receive(7);
    await server.send('+OK\r\n');
    const deliver = await expectPending('MULTI', 'after', 'open');
    expect([server.socket.bytesRead, caller.socket.bytesRead]).toEqual([7, 0]);
    deliver({ kind: 'delay', delayMs: 1 });
    await expectPending('INCR a', 'before', 'open');
    expect(String(await caller.receive(5))).toBe('+OK\r\n');
  });

  it.each([
    ['EVAL script 1 a', 'ERR user_script:2: boom', 'EVAL a*!'],
    ['FCALL name 1 a', 'WRONGTYPE not a list', 'FCALL a*!'],
    ['EVALSHA abc 1 a', 'NOSCRIPT No matching script', 'EVALSHA a'],
    ['INCR a', 'WRONGTYPE not a number', 'INCR a'],
  ])('learns whether %s may have written before the error %s', async (command, error, effect) => {
    await using pair = await openProxiedPair('redis');
    const lines: string[] = [];
    pair.proxies.intercept(recordEffects(lines));
    await play(pair, [toTurn(`${command}\r\n`, `-${error}\r\n`)]);
    expect(lines).toEqual([effect]);
  });

  it('does not guess an isolation level that the server does not report', async () => {
    await using pair = await openProxiedPair('postgres');
    const ready = toMessage('Z', 'I');
    const query = toMessage('Q', 'TABLE a\0');
    await play(pair, [...postgresHandshake, toTurn('', toMessage('S', 'TimeZone\0UTC\0'))]);
    pair.proxies.intercept({});
    await pair.caller.send(query);
    await pair.server.receive(askIsolation(() => undefined).request.length);
    await pair.server.send(Buffer.concat([toMessage('E', 'C42704\0\0'), ready]));
    expect(await pair.server.receive(query.length)).toEqual(query);
    await play(pair, [toTurn('', ready)]);
    expect(pair.proxies.listOpaqueConnections()).toMatchObject([
      { reason: 'the server rejected SHOW transaction_isolation' },
    ]);
  });

  it('waits for the replies to statements that were sent before it was set', async () => {
    await using pair = await openProxiedPair('redis');
    const lines: string[] = [];
    await play(pair, [toTurn('BLPOP a 0\r\n', '')]);
    pair.proxies.intercept(recordInto(lines));
    await pair.caller.send('GET b\r\n');
    await pair.server.send('*-1\r\n');
    await pair.server.receive(7);
    await pair.server.send(':2\r\n');
    await pair.caller.receive(9);
    expect(lines).toEqual(['GET b |  | 2 | idle']);
  });

  it.each([
    ['before', 'reset', 'RST', ''],
    ['before', 'close', 'FIN', ''],
    ['after', 'reset', 'RST', 'INCR a\r\n'],
    ['after', 'close', 'FIN', 'INCR a\r\n'],
  ] as const)(
    '%s a statement, %s ends the connection with %s',
    async (moment, kind, ending, sent) => {
      await using pair = await openProxiedPair('redis');
      const lost: Statement[] = [];
      pair.proxies.intercept({
        [moment]: () => ({ kind }),
        onLost: (each) => void lost.push(each),
      });
      pair.server.socket.on('data', () => pair.server.socket.write(':1\r\n'));
      await pair.caller.send('INCR a\r\nINCR b\r\n');
      expect(await pair.caller.ending).toBe(ending);
      expect(pair.caller.socket.bytesRead).toBe(0);
      expect(String(await pair.server.receive(Infinity))).toBe(sent);
      expect(lost).toHaveLength(moment === 'before' ? 1 : 0);
    },
  );

  it('learns that the server has ended a connection with a pending statement', async () => {
    await using pair = await openProxiedPair('redis');
    const lines: string[] = [];
    pair.proxies.intercept(recordInto(lines));
    await play(pair, [toTurn('GET a\r\n', '')]);
    pair.server.socket.resetAndDestroy();
    expect(await pair.caller.ending).toBe('RST');
    expect(lines).toEqual(['GET a | lost']);
  });

  it('that throws resets the connection, and fails the disposal', async () => {
    const pair = await openProxiedPair('redis');
    pair.proxies.intercept({ before: () => Promise.reject(new Error('broken')) });
    await pair.caller.send('GET a\r\n');
    expect(await pair.caller.ending).toBe('RST');
    await expect(pair[Symbol.asyncDispose]()).rejects.toThrow('broken');
  });

  it('withholds the end of a large reply, after a large request', async () => {
    await using pair = await openProxiedPair('redis');
    const value = 'x'.repeat(3_000_000);
    pair.proxies.intercept({ after: () => ({ kind: 'close' }) });
    await play(pair, [toTurn(toCommand('SET', 'a', value), '')]);
    await pair.server.send(`$${value.length}\r\n${value}\r\n`);
    const { length } = await pair.caller.receive(Infinity);
    expect(length).toBeGreaterThan(1_000_000);
    expect(length).toBeLessThan(value.length + 12);
  });

  it('sees an upgrade, after which the connection is opaque', async () => {
    await using pair = await openProxiedPair('http');
    const lines: string[] = [];
    pair.proxies.intercept(recordInto(lines));
    const upgrade = toTurn(
      'GET /ws HTTP/1.1\r\nUpgrade: websocket\r\n\r\n',
      'HTTP/1.1 101 Go\r\n\r\n\x01',
    );
    await play(pair, [upgrade, toTurn('GET / HTTP/1.1\r\n', '\x02')]);
    expect(lines).toEqual(['GET /ws |  | 101 Go | idle']);
    expect(pair.proxies.listOpaqueConnections()).toHaveLength(1);
  });

  it('does not stall bodies that stream in both directions', async () => {
    await using pair = await openProxiedPair('http');
    pair.proxies.intercept({});
    const head = 'Transfer-Encoding: chunked\r\n\r\n1\r\na\r\n';
    const first = toTurn(`POST / HTTP/1.1\r\n${head}`, `HTTP/1.1 200 OK\r\n${head}`);
    await play(pair, [first, toTurn('1\r\nb\r\n', '1\r\nc\r\n')]);
  });

  it.each<[string, StatementDecision, number, number]>([
    ['before', { kind: 'duplicate' }, 202, 2],
    ['after', { kind: 'duplicate' }, 201, 1],
    ['before', { kind: 'fail', failure: 'failover' }, 503, 0],
    ['after', { kind: 'fail', failure: 'failover' }, 502, 1],
    ['before', { kind: 'fail', failure: 'conflict' }, 201, 1],
  ])(
    '%s an HTTP request, %j gives status %d after %d calls',
    async (moment, action, status, calls) => {
      const bodies: string[] = [];
      await using server = createServer((request, response) => {
        void text(request).then((body) => response.writeHead(200 + bodies.push(body)).end());
      }).listen(0, '127.0.0.1');
      await once(server, 'listening');
      await using proxies = createProxySet();
      const target = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
      const { port } = await proxies.open({ protocol: 'http', caller: 'n2', callee: 'n1' }, target);
      proxies.intercept({ [moment]: () => action });
      const response = await fetch(`http://127.0.0.1:${port}/`, { method: 'POST', body: 'pay' });
      expect([response.status, await response.text()]).toEqual([status, '']);
      expect(bodies).toEqual(Array.from({ length: calls }, () => 'pay'));
    },
  );
});

it.each([null, {}])(
  'stops reading while the receiver does not, with the interceptor %j',
  async (interceptor) => {
    await using pair = await openProxiedPair('redis');
    const { caller, server } = pair;
    pair.proxies.intercept(interceptor);
    await play(pair, [toTurn('GET a\r\n', '')]);
    caller.socket.pause();
    const reply = Buffer.alloc(40_000_013, 'abcdefg');
    reply.write('$40000000\r\n');
    await server.send(reply);
    // An unlimited proxy would read all of it in far fewer iterations of the event loop.
    for (let turn = 0; turn < 500; turn++) await new Promise(setImmediate);
    expect(server.socket.writableLength).toBeGreaterThan(0);
    caller.socket.resume();
    expect((await caller.receive(reply.length)).equals(reply)).toBe(true);
  },
);

describe('the description of a statement', () => {
  const query = (sql: string): Buffer => toMessage('Q', `${sql}\0`);
  const bind = (sql: string, value: string): Buffer =>
    Buffer.concat([
      toMessage('P', `\0${sql}\0\0\0`),
      toMessage('B', '\0\0\0\0\0\x02', toInt32(value.length), value, toInt32(-1), '\0\0'),
      toMessage('S'),
    ]);
  const post = (target: string, body: string): string =>
    `POST ${target} HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n${body.length.toString(16)}\r\n${body}\r\n0\r\n\r\n`;

  it.each<[StatementProtocol, string | Buffer, Partial<Statement>]>([
    [
      'postgres',
      query(
        `/* id 7 */ UPDATE "t 1"\n SET a2 = 'it''s;', b = E'\\'', c = $x$ ' $x$ WHERE d > 1.5e-3; -- e`,
      ),
      { shape: 'UPDATE "t 1" SET a2 = ?, b = ?, c = ? WHERE d > ?' },
    ],
    ['postgres', query('rollback to savepoint trx17'), { shape: 'rollback to savepoint ?' }],
    ['postgres', query("ALTER ROLE a PASSWORD 'pw'"), { text: "ALTER ROLE a PASSWORD '***'" }],
    ['postgres', bind('UPDATE u SET pwd = $1, b = $2', 'pw'), { parameters: ['***', null] }],
    [
      'postgres',
      bind('SELECT $1, $2', `${'x'.repeat(195)}known-value-17`),
      { shape: 'SELECT ?, ?', parameters: [`${'x'.repeat(195)}***`, null] },
    ],
    ['postgres', query('BEGIN'), { failures: { before: ['failover'], after: ['failover'] } }],
    [
      'redis',
      toCommand('set', 'order:a1:state', 'a b', '\0'),
      { text: 'SET order:a1:state "a b" "(1 bytes)"', shape: 'SET order:?:state' },
    ],
    ['redis', toCommand('EVALSHA', 'abc', '1', 'job:7', 'x'), { shape: 'EVAL job:?' }],
    ['redis', 'CONFIG SET requirepass pw\r\n', { text: 'CONFIG SET requirepass ***' }],
    ['redis', 'ACL SETUSER a >pw\r\n', { text: 'ACL SETUSER a ***' }],
    ['redis', 'SET a known-value-17\r\n', { text: 'SET a ***' }],
    [
      'http',
      post('/orders/17/pay?api_key=pw', '{"password":"pw","n":1}'),
      {
        text: 'POST /orders/17/pay?api_key=***',
        shape: 'POST /orders/?/pay',
        parameters: ['{"password":"***","n":1}'],
      },
    ],
  ])('of %s, case %#', async (protocol, request, expected) => {
    addSecret('known-value-17');
    await using pair = await openProxiedPair(protocol);
    if (protocol === 'postgres') await play(pair, postgresHandshake);
    const statement = new Promise((resolve) => {
      pair.proxies.intercept({
        before(each) {
          resolve(each);
          return undefined;
        },
      });
    });
    await pair.caller.send(request);
    expect(await statement).toMatchObject(expected);
  });
});
