import { afterEach, describe, expect, it } from 'vitest';
import { eventually } from '../../../core/testing/eventually.ts';
import { allocateAddresses } from '../testing/ports.ts';
import type { Reply, Request } from '../../../core/protocol/protocol.ts';
import { type RawClient, command, rawClient } from '../testing/raw-client.ts';
import type { Service } from './connection-options.ts';
import { type RespLimits, type RespServer, defaultRespLimits, createRespServer } from './server.ts';

const closers: (() => Promise<void> | void)[] = [];
afterEach(async () => {
  for (const close of closers.splice(0)) await close();
});

/** A service that replies on demand. */
interface Desk extends Service {
  readonly asked: { readonly request: Request; readonly id: number }[];
  readonly canceled: number[];
  answer(id: number, reply: Reply): void;
}

function desk(): Desk {
  const waiting = new Map<number, (reply: Reply) => void>();
  const asked: { readonly request: Request; readonly id: number }[] = [];
  const canceled: number[] = [];
  return {
    asked,
    canceled,
    info: () => '',
    members: () => ['n1'],
    notReady: () => null,
    request(request, onReply) {
      const id = asked.length;
      asked.push({ request, id });
      waiting.set(id, onReply);
      return id;
    },
    cancel: (id) => void canceled.push(id),
    answer: (id, reply) => waiting.get(id)?.(reply),
  };
}

interface Open {
  readonly service: Desk;
  readonly server: RespServer;
  readonly connect: () => Promise<RawClient>;
}

async function open(limits: Partial<RespLimits> = {}, service = desk()): Promise<Open> {
  const [address] = await allocateAddresses(1);
  const server = createRespServer(address!, service, { ...defaultRespLimits, ...limits });
  await server.start();
  closers.push(() => server.close());
  const connect = async (): Promise<RawClient> => {
    const client = await rawClient(address!.port);
    closers.unshift(() => void client.socket.destroy());
    return client;
  };
  return { service, server, connect };
}

const ok: Reply = { kind: 'ok', value: null };

describe('the RESP server', () => {
  it('replies in request order, whatever order the service completes them in', async () => {
    const { service, connect } = await open();
    const client = await connect();
    client.send('INCR a\r\nPING\r\nINCR b\r\n');
    await eventually('both requests', () => service.asked.length === 2);
    service.answer(1, { kind: 'ok', value: 7 });
    service.answer(0, { kind: 'ok', value: 5 });
    expect(await client.receive(15)).toBe(':5\r\n+PONG\r\n:7\r\n');
  });

  it("does not reorder one client's reads and writes", async () => {
    const { service, connect } = await open();
    const client = await connect();
    client.send('SET a 1\r\nSET b 1\r\nGET a\r\nGET b\r\nSET a 2\r\n');
    const asked = (): string => service.asked.map(({ request }) => request.op).join(' ');
    await eventually('both writes', () => asked() === 'set set');
    service.answer(0, ok);
    service.answer(1, ok);
    await eventually('both reads', () => asked() === 'set set get get');
    service.answer(3, ok);
    service.answer(2, ok);
    await eventually('the last write', () => asked() === 'set set get get set');
    service.answer(4, ok);
    expect(await client.receive(25)).toBe('+OK\r\n+OK\r\n$-1\r\n$-1\r\n+OK\r\n');
  });

  it.each(['POST / HTTP/1.1\r\n', 'GET /\r\nHost: localhost\r\n'])(
    'closes the connection on an HTTP request: %j',
    async (request) => {
      const { service, connect } = await open();
      const client = await connect();
      client.send(`${request}\r\nSET a 1\r\n`);
      if (request.startsWith('GET')) {
        await eventually('the read', () => service.asked.length === 1);
        service.answer(0, ok);
      }
      await client.closed();
      expect(service.asked.map(({ request: { op } }) => op)).not.toContain('set');
    },
  );

  it.each<[Reply, string]>([
    [{ kind: 'refused', reason: 'not-leader', leader: 'n2' }, '-NOTLEADER n2 this node does not'],
    [{ kind: 'refused', reason: 'not-leader' }, '-NOTLEADER ? this node does not lead'],
    [{ kind: 'refused', reason: 'overloaded' }, '-BUSY too much is under way'],
    [{ kind: 'refused', reason: 'no-session' }, '-NOSESSION the session is unknown'],
    [
      { kind: 'unknown', reason: 'a\r\nb' },
      '-UNKNOWN it may have taken effect or may do so yet: a b',
    ],
  ])('renders %j as an error', async (reply, expected) => {
    const { service, connect } = await open();
    const client = await connect();
    client.send('SET a 1\r\n');
    await eventually('the request', () => service.asked.length === 1);
    service.answer(0, reply);
    expect((await client.receive(expected.length)).slice(0, expected.length)).toBe(expected);
  });

  it('applies a session to the next write only', async () => {
    const { service, connect } = await open();
    const client = await connect();
    client.send('CLIENT UNORDERED\r\nSESSION USE 3 9\r\nGET a\r\nSET a 1\r\nSET a 2\r\n');
    await eventually('all requests', () => service.asked.length === 3);
    expect(service.asked.map(({ request }) => request)).toEqual([
      { op: 'get', key: 'a' },
      { op: 'set', key: 'a', value: '1', session: 3, sequence: 9 },
      { op: 'set', key: 'a', value: '2' },
    ]);
  });

  it('limits the in-flight requests of one client', async () => {
    const { service, connect } = await open({ maxInFlight: 3 });
    const client = await connect();
    client.send('INCR a\r\n'.repeat(10));
    await eventually('three requests', () => service.asked.length === 3);
    const other = await connect();
    other.send('PING\r\n');
    await other.receive(7);
    expect(service.asked).toHaveLength(3);
    for (let id = 0; id < 10; id++) {
      await eventually('the next request', () => service.asked.length > id);
      service.answer(id, { kind: 'ok', value: id });
    }
    expect(await client.receive(40)).toBe([...Array(10).keys()].map((id) => `:${id}\r\n`).join(''));
  });

  it('cancels the requests of a disconnected client', async () => {
    const { service, connect } = await open();
    const client = await connect();
    client.send('INCR a\r\nINCR b\r\n');
    await eventually('both requests', () => service.asked.length === 2);
    service.answer(0, { kind: 'ok', value: 1 });
    await client.receive(4);
    client.socket.resetAndDestroy();
    await eventually('the cancel', () => service.canceled.length > 0);
    expect(service.canceled).toEqual([1]);
  });

  it('cancels the requests of a half-closed client after a delay', async () => {
    const { service, connect } = await open({ lingerMs: 10 });
    const client = await connect();
    client.send('INCR a\r\n');
    client.socket.end();
    await eventually('the cancel', () => service.canceled.length > 0);
    expect(client.received()).toBe('');
  });

  it('rejects clients over the limit, and admits new ones after others leave', async () => {
    const { connect, server } = await open({ maxClients: 2 });
    const first = await connect();
    await connect();
    const third = await connect();
    await third.closed();
    expect(third.received()).toBe('-ERR max number of clients reached\r\n');
    first.socket.destroy();
    await eventually('a place', () => server.stats.clients === 1);
    const fourth = await connect();
    fourth.send('PING\r\n');
    await fourth.receive(7);
  });

  it('disconnects a client with a stalled request, but not an idle one', async () => {
    const { connect } = await open({ stallTimeoutMs: 300 });
    const idle = await connect();
    const dribbler = await connect();
    dribbler.send('*2\r\n$3\r\nGE');
    const dribble = setInterval(() => dribbler.send('x'), 100);
    closers.push(() => clearInterval(dribble));
    await dribbler.closed();
    expect(idle.isClosed()).toBe(false);
  });

  it('waits for the service without a timeout', async () => {
    const { service, connect, server } = await open({ stallTimeoutMs: 1 });
    const client = await connect();
    const idle = await connect();
    client.send('SET a 1\r\n*1\r\n');
    idle.send('*1\r\n');
    // By then, the sweep has also checked the first client.
    await idle.closed();
    expect(server.stats.clientsCutOff).toBe(1);
    service.answer(0, ok);
    expect(await client.receive(5)).toBe('+OK\r\n');
  });

  it('keeps all clients together within the memory budget', async () => {
    const { connect, server, service } = await open({ maxMemoryBytes: 4 << 20 });
    const value = 'v'.repeat(1 << 20);
    const clients: RawClient[] = [];
    for (let count = 0; count < 10; count++) {
      const client = await connect();
      client.send(command('SET', 'k', value));
      clients.push(client);
    }
    await eventually('every client to be dealt with', () => {
      const over = clients.filter((client) => client.isClosed() || client.received() !== '');
      return over.length + service.asked.length === 10;
    });
    expect(service.asked.length).toBeLessThanOrEqual(4);
    expect(server.stats.heldBytes).toBeLessThanOrEqual(4 << 20);
    for (const { id } of service.asked) service.answer(id, ok);
    for (const client of clients) client.socket.destroy();
    await eventually('all memory to be given back', () => server.stats.heldBytes === 0);
  });
});
