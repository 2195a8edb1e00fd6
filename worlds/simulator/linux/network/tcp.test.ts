import { expect, it } from 'vitest';
import { rngOf } from '../../../../core/math/rng.ts';
import { defaultEnvironment } from '../../environment.ts';
import { createLinks } from '../../links.ts';
import { createSimulation } from '../../virtual-time.ts';
import { errors } from '../errors.ts';
import { IpHost, type IpNetwork } from './ip.ts';
import { TcpSocket } from './tcp.ts';
import { Backlog } from './backlog.ts';

/** Connects two nodes through `localhost`, over links that lose, duplicate and reorder packets. */
function connect(seed: number) {
  const time = createSimulation();
  const rng = rngOf(seed);
  const links = createLinks(
    time,
    { ...defaultEnvironment.network, loss: 0.3, duplication: 0.3, reordering: 0.3 },
    rng,
  );
  const network: IpNetwork = {
    time,
    hosts: new Map(),
    portOwners: new Map(),
    reserved: new Set(),
    transmit: (...packet) => links.send(...packet),
    announce: () => undefined,
    onArrival: () => undefined,
    backlog: new Backlog(time),
  };
  const wait = (ms: number): void => {
    const endNs = time.nowNs() + ms * 1e6;
    time.after(ms * 1e6, () => undefined);
    while (time.nowNs() < endNs) time.step();
  };
  const client = new TcpSocket(new IpHost(network, 'n1', '10.0.0.1', rng), false);
  const listener = new TcpSocket(new IpHost(network, 'n2', '10.0.0.2', rng), false);
  const address = { host: '127.0.0.1', port: 80 };
  listener.host.bind(listener, address);
  listener.listen();
  client.connect(address);
  wait(60_000);
  const server = listener.accept() as TcpSocket;
  expect(listener.accept()).toBe(errors.EAGAIN);
  return { client, server, links, rng, wait };
}

const cut = [{ from: 'n1', to: 'n2' }];

it.each([1, 2, 3, 4, 5])(
  'a stream arrives whole and in order, despite faults (seed %i)',
  (seed) => {
    const { client, server, links, rng, wait } = connect(seed);
    const sent: number[] = [];
    const received: number[] = [];
    for (let step = 0; step < 300; step++) {
      const bytes = new Uint8Array(rng.int(1, 20)).map(() => rng.int(0, 255));
      sent.push(...bytes.subarray(0, client.write(bytes)));
      links.cut(rng.float() < 0.2 ? cut : []);
      wait(rng.int(1, 50));
      const result = server.read(rng.int(1, 30));
      if (typeof result !== 'number') received.push(...result);
    }
    client.close();
    links.cut([]);
    wait(60_000);
    expect([...received, ...(server.read(Infinity) as Uint8Array)]).toEqual(sent);
    expect(server.read(1)).toHaveLength(0);
  },
);

it('some writes arrive in two parts', () => {
  const { client, server, wait } = connect(1);
  const lengths: number[] = [];
  server.onChange = () => void lengths.push((server.read(Infinity) as Uint8Array).length);
  for (let writes = 0; writes < 200; writes++) {
    client.write(new Uint8Array(2));
    wait(1000);
  }
  expect(new Set(lengths)).toEqual(new Set([1, 2]));
});

it('a partition blocks the writer, and hides a reset until it heals', () => {
  const { client, server, links, wait } = connect(1);
  links.cut(cut);
  expect(client.write(new Uint8Array(2 << 20))).toBe(1 << 20);
  wait(60_000);
  expect(client.write(new Uint8Array(1))).toBe(errors.EAGAIN);
  client.setOption('lingerSeconds', 0);
  client.close();
  wait(60_000);
  expect(server.read(1)).toBe(errors.EAGAIN);
  links.cut([]);
  wait(60_000);
  expect(server.read(1)).toBe(errors.ECONNRESET);
});

it('an address outside the cluster is unreachable', () => {
  const socket = new TcpSocket(connect(1).client.host, false);
  expect(socket.connect({ host: '10.0.0.3', port: 80 })).toBe(errors.ENETUNREACH);
});

it.each([
  ['keep-alive', { keepIdleSeconds: 2, keepIntervalSeconds: 1, keepCount: 3, keepAlive: 1 }, ''],
  ['a user timeout', { userTimeoutMs: 3000 }, 'unacknowledged'],
])('%s ends a connection only during a partition, and leaves it half open', (_, options, text) => {
  const { client, server, links, wait } = connect(1);
  links.calm();
  for (const [name, value] of Object.entries(options))
    client.setOption(name as keyof typeof options, value);
  wait(60_000);
  links.cut([{ from: 'n1', to: 'n2' }]);
  client.write(Buffer.from(text));
  wait(2500);
  expect(client.read(1)).toBe(errors.EAGAIN);
  wait(3000);
  expect(client.read(1)).toBe(errors.ETIMEDOUT);
  links.cut([]);
  wait(5000);
  expect(server.isConnected()).toBe(true);
  server.write(new Uint8Array(1));
  wait(1000);
  expect(server.read(1)).toBe(errors.ECONNRESET);
});

/** Returns a connection whose server has lost power, and has been back for a minute. */
function connectAndLosePower(prepare: (client: TcpSocket) => void = () => undefined) {
  const { client, server, links, wait } = connect(1);
  links.calm();
  prepare(client);
  wait(1000);
  server.host.hasPower = false;
  server.close();
  wait(10_000);
  expect(client.read(1)).toBe(errors.EAGAIN);
  server.host.hasPower = true;
  wait(60_000);
  return { client, wait };
}

it.each([
  ['data', (client: TcpSocket) => client.write(new Uint8Array(1))],
  ['a FIN', (client: TcpSocket) => client.shutDown({ input: false, output: true })],
  [
    'a keep-alive probe',
    (client: TcpSocket) => {
      client.setOption('keepIdleSeconds', 2);
      client.setOption('keepAlive', 1);
    },
  ],
])('after a power loss, a connection is half open until the peer sends %s', (_, send) => {
  const { client, wait } = connectAndLosePower();
  expect(client.read(1)).toBe(errors.EAGAIN);
  send(client);
  wait(3000);
  expect(client.read(1)).toBe(errors.ECONNRESET);
});

it('a writer that a full window blocks learns of a power loss, as by a window probe', () => {
  const { client } = connectAndLosePower((socket) => socket.write(new Uint8Array(2 << 20)));
  expect(client.write(new Uint8Array(1))).toBe(errors.ECONNRESET);
});
