import { afterEach, describe, expect, it } from 'vitest';
import type { LoadClient, OnEnd } from '../../core/system/load-client.ts';
import { createRespLoadClient, createSharedRespClient } from './load-client.ts';
import { type ScriptedServer, type Step, scriptedServer } from '../testing/scripted-server.ts';

let parts = new AsyncDisposableStack();

afterEach(async () => {
  await parts.disposeAsync();
  parts = new AsyncDisposableStack();
});

type End = Parameters<OnEnd>;

interface Asking {
  readonly client: LoadClient;
  /** Resolves with the outcome of the operation that `act` starts. */
  readonly ended: (act: (client: LoadClient) => void) => Promise<End>;
}

function clientOf({ port }: Pick<ScriptedServer, 'port'>, create = createSharedRespClient): Asking {
  let tell = (_: End): void => undefined;
  const client: LoadClient = create(() => ({ host: '127.0.0.1', port }), {
    timeoutMs: 300_000,
    onEnd: (...end) => tell(end),
  });
  parts.defer(() => client.close());
  return {
    client,
    ended: (act) =>
      new Promise((resolve) => {
        tell = resolve;
        act(client);
      }),
  };
}

const scripted = async (steps: readonly Step[]): Promise<ScriptedServer> =>
  parts.use(await scriptedServer(steps));

const read = (client: LoadClient): void => client.read('k1');
const write = (client: LoadClient): void => client.write('k1', 'value');
const readText = '*2\r\n$3\r\nGET\r\n$2\r\nk1\r\n';
const writeText = '*3\r\n$3\r\nSET\r\n$2\r\nk1\r\n$5\r\nvalue\r\n';

it('shares one connection with other clients, and each gets its own reply', async () => {
  const server = await scripted(['+OK\r\n$3\r\none\r\n$-1\r\n', '$3\r\ntwo\r\n']);
  const first = clientOf(server);
  const second = clientOf(server);
  const third = clientOf(server);
  const ends = await Promise.all([first.ended(write), second.ended(read), third.ended(read)]);
  expect(ends).toEqual([
    ['ok', null, null, null],
    ['ok', 'one', null, null],
    ['ok', null, null, null],
  ]);
  expect(await second.ended(read)).toEqual(['ok', 'two', null, null]);
  expect(server.requests).toEqual([writeText + readText + readText, readText]);
  expect(server.connections).toBe(1);
});

it('can start the next operation from the completion callback', async () => {
  const server = await scripted(['$1\r\na\r\n', '+OK\r\n']);
  const { ended } = clientOf(server);
  expect(await ended(read).then(() => ended(write))).toEqual(['ok', null, null, null]);
});

it('classifies errors, and continues after them', async () => {
  const server = await scripted(['-NOTLEADER n2\r\n-UNKNOWN timeout\r\n-UNKNOWN x\r\n+OK\r\n']);
  const clients = [clientOf(server), clientOf(server), clientOf(server), clientOf(server)];
  const ends = clients.map(({ ended }, at) => ended(at === 2 ? read : write));
  expect(await Promise.all(ends)).toEqual([
    ['fail', null, 'refused', 'NOTLEADER n2'],
    ['info', null, 'unclear', 'UNKNOWN timeout'],
    ['fail', null, 'unclear', 'UNKNOWN x'],
    ['ok', null, null, null],
  ]);
});

it('reads replies that arrive in pieces', async () => {
  const server = await scripted([
    (socket) => {
      socket.write('+OK\r\n$5\r\nva');
      setTimeout(() => socket.write('lue\r\n+O'), 20);
      setTimeout(() => socket.write('K\r\n'), 40);
    },
    '$1\r\na\r\n',
  ]);
  const first = clientOf(server);
  const second = clientOf(server);
  const third = clientOf(server);
  const ends = [first.ended(write), second.ended(read), third.ended(write)];
  expect(await Promise.all(ends)).toEqual([
    ['ok', null, null, null],
    ['ok', 'value', null, null],
    ['ok', null, null, null],
  ]);
  expect(await first.ended(read)).toEqual(['ok', 'a', null, null]);
});

describe('an unexpected reply', () => {
  // The outcomes of a read and a write that were pipelined together.
  const surprises: [what: string, answer: string, phases: readonly string[]][] = [
    ['an extra reply', '$1\r\na\r\n+OK\r\n+OK\r\n', ['ok', 'info']],
    ['the start of an extra reply', '$1\r\na\r\n+OK\r\n+', ['ok', 'info']],
    ['a reply of the wrong type, the second', '$1\r\na\r\n:1\r\n', ['ok', 'info']],
    ['a reply of the wrong type', ':1\r\n+OK\r\n', ['fail', 'info']],
    ['a length with a leading zero', '$01\r\na\r\n+OK\r\n', ['fail', 'info']],
    ['a missing line break', '$1\r\nabc\r\n+OK\r\n', ['fail', 'info']],
    ['no RESP', 'HTTP/1.1 400 Bad Request\r\n\r\n', ['fail', 'info']],
  ];

  it.each(surprises)('(%s) closes the connection', async (_, answer, phases) => {
    const server = await scripted([answer, '+OK\r\n']);
    const first = clientOf(server);
    const second = clientOf(server);
    const ends = await Promise.all([first.ended(read), second.ended(write)]);
    expect(ends.map(([phase]) => phase)).toEqual(phases);
    expect(await first.ended(write)).toEqual(['ok', null, null, null]);
    expect(server.connections).toBe(2);
  });
});

it('makes unanswered writes indeterminate, but not reads', async () => {
  const server = await scripted([(socket) => socket.destroy()]);
  const first = clientOf(server);
  const second = clientOf(server);
  const ends = await Promise.all([first.ended(read), second.ended(write)]);
  expect(ends.map(([phase, , reason]) => [phase, reason])).toEqual([
    ['fail', 'disconnected'],
    ['info', 'disconnected'],
  ]);
});

describe('a slow operation', () => {
  it('is abandoned alone: the others get their replies, and new requests use a new connection', async () => {
    const later: (() => void)[] = [];
    const server = await scripted([
      (socket) => {
        later.push(() => socket.write('$1\r\nb\r\n+OK\r\n'));
        first.client.abandon('no answer within 50 ms');
      },
      '$1\r\nc\r\n',
    ]);
    const first: Asking = clientOf(server);
    const second = clientOf(server);
    const other = second.ended(read);
    const lost = await first.ended(write);
    expect(lost).toEqual(['info', null, 'timeout', 'no answer within 50 ms']);
    expect(await first.ended(read)).toEqual(['ok', 'c', null, null]);
    expect(server.connections).toBe(2);
    for (const answer of later) answer();
    expect(await other).toEqual(['ok', 'b', null, null]);
  });

  it('closes a connection with no other pending request', async () => {
    const closed = Promise.withResolvers<unknown>();
    const server = await scripted([
      (socket) => {
        socket.once('close', closed.resolve);
        client.abandon('late');
      },
    ]);
    const { client, ended }: Asking = clientOf(server);
    const lost = await ended(read);
    expect(lost).toEqual(['fail', null, 'timeout', 'late']);
    await closed.promise;
  });
});

it('is not completed after the client is closed', async () => {
  const server = await scripted([() => undefined]);
  const { client } = clientOf(server);
  client.read('k1');
  client.close();
  client.close();
  expect(() => client.read('k1')).toThrow('expected an open, idle client');
});

describe.each([
  ['its own connection', createRespLoadClient],
  ['a shared connection', createSharedRespClient],
])('a client with %s', (_, create) => {
  const cases: [string, typeof read, string, End][] = [
    ['is a value', read, '$5\r\nvalue\r\n', ['ok', 'value', null, null]],
    ['is an empty value', read, '$0\r\n\r\n', ['ok', '', null, null]],
    ['is a missing value', read, '$-1\r\n', ['ok', null, null, null]],
    ['acknowledges a write', write, '+OK\r\n', ['ok', null, null, null]],
    ['refuses a write', write, '-NOTLEADER n2\r\n', ['fail', null, 'refused', 'NOTLEADER n2']],
    [
      'makes a write indeterminate',
      write,
      '-UNKNOWN timeout\r\n',
      ['info', null, 'unclear', 'UNKNOWN timeout'],
    ],
    [
      'is an error to a read, which changed nothing',
      read,
      '-UNKNOWN x\r\n',
      ['fail', null, 'unclear', 'UNKNOWN x'],
    ],
  ];

  it.each(cases)('classifies a reply that %s', async (_, act, answer, end) => {
    expect(await clientOf(await scripted([answer]), create).ended(act)).toEqual(end);
  });

  const surprises: [string, string][] = [
    ['an extra reply', '$1\r\na\r\n$1\r\nb\r\n'],
    ['a length with a leading zero', '$01\r\na\r\n'],
    ['a missing line break', '$1\r\nabc\r\n'],
    ['a reply of the wrong type', ':1\r\n'],
    ['no RESP', 'HTTP/1.1 400 Bad Request\r\n\r\n'],
  ];

  it.each(surprises)('rejects %s', async (_, answer) => {
    const [phase, result, , error] = await clientOf(await scripted([answer]), create).ended(read);
    expect([phase, result]).toEqual(['fail', null]);
    expect(error).not.toBe('');
  });

  it('sends one RESP command at a time, and reads a reply that arrives in pieces', async () => {
    const server = await scripted([
      '+OK\r\n',
      (socket) => {
        socket.write('$5\r\nva');
        setTimeout(() => socket.write('lue\r\n'), 20);
      },
      '$1\r\na\r\n',
    ]);
    const { ended } = clientOf(server, create);
    await ended(write);
    expect(await ended(read)).toEqual(['ok', 'value', null, null]);
    expect(await ended(read)).toEqual(['ok', 'a', null, null]);
    expect(server.requests).toEqual([writeText, readText, readText]);
  });

  it('abandons a slow operation, and sends the next on a new connection', async () => {
    const server = await scripted([() => client.abandon('no answer within 100 ms'), '+OK\r\n']);
    const { client, ended }: Asking = clientOf(server, create);
    expect(await ended(write)).toEqual(['info', null, 'timeout', 'no answer within 100 ms']);
    expect(await ended(write)).toEqual(['ok', null, null, null]);
  });

  it('fails a write that is abandoned before it has connected', async () => {
    const { client, ended } = clientOf(await scripted([]), create);
    write(client);
    expect(await ended(() => client.abandon('late'))).toEqual([
      'fail',
      null,
      'unreachable',
      'late',
    ]);
  });

  it('fails definitely if it cannot connect', async () => {
    const { port, [Symbol.asyncDispose]: end } = await scriptedServer([]);
    await end();
    const [phase, , reason, error] = await clientOf({ port }, create).ended(write);
    expect([phase, reason]).toEqual(['fail', 'unreachable']);
    expect(error).toContain('ECONNREFUSED');
  });
});
