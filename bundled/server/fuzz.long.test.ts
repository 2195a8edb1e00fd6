import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { type Socket, connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { eventually } from '../../core/testing/eventually.ts';
import { rngOf } from '../../core/math/rng.ts';
import { type TransportName, transportSetting } from '../../core/system/transport.ts';
import { loadCarrier } from './peers/load-carrier.ts';
import {
  type HostProcess,
  clusterConfigs,
  launch,
  waitUntilServing,
} from './testing/host-process.ts';
import { allocateAddresses } from './testing/ports.ts';
import { ask, command } from './testing/raw-client.ts';
import { startRelay } from './testing/relay.ts';

const dataDir = mkdtempSync(join(tmpdir(), 'dtest-fuzz-'));
const hosts = new Map<TransportName, HostProcess>();
/** Recorded peer traffic for each host. */
const conversations = new Map<TransportName, Uint8Array>();

beforeAll(async () => {
  for (const transport of transportSetting.values) {
    // Starts one node of a two-node cluster, so that the test can act as its peer.
    const place = { dataDir: join(dataDir, transport), config: { transport } };
    const [config] = await clusterConfigs(2, place);
    const host = launch(config!);
    await waitUntilServing(host);
    await ask(host.clientPort, 'SET canary 1\r\n', '+OK\r\n');
    hosts.set(transport, host);
    conversations.set(transport, await recordPeer(host, transport));
  }
});

afterAll(async () => {
  for (const host of hosts.values()) await host[Symbol.asyncDispose]();
  rmSync(dataDir, { recursive: true });
});

/** Performs the handshake as n2, then sends data. */
async function recordPeer({ peerPort }: HostProcess, transport: TransportName): Promise<Buffer> {
  const [address] = await allocateAddresses(1);
  const relay = await startRelay(address!, { host: '127.0.0.1', port: peerPort });
  const carrier = await loadCarrier(transport);
  const peer = await carrier.dial({
    address: address!,
    hello: { cluster: 'test:single:n1,n2', from: 'n2', to: 'n1' },
    timeoutMs: 300_000,
    signal: new AbortController().signal,
  });
  const before = relay.sent().length;
  peer.send([carrier.codec.encode({ kind: 'gossip', key: 'a', value: 'b' })]);
  await eventually('the message to be sent', () => relay.sent().length > before);
  peer.close();
  relay.close();
  return relay.sent();
}

const portNames = ['client', 'http', 'peer over tcp', 'peer over grpc', 'peer over http'] as const;
type PortName = (typeof portNames)[number];

function transportOf(port: PortName): TransportName {
  return transportSetting.values.find((each) => port.endsWith(` ${each}`)) ?? 'tcp';
}

function hostOf(port: PortName): HostProcess {
  return hosts.get(transportOf(port))!;
}

function portOf(port: PortName): number {
  const { clientPort, httpPort, peerPort } = hostOf(port);
  return port === 'client' ? clientPort : port === 'http' ? httpPort : peerPort;
}

/** Checks that both ports still work and that memory use is low. */
async function expectHealthy(
  host: HostProcess,
  rssBefore: number,
  growthBytes: number,
): Promise<void> {
  expect(await ask(host.clientPort, 'GET canary\r\n', '$1\r\n1\r\n')).toBe('$1\r\n1\r\n');
  expect((await host.status()).id).toBe('n1');
  expect(host.rssBytes() - rssBefore).toBeLessThan(growthBytes);
}

/** Resolves on the first of the events. */
function first(socket: Socket, ...events: readonly string[]): Promise<void> {
  return new Promise((resolve) => {
    for (const event of events) socket.once(event, () => resolve());
  });
}

async function dial(port: PortName): Promise<Socket> {
  const socket = connect(portOf(port), '127.0.0.1');
  socket.on('error', () => undefined).resume();
  await first(socket, 'connect', 'close');
  return socket;
}

/** Sends data and disconnects, ignoring the response. */
async function sendAndClose(port: PortName, bytes: Uint8Array): Promise<void> {
  const socket = await dial(port);
  socket.end(bytes);
  if (!socket.destroyed) await first(socket, 'end', 'close');
  socket.destroy();
}

const seed = 20_240_607;

/** Valid prefixes that take a parser past its first checks. */
const starts: Readonly<Record<'client' | 'http', readonly Uint8Array[]>> = {
  client: [
    Buffer.from(command('SET', 'a', 'b')),
    Buffer.from('*3\r\n$3\r\nSET\r\n'),
    Buffer.from('*1000000\r\n'),
    Buffer.from('$5\r\n'),
    Buffer.from('GET "'),
    Buffer.from(command('HELLO', '2', 'SETNAME')),
  ],
  http: [
    Buffer.from('GET /status HTTP/1.1\r\nHost: x\r\n\r\n'),
    Buffer.from('POST /status HTTP/1.1\r\nHost: x\r\nContent-Length: 99999999999\r\n\r\n'),
    Buffer.from('POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\nffffffffff\r\n'),
    Buffer.from(`GET / HTTP/1.1\r\nX: ${'y'.repeat(100_000)}\r\n`),
    Buffer.from('GET http://[ HTTP/1.1\r\n\r\n'),
  ],
};

function startsOf(port: PortName): readonly Uint8Array[] {
  if (port === 'client' || port === 'http') return starts[port];
  const output = conversations.get(transportOf(port)) ?? new Uint8Array(0);
  return [output, ...['7fffffff06', 'ffffffff', '00000001'].map((hex) => Buffer.from(hex, 'hex'))];
}

/** The incomplete request that an idle connection leaves behind. */
const pieces: Readonly<Record<PortName, string>> = {
  client: '*3\r\n$3\r\nSET\r\n$100\r\nx',
  http: 'GET /status HTTP/1.1\r\nX: y',
  'peer over tcp': '\0\0\0\x50\x01',
  'peer over grpc': 'PRI * HTTP/2.0\r\n\r\nSM',
  'peer over http': 'POST /messages HTTP/1.1\r\nX: y',
};

describe.each(portNames)('the port: %s', (port) => {
  it(`outlives random bytes and broken starts (seed ${seed})`, async () => {
    const rng = rngOf(seed, port);
    const host = hostOf(port);
    const rssBefore = host.rssBytes();
    for (let round = 0; round < 30; round++) {
      await Promise.all(
        Array.from({ length: 10 }, async () => {
          const garbage = Uint8Array.from({ length: rng.int(0, 5000) }, () => rng.int(0, 255));
          const start = rng.float() < 0.3 ? new Uint8Array(0) : rng.pick(startsOf(port));
          const bytes = Buffer.concat([start, garbage]);
          // Mutations of valid input reach the deepest code.
          if (rng.float() < 0.5) bytes[rng.int(0, start.length)] = rng.int(0, 255);
          await sendAndClose(port, bytes);
        }),
      );
    }
    await expectHealthy(host, rssBefore, 150 << 20);
  });

  it('survives requests truncated at every byte', async () => {
    const [whole = new Uint8Array(0)] = startsOf(port);
    const host = hostOf(port);
    const rssBefore = host.rssBytes();
    for (let length = 0; length <= whole.length; length++) {
      await sendAndClose(port, whole.subarray(0, length));
    }
    await expectHealthy(host, rssBefore, 100 << 20);
  });

  it('survives megabytes of garbage', async () => {
    const host = hostOf(port);
    const rssBefore = host.rssBytes();
    await Promise.all(
      Array.from({ length: 5 }, (_, at) =>
        sendAndClose(port, Buffer.alloc(20 << 20, 'A*\n$'.charAt(at))),
      ),
    );
    await expectHealthy(host, rssBefore, 200 << 20);
  });
});

describe('a client that sends very slowly', () => {
  it.concurrent.each(portNames.slice(1))('is disconnected at the port: %s', async (port) => {
    const socket = await dial(port);
    const dribble = setInterval(() => socket.write(pieces[port].charAt(0)), 500);
    socket.write(pieces[port]);
    await eventually('the cut', () => socket.destroyed);
    clearInterval(dribble);
  });
});

const fileLimit = Number(execFileSync('sh', ['-c', 'ulimit -n']).toString()) || 1024;
/** This process owns the other end of each connection. */
const idleCount = Math.min(10_000, fileLimit - 1500);

describe(`${idleCount} idle connections, each with a piece of garbage`, () => {
  it('leave the node serving, with low memory use and no leaked file descriptors', async () => {
    const host = hostOf('client');
    const rssBefore = host.rssBytes();
    const filesBefore = host.openFiles();
    const sockets: Socket[] = [];
    for (const [port, count] of [
      ['client', idleCount],
      ['peer over tcp', 400],
      ['http', 400],
    ] as const) {
      for (let at = 0; at < count; at += 100) {
        const some = await Promise.all(Array.from({ length: 100 }, () => dial(port)));
        for (const socket of some) socket.write(pieces[port]);
        sockets.push(...some);
      }
    }
    await eventually('the idle connections to be accepted', async () => {
      return ((await host.status()).counters.respClients ?? 0) >= idleCount;
    });
    await expectHealthy(host, rssBefore, 400 << 20);
    for (const socket of sockets) socket.destroy();
    await eventually('the files to be closed', () => host.openFiles() <= filesBefore + 20);
    await expectHealthy(host, rssBefore, 400 << 20);
  });
});
