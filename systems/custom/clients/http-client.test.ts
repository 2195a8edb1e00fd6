import { createServer } from 'node:net';
import { afterAll, describe, expect, it } from 'vitest';
import type { Clock } from '../../../core/time/clock.ts';
import type { Op, Outcome } from '../../../core/history/event.ts';
import { eventually } from '../../../core/testing/eventually.ts';
import { createHttpClient } from './http-client.ts';
import { type HttpOptions, type HttpRequest, http } from './http-requests.ts';
import { systemClock } from '../system-clock.ts';
import { createClientOptions, listen } from '../testing/loopback.ts';
import { createManualClock } from '../testing/manual-clock.ts';
import { oddServer } from '../testing/odd-server.ts';

const server = await oddServer();
afterAll(() => server[Symbol.asyncDispose]());

const ops: Readonly<Record<string, Op>> = {
  read: { op: 'read', key: 'k', value: null },
  write: { op: 'write', key: 'k', value: 7 },
  cas: { op: 'cas', key: 'k', value: [1, 2] },
  'add-and-get': { op: 'add-and-get', key: 'k', value: 1 },
};

async function outcomeOf(
  op: string,
  request: HttpRequest,
  { port = server.port, clock = systemClock }: { port?: number; clock?: Clock } = {},
  options: HttpOptions = {},
): Promise<Outcome> {
  const client = http({ [op === 'add-and-get' ? 'increment' : op]: request }, options);
  await using connected = createHttpClient(client, { ...createClientOptions(port), clock });
  return await connected.invoke(ops[op] as Op);
}

describe('an HTTP response', () => {
  it.each<[string, HttpRequest, Partial<Outcome>]>([
    ['read', 'GET /say/200?{"a":{"b":5}} -> a.b', { phase: 'ok', value: 5 }],
    ['read', 'GET /say/200?5', { phase: 'ok', value: 5 }],
    ['read', 'GET /say/200', { phase: 'ok', value: null }],
    ['read', 'GET /say/404?nothing -> value', { phase: 'ok', value: null }],
    ['read', 'GET /say/200?{"a":1} -> value', { phase: 'fail', reason: 'unclear' }],
    ['read', 'GET /say/200?{"a":1} -> value?', { phase: 'ok', value: null }],
    ['read', 'GET /say/200?{"a":0,"is":false} -> a if is', { phase: 'ok', value: null }],
    ['read', 'GET /say/200?{"a":0,"is":true} -> a if is', { phase: 'ok', value: 0 }],
    ['read', 'GET /say/200?{"is":true} -> a if is', { phase: 'fail', reason: 'unclear' }],
    ['read', 'GET /say/200?{"a":null} -> a', { phase: 'ok', value: null }],
    ['read', 'GET /say/200?<html> -> value', { phase: 'fail', reason: 'unclear' }],
    ['read', 'GET /say/500', { phase: 'fail', reason: 'unclear' }],
    ['write', 'PUT /say/204', { phase: 'ok', value: 7 }],
    ['write', 'PUT /say/200?whatever', { phase: 'ok', value: 7 }],
    ['write', 'PUT /say/400?bad', { phase: 'fail', reason: 'refused' }],
    ['write', 'PUT /say/408', { phase: 'info', reason: 'timeout' }],
    ['write', 'PUT /say/500', { phase: 'info', reason: 'unclear' }],
    ['write', 'PUT /say/504', { phase: 'info', reason: 'timeout' }],
    ['write', 'PUT /say/302', { phase: 'info', reason: 'unclear' }],
    ['cas', 'POST /say/200', { phase: 'ok', value: [1, 2] }],
    ['cas', 'POST /say/200?{"done":false} -> done', { phase: 'fail', reason: 'mismatch' }],
    ['cas', 'POST /say/409', { phase: 'fail', reason: 'mismatch' }],
    ['add-and-get', 'POST /say/200?8', { phase: 'ok', value: 8 }],
  ])('to %s by %s is %j', async (op, request, outcome) => {
    expect(await outcomeOf(op, request)).toMatchObject(outcome);
  });

  it('is a definite failure if the system file says so', async () => {
    const refused = await outcomeOf('write', 'PUT /say/503?no%20leader', {}, { notDone: [503] });
    expect(refused).toMatchObject({ phase: 'fail', reason: 'refused' });
    expect(await outcomeOf('write', 'PUT /say/503')).toMatchObject({ phase: 'info' });
  });

  it('can redirect the client to another node, which gets the same request', async () => {
    const outcome = await outcomeOf('write', 'PUT /move/say/200 {"value": {value}}');
    expect(outcome).toMatchObject({ phase: 'ok' });
    expect(server.asked.slice(-2)).toEqual([
      'PUT /move/say/200 {"value": 7}',
      'PUT /say/200 {"value": 7}',
    ]);
  });
});

describe('a response without Content-Length', () => {
  it.each<[string, string, 'lives' | 'dies', Partial<Outcome>]>([
    ['read', '12', 'lives', { phase: 'ok', value: 12 }],
    ['read', '', 'lives', { phase: 'ok', value: null }],
    ['write', '', 'lives', { phase: 'ok' }],
    ['read', '{"a":1}', 'dies', { phase: 'ok', value: { a: 1 } }],
    ['read', '12', 'dies', { phase: 'fail', reason: 'disconnected' }],
    ['read', '', 'dies', { phase: 'fail', reason: 'disconnected' }],
    ['cas', '', 'dies', { phase: 'info', reason: 'disconnected' }],
    ['cas', 'fal', 'dies', { phase: 'info', reason: 'disconnected' }],
    ['add-and-get', '1', 'dies', { phase: 'info', reason: 'disconnected' }],
  ])('to %s with the body %j, from a node that %s, is %j', async (op, body, fate, outcome) => {
    let count = 0;
    // Like a proxy, it still accepts connections after the node has died.
    await using listener = createServer((socket) => {
      const isDead = fate === 'dies' && count++ > 0;
      socket.once('data', () => socket.end(isDead ? '' : `HTTP/1.0 200 OK\r\n\r\n${body}`));
    });
    const port = await listen(listener);
    expect(await outcomeOf(op, 'GET /k', { port })).toMatchObject(outcome);
  });
});

describe('a missing HTTP response', () => {
  it('makes a sent write indeterminate and a read failed', async () => {
    const write = await outcomeOf('write', 'PUT /drop');
    expect(write).toMatchObject({ phase: 'info', reason: 'disconnected' });
    expect(await outcomeOf('read', 'GET /drop')).toMatchObject({ phase: 'fail' });
    const clock = createManualClock();
    const held = outcomeOf('write', 'PUT /hold', { clock });
    await eventually('the request', () => server.asked.includes('PUT /hold'));
    clock.fireTimers();
    expect(await held).toMatchObject({ phase: 'info', error: 'no answer within 300000 ms' });
  });

  it('is a definite failure if the node is not listening', async () => {
    const listener = createServer();
    const port = await listen(listener);
    await listener[Symbol.asyncDispose]();
    expect(await outcomeOf('write', 'PUT /x', { port })).toMatchObject({
      phase: 'fail',
      reason: 'unreachable',
    });
  });

  it('is not mistaken for the response to the next request if it arrives late', async () => {
    const client = http({ write: 'PUT /late', read: 'GET /say/200?1' });
    const clock = createManualClock();
    await using connected = createHttpClient(client, {
      ...createClientOptions(server.port),
      clock,
    });
    const late = connected.invoke(ops.write as Op);
    await eventually('the request', () => server.asked.includes('PUT /late'));
    clock.fireTimers();
    expect(await late).toMatchObject({ phase: 'info' });
    expect(await connected.invoke(ops.read as Op)).toMatchObject({ phase: 'ok', value: 1 });
  });
});
