import { once } from 'node:events';
import { type Socket, connect } from 'node:net';
import { afterEach, describe, expect, it } from 'vitest';
import type { Address } from '../../../core/cluster/cluster.ts';
import { rngOf } from '../../../core/math/rng.ts';
import { eventually } from '../../../core/testing/eventually.ts';
import { type TransportName, transportSetting } from '../../../core/system/transport.ts';
import { encodePayload } from '../../../core/wire/frame-payload.ts';
import { encodeFrame } from '../../../core/wire/frame.ts';
import { allocateAddresses } from '../testing/ports.ts';
import { type Relay, startRelay } from '../testing/relay.ts';
import type { OutboundConnection } from './carrier.ts';
import { loadCarrier } from './load-carrier.ts';
import type { Hello } from './hello.ts';
import type { PeerTransport } from './peer-transport.ts';
import { frameKinds, encodeMessageFrames } from './tcp/frames.ts';
import { type TransportLimits, createPeerTransport } from './transport.ts';

const closers: (() => Promise<void> | void)[] = [];
afterEach(async () => {
  for (const close of closers.splice(0)) await close();
});

interface Member {
  readonly transport: PeerTransport;
  send(to: string, message: unknown): void;
  readonly heard: { readonly from: string; readonly message: unknown }[];
  readonly logged: string[];
}

/** Long timeouts, so that a busy machine does not make a link look dead. */
const patient = { silenceMs: 300_000, handshakeTimeoutMs: 300_000, dialTimeoutMs: 300_000 };

interface MemberOptions {
  readonly cluster?: string;
  readonly accepts?: boolean;
  readonly limits?: Partial<TransportLimits>;
  /** The addresses used to reach the peers. Default: their listening addresses. */
  readonly peers?: Readonly<Record<string, Address>>;
}

type Addresses = Readonly<Record<'n1' | 'n2' | 'relay', Address>>;

async function addresses(): Promise<Addresses> {
  const [n1, n2, relay] = await allocateAddresses(3);
  return { n1: n1!, n2: n2!, relay: relay! };
}

async function memberOver(
  name: TransportName,
  self: 'n1' | 'n2',
  at: Addresses,
  { cluster = 'test', accepts = true, limits = {}, peers = at }: MemberOptions = {},
): Promise<Member> {
  const heard: Member['heard'] = [];
  const logged: string[] = [];
  const carrier = await loadCarrier(name);
  const transport = createPeerTransport({
    name,
    carrier,
    self,
    nodes: ['n1', 'n2'],
    cluster,
    listen: at[self],
    peers,
    rng: rngOf(1, self),
    log: (_level, message) => logged.push(message),
    limits: { ...patient, ...limits },
  });
  await transport.start((from, payload) => {
    heard.push({ from, message: carrier.codec.decode(payload) });
    return accepts;
  });
  closers.push(() => transport.close());
  const send = (to: string, message: unknown): void =>
    transport.send(to, carrier.codec.encode(message));
  return { transport, send, heard, logged };
}

function connected({ transport }: Member): Promise<true> {
  return eventually('a connection', () => transport.stats.connected === 1);
}

/** A raw connection to a member's port, and whether it was closed. */
async function stranger(address: Address): Promise<{ socket: Socket; closed: () => boolean }> {
  const socket = connect(address);
  let closed = false;
  socket.on('error', () => undefined).on('close', () => (closed = true));
  socket.resume();
  closers.push(() => void socket.destroy());
  await once(socket, 'connect');
  return { socket, closed: () => closed };
}

const preface = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';

/** Invalid openings in each transport's wire format. */
const wrongStarts: Readonly<Record<TransportName, Readonly<Record<string, Uint8Array>>>> = {
  tcp: {
    'a message without a hello': encodeMessageFrames([encodePayload('hello')]),
    'a frame too large for a hello': Buffer.from('00010000ff', 'hex'),
    'a hello that is no payload': encodeFrame(Uint8Array.of(frameKinds.hello, 0xc1)),
  },
  http: {
    'a request without a hello': Buffer.from('GET / HTTP/1.1\r\nHost: x\r\n\r\n'),
    'headers without an end': Buffer.from(`POST / HTTP/1.1\r\nX: ${'y'.repeat(100_000)}`),
    'a request that is none': Buffer.from('POST /messages HTTP/9\r\n\r\n'),
  },
  grpc: {
    'a frame too large': Buffer.from(`${preface}\xff\xff\xff\x04\0\0\0\0\0`, 'latin1'),
    'a preface that is none': Buffer.from(preface.replace('SM', 'XX')),
  },
};

describe.each(transportSetting.values)('peers over %s', (name) => {
  const member = (
    ...words: Parameters<typeof memberOver> extends [unknown, ...infer Rest] ? Rest : never
  ) => memberOver(name, ...words);

  /** A connection to n1 that the test controls directly. */
  async function dialled(
    address: Address,
    hello: Partial<Hello> = {},
  ): Promise<OutboundConnection> {
    const { signal } = new AbortController();
    const outgoing = await (
      await loadCarrier(name)
    ).dial({
      address,
      hello: { cluster: 'test', from: 'n2', to: 'n1', ...hello },
      timeoutMs: 300_000,
      signal,
    });
    closers.push(() => outgoing.close());
    return outgoing;
  }

  /** A member that connects to the other through a relay. */
  async function relayed(
    limits: Partial<TransportLimits> = {},
  ): Promise<{ one: Member; two: Member; relay: Relay }> {
    const at = await addresses();
    const two = await member('n2', at);
    const relay = await startRelay(at.relay, at.n2);
    closers.push(() => relay.close());
    const one = await member('n1', at, { limits, peers: { n2: at.relay } });
    await connected(one);
    return { one, two, relay };
  }

  it('carry messages both ways, in order', async () => {
    const at = await addresses();
    const one = await member('n1', at);
    const two = await member('n2', at);
    await Promise.all([connected(one), connected(two)]);
    const messages = Array.from({ length: 500 }, (_, number) => ({ number }));
    for (const message of messages) one.send('n2', message);
    two.send('n1', 'back');
    await eventually('the messages', () => two.heard.length === 500);
    await eventually('the answer', () => one.heard.length === 1);
    expect(two.heard).toEqual(messages.map((message) => ({ from: 'n1', message })));
    expect(one.heard).toEqual([{ from: 'n2', message: 'back' }]);
  });

  it('carry arbitrary bytes and multi-megabyte messages intact', async () => {
    const at = await addresses();
    const one = await member('n1', at);
    const two = await member('n2', at);
    await connected(one);
    const bytes = String.fromCharCode(...Array.from({ length: 256 }, (_, code) => code));
    const large = 'x'.repeat(15 << 20);
    one.send('n2', { [bytes]: [bytes, null, 1.5, true] });
    one.send('n2', large);
    await eventually('the messages', () => two.heard.length === 2);
    expect(two.heard[0]?.message).toEqual({ [bytes]: [bytes, null, 1.5, true] });
    expect(two.heard[1]?.message === large).toBe(true);
  });

  it('drop messages to an absent peer, and connect when it starts', async () => {
    const at = await addresses();
    const one = await member('n1', at);
    one.send('n2', 'lost');
    expect(one.transport.stats).toMatchObject({ connected: 0, droppedFrames: 1 });
    await eventually('a failed try', () => one.logged.length > 0);
    expect(one.logged[0]).toMatch(/^expected a welcome by n2 at .*, got .*ECONNREFUSED/);
    const two = await member('n2', at);
    await connected(one);
    one.send('n2', 'found');
    await eventually('the message', () => two.heard.length === 1);
    expect(two.heard).toEqual([{ from: 'n1', message: 'found' }]);
  });

  it('reconnect after the peer restarts', async () => {
    const at = await addresses();
    const one = await member('n1', at);
    const two = await member('n2', at);
    await connected(one);
    await two.transport.close();
    await eventually('the loss', () => one.transport.stats.connected === 0);
    const again = await member('n2', at);
    await connected(one);
    one.send('n2', 'again');
    await eventually('the message', () => again.heard.length === 1);
  });

  it('drop messages on a stalled link to stay within the queue limit', async () => {
    const { one, relay } = await relayed({ maxQueueBytes: 1 << 20 });
    relay.hold('there');
    const chunk = 'x'.repeat(100_000);
    for (let sent = 0; sent < 2000; sent++) {
      one.send('n2', chunk);
      if (sent % 5 === 0) await new Promise((resolve) => setImmediate(resolve));
    }
    expect(one.transport.stats.droppedFrames).toBeGreaterThan(1000);
  });

  it('keep sending while the return path is blocked', async () => {
    const { one, two, relay } = await relayed();
    relay.hold('back');
    for (let count = 1; count <= 20; count++) {
      one.send('n2', count);
      await eventually('the message', () => two.heard.length === count);
    }
  });

  it('open a second connection alongside a silent one, and switch to it', async () => {
    const { one, two, relay } = await relayed({ pingMs: 20, silenceMs: 100 });
    relay.hold('back');
    const before = relay.connections();
    await eventually(
      'a second connection',
      () => relay.connections() > before && one.transport.stats.connects > 1,
    );
    await connected(one);
    one.send('n2', 'over the second');
    await eventually('the message', () => two.heard.length > 0);
  });

  it('reject members of another cluster with a reason', async () => {
    const at = await addresses();
    const one = await member('n1', at, { cluster: 'another' });
    await member('n2', at);
    await eventually('the refusal', () =>
      one.logged.some((line) => line.includes('refused: expected a member of the same cluster')),
    );
    expect(one.transport.stats.connected).toBe(0);
  });

  it.each([
    ['an unknown node', { from: 'n9' }],
    ['a caller for another node', { to: 'n2' }],
    ['this very node', { from: 'n1' }],
    ['a name that no header can hold', { from: 'n2\r\n☃' }],
  ])('reject %s', async (_, hello) => {
    const at = await addresses();
    const one = await member('n1', at);
    await expect(dialled(at.n1, hello)).rejects.toThrow('got refused: expected');
    expect(one.transport.stats.rejectedConnections).toBe(1);
  });

  it.each(Object.entries(wrongStarts[name]))('disconnect on %s', async (_, bytes) => {
    const at = await addresses();
    const one = await member('n1', at);
    const { socket, closed } = await stranger(at.n1);
    socket.write(bytes);
    await eventually('the hang-up', closed);
    expect(one.heard).toEqual([]);
  });

  it('disconnect an unidentified client that is silent or very slow', async () => {
    const at = await addresses();
    await member('n1', at, { limits: { handshakeTimeoutMs: 200 } });
    const silent = await stranger(at.n1);
    const dribbler = await stranger(at.n1);
    const dribble = setInterval(() => dribbler.socket.write(Uint8Array.of(0)), 150);
    closers.push(() => clearInterval(dribble));
    await eventually('both hang-ups', () => silent.closed() && dribbler.closed());
  });

  it('disconnect a peer that sends an invalid message', async () => {
    const at = await addresses();
    const one = await member('n1', at, { accepts: false });
    const outgoing = await dialled(at.n1);
    let closed = false;
    outgoing.listen(
      () => undefined,
      () => (closed = true),
    );
    outgoing.send([Buffer.from('nonsense')]);
    await eventually('the hang-up', () => closed);
    expect(one.transport.stats.rejectedConnections).toBe(1);
  });

  it('admit members while unidentified clients fill the connection limit', async () => {
    const at = await addresses();
    await member('n1', at, { limits: { maxInboundConnections: 5 } });
    for (let count = 0; count < 20; count++) await stranger(at.n1);
    const two = await member('n2', at);
    await connected(two);
  });
});

describe('nodes with different transports', () => {
  const pairs = transportSetting.values.flatMap((one) =>
    transportSetting.values.filter((other) => other !== one).map((other) => [one, other] as const),
  );

  it.each(pairs)('do not connect: %s logs a connection over %s', async (one, other) => {
    const at = await addresses();
    const called = await memberOver(one, 'n1', at);
    const caller = await memberOver(other, 'n2', at);
    const reason = `expected a caller over ${one}, got ${other}`;
    await eventually('the reason', () => called.logged.includes(reason));
    expect([called, caller].map(({ transport }) => transport.stats.connected)).toEqual([0, 0]);
  });
});
