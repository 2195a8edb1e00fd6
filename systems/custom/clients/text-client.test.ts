import { once } from 'node:events';
import { type AddressInfo, type Socket, createServer } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { isAcknowledgment } from './failure-signals.ts';
import type { Op, Outcome } from '../../../core/history/event.ts';
import type { Clock } from '../../../core/time/clock.ts';
import { toPeer } from '../nodes.ts';
import type { Peer } from '../peer.ts';
import { systemClock } from '../system-clock.ts';
import { createTextClient } from './text-client.ts';
import { type TextClient, resp, shell, tcp } from './text-requests.ts';

const requests = { read: 'GET {key}', write: 'SET {key} {value}' };
const read: Op = { op: 'read', key: 'k', value: null };
const write: Op = { op: 'write', key: 'k', value: 5 };

/** Starts a server that sends one reply to every request, and then closes the connection. */
function listen(id: string, reply: string): Promise<Peer> {
  return serve(id, (socket) => socket.once('data', () => socket.end(reply)));
}

async function serve(id: string, onConnection: (socket: Socket) => void): Promise<Peer> {
  const server = createServer(onConnection).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close());
  return toPeer(id, { port: { host: '127.0.0.1', port: (server.address() as AddressInfo).port } });
}

async function invoke(client: TextClient, op: Op, node: Peer, other?: Peer): Promise<Outcome> {
  const findNode = ({ port }: { port: number }) => (port === other?.port ? other : undefined);
  const options = { node, timeoutMs: 10_000, clock: systemClock, transport: { findNode } };
  await using connected = createTextClient(client, options, '.');
  return await connected.invoke(op);
}

describe('a line protocol', () => {
  it.each(['', 'NOT OK\n', 'OK, queued\n', 'try 7002\n', 'unknown command\n'])(
    'leaves a write indeterminate after %j',
    async (reply) => {
      expect((await invoke(tcp(requests), write, await listen('n1', reply))).phase).toBe('info');
    },
  );

  it('sends the lengths of the key and the value in a JSON request', async () => {
    const client = tcp({ write: '{"key":{key},"sizes":[{keyLength},"{valueLength}"]}' });
    const { raw } = await invoke(client, { ...write, value: 'née' }, await listen('n1', 'OK\n'));
    expect(raw?.request).toBe('{"key":"k","sizes":[1,"4"]}');
  });

  it('does not accept half a line from a node that then stops responding', async () => {
    const replies = ['12', '12', '1', ''];
    const node = await serve('n1', (socket) => {
      socket.once('data', () => socket.end(replies.shift() ?? ''));
    });
    expect(await invoke(tcp(requests), read, node)).toMatchObject({ phase: 'ok', value: 12 });
    expect(await invoke(tcp(requests), read, node)).toMatchObject({ reason: 'disconnected' });
  });

  /** The replies arrive on one connection each, which stays open. Silence ends at once if `isSlow`. */
  async function exchange(
    replies: readonly (readonly string[])[],
    ops: readonly Op[],
    isSlow: boolean,
  ): Promise<Outcome[]> {
    const waiting = [...replies];
    let sendPart = (): void => undefined;
    const node = await serve('n1', (socket) => {
      const parts = [...(waiting.shift() ?? [])];
      sendPart = () => {
        if (parts.length > 0 && socket.writable) socket.write(parts.shift()!);
      };
      socket.on('error', () => undefined).on('data', sendPart);
    });
    const clock: Clock = {
      ...systemClock,
      sleep: () => Promise.resolve(),
      after(delayMs, act) {
        if (delayMs > 1000 || !isSlow) return () => undefined;
        return systemClock.after(0, () => {
          act();
          sendPart();
        });
      },
    };
    const definition = tcp(requests, { fail: { body: /full/ }, indeterminate: { body: /busy/ } });
    await using client = createTextClient(definition, { node, timeoutMs: 10_000, clock }, '.');
    const outcomes: Outcome[] = [];
    for (const op of ops) outcomes.push(await client.invoke(op));
    return outcomes;
  }

  it('waits for the rest of a line, however long the node is silent', async () => {
    const [, outcome] = await exchange([['OK\n'], ['12', '34', '5\n']], [write, read], true);
    expect(outcome).toMatchObject({ phase: 'ok', value: 12_345 });
  });

  it('lets a node that sends no newline close the connection', async () => {
    const outcomes = await exchange([['OK'], ['5'], ['5'], ['5']], [write, read], true);
    expect(outcomes).toMatchObject([{ phase: 'ok' }, { phase: 'ok', value: 5 }]);
  });

  it.each([
    ['disk full\n', write, { phase: 'fail' }],
    ['busy\n', write, { phase: 'info' }],
    ['OK\n> ', write, { phase: 'ok' }],
    ['[1,2]', read, { phase: 'ok', value: [1, 2] }],
    [`"${'x'.repeat(300_000)}"\n`, read, { phase: 'ok', value: 'x'.repeat(300_000) }],
  ])('does not wait for silence after a known response, case %#', async (reply, op, expected) => {
    expect(await exchange([[reply]], [op], false)).toMatchObject([expected]);
  });

  it('ends its connection without an error on the server', async () => {
    const closed = Promise.withResolvers<boolean>();
    const node = await serve('n1', (socket) => {
      socket.on('data', () => socket.write('OK\n')).on('close', closed.resolve);
    });
    expect((await invoke(tcp(requests), write, node)).phase).toBe('ok');
    expect(await closed.promise).toBe(false);
  });

  it.each([
    ['Value: 5 (term 2)\n', { phase: 'ok', value: 5 }],
    ['leader: 5\n', { phase: 'fail' }],
  ])('finds the value in %j by its pattern', async (reply, expected) => {
    const client = tcp({ read: String.raw`GET {key} -> /Value: (\d+)/` });
    expect(await invoke(client, read, await listen('n1', reply))).toMatchObject(expected);
  });
});

describe('the Redis protocol', () => {
  it.each(['MOVED 12', 'TRY'])('follows %s only to a node', async (word) => {
    const leader = await listen('n2', '+OK\r\n');
    const node = await listen('n1', `-${word} ${leader.address}\r\n`);
    const outcome = await invoke(resp(requests), write, node, leader);
    expect(outcome).toMatchObject({ phase: 'ok', raw: { answeredBy: 'n2' } });
    expect(outcome.raw?.response).toBe(`1 ${word} ${leader.address}, then 0 OK`);
    expect((await invoke(resp(requests), write, node)).phase).toBe('info');
  });

  it.each([
    [{ fail: { body: /READONLY/ } }, 'info', 'n2'],
    [{ fail: { body: /READONLY|MOVED/ } }, 'fail', 'n2'],
    [{ indeterminate: { body: /MOVED/ } }, 'info', undefined],
  ])('applies %o to each reply', async (conditions, phase, answeredBy) => {
    const other = await listen('n2', '-READONLY\r\n');
    const node = await listen('n1', `-MOVED 0 ${other.address}\r\n`);
    const outcome = await invoke(resp(requests, conditions), write, node, other);
    expect([outcome.phase, outcome.raw?.answeredBy]).toEqual([phase, answeredBy]);
  });

  it.each([
    ['dequeue', '$-1', { phase: 'ok', value: null }],
    ['dequeue', '*-1', { phase: 'ok', value: null }],
    ['dequeue', '$1\r\n8', { phase: 'ok', value: 8 }],
    ['enqueue', ':3', { phase: 'ok' }],
    ['enqueue', '$1\r\n3', { phase: 'info' }],
    ['enqueue', '$-1', { phase: 'info' }],
    ['write', ':0', { phase: 'info' }],
    ['write', ':-1', { phase: 'info' }],
    ['delete', ':0', { phase: 'ok' }],
    ['add', ':0', { phase: 'ok' }],
    ['cas', ':7', { phase: 'info' }],
  ])('classifies the reply to %s by its type: %j', async (name, reply, expected) => {
    const op = { op: name, key: 'k', value: name === 'cas' ? [1, 2] : 5 };
    const node = await listen('n1', `${reply}\r\n`);
    expect(await invoke(resp({ [name]: 'COMMAND {key}' }), op, node)).toMatchObject(expected);
  });

  it('keeps its connection, unless the node sends more than one reply', async () => {
    const replies = [':1\r\n', ':2\r\n:9\r\n', ':3\r\n'];
    let connections = 0;
    const node = await serve('n1', (socket) => {
      connections++;
      socket.on('data', () => socket.write(replies.shift() ?? ''));
    });
    const options = { node, timeoutMs: 10_000, clock: systemClock };
    await using client = createTextClient(resp(requests), options, '.');
    for (const value of [1, 2, 3]) expect(await client.invoke(read)).toMatchObject({ value });
    expect(connections).toBe(2);
  });
});

describe('a shell client', () => {
  const node = toPeer('n1', { port: { host: '127.0.0.1', port: 7001 } });
  it.each([
    ['echo {port}; echo connected >&2', read, { phase: 'ok', value: 7001 }],
    ['echo {keyLength}', read, { phase: 'ok', value: 1 }],
    ['echo key not found; exit 1', read, { phase: 'ok', value: null }],
    ['./no-such-program', read, { phase: 'fail' }],
    ['echo OK', write, { phase: 'ok' }],
    ['echo connected successfully', write, { phase: 'info' }],
    ['true', write, { phase: 'info' }],
    ['true', read, { phase: 'fail' }],
    ['echo OK; exit 1', write, { phase: 'info' }],
    ['echo cannot connect >&2', write, { phase: 'info' }],
  ])('classifies %s', async (line, op, expected) => {
    expect(await invoke(shell({ [op.op]: line }), op, node)).toMatchObject(expected);
  });

  it('does not pass a value that the shell would interpret', async () => {
    const outcome = await invoke(
      shell({ write: 'echo OK {value}' }),
      { ...write, value: 'a b' },
      node,
    );
    expect(outcome).toMatchObject({
      phase: 'fail',
      error: expect.stringContaining('a word') as string,
    });
  });
});

it.each([
  ['OK', true],
  ['Connected\n>> OK\n>> Exiting', true],
  ['accepted, not yet committed', false],
  ['Sending request... done\nno response', false],
  ['0 of 3 ack', false],
])('takes only a whole line as an acknowledgment: %j', (text, expected) => {
  expect(isAcknowledgment(text)).toBe(expected);
});
