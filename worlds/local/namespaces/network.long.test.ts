import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import {
  type Address,
  type Cluster,
  type Node,
  canCutClients,
  healthyLinks,
  isImpairable,
} from '../../../core/cluster/cluster.ts';
import { listRoundTrips } from '../../../core/cluster/geography.ts';
import type { Launch, System } from '../../../core/system/system.ts';
import { eventually } from '../../../core/testing/eventually.ts';
import { createLaunch } from '../../../core/system/defaults.ts';
import { reservePorts } from '../ports.ts';
import { ask, heartbeats, openStage, split, startOnStage } from '../testing/heartbeats.ts';
import { localWorld } from '../world.ts';
import { detectNamespaces } from './support.ts';

const program = join(import.meta.dirname, '../testing/dialer-node.ts');
const nodes = ['n1', 'n2', 'n3'];

/** Its nodes bind to 127.0.0.1, whatever address they are given. */
function createDialers(launch: Partial<Launch> = {}): System {
  return {
    ...heartbeats,
    launch: createLaunch({
      ports: [{ name: 'client', port: 7000, reachedBy: 'both' }],
      image: { kind: 'bundled' },
      mayBypassProxies: true,
      command: ({ id, listen }) => [
        process.execPath,
        program,
        id,
        '127.0.0.1',
        `${listen.client!.port}`,
      ],
      ...launch,
    }),
  };
}

const listNodes = (cluster: Cluster) => cluster.nodes as [Node, Node, Node];
const addressOf = (node: Node): Address => node.addresses.client!;
const dial = (from: Node, { host, port }: Address) => ask(from, `dial ${host} ${port}`);
const send = (from: Node, to: Node, message: string) =>
  ask(from, `send ${addressOf(to).host} ${addressOf(to).port} ${message}`);
const waitForDatagram = (node: Node, message: string) =>
  eventually(`${message} at ${node.id}`, async () =>
    (await ask(node, 'received')).includes(message),
  );

async function waitForNodes(cluster: Cluster): Promise<void> {
  await eventually('every node to serve', async () => {
    const answers = cluster.nodes.map((node) => ask(node, 'id').catch(() => ''));
    return (await Promise.all(answers)).join() === nodes.join();
  });
}

async function listenOnHost(host: string, port = 0) {
  const server = createServer((socket) => socket.resume().end('database\n')).listen(port, host);
  await once(server, 'listening');
  return server;
}

/** Holds the link from n1 to n2. `waitForRound` resolves with the next round in which it gets data. */
async function holdFirstLink({ network }: Cluster) {
  const hold = network.hold!;
  const link = { from: 'n1', to: 'n2' };
  let round = -1;
  await hold.begin([link]);
  const waitForRound = async (): Promise<number> => {
    await eventually('data on the link', async () => {
      round++;
      return (await hold.advance([])).length > 0;
    });
    return round;
  };
  return { hold, link, waitForRound };
}

describe.skipIf(detectNamespaces().tools === undefined)('nodes in network namespaces', () => {
  it('keep their distance under and after a fault, and its probes are not traffic', async () => {
    await using cluster = await startOnStage({ nodes, system: createDialers() });
    const { network } = cluster;
    if (!isImpairable(network)) throw new Error('expected links that can be impaired');
    const link = { from: 'n1', to: 'n2' };
    const fault = { ...link, loss: 0, duplication: 0, slowMs: 0, delayMs: 50 };
    const measureMs = async () => (await network.distances!.measureMs([link]))[0];
    await network.distances!.set(listRoundTrips({ rttMs: 80 }, nodes));
    await network.impair([{ ...fault, afterMs: 3_600_000 }]);
    expect(await measureMs()).toBeGreaterThanOrEqual(80);
    expect(await network.countImpairments?.()).toMatchObject({ delayed: 0 });
    await network.impair([fault]);
    expect(await measureMs()).toBeGreaterThanOrEqual(130);
    await network.impair([]);
    expect(await measureMs()).toBeGreaterThanOrEqual(80);
    expect(await network.carried?.()).toBe(0);
  });

  it('get held datagrams only when they are released, and never get lost ones', async () => {
    await using cluster = await startOnStage({ nodes, system: createDialers() });
    const [n1, n2, n3] = listNodes(cluster);
    await waitForNodes(cluster);
    const { hold, link, waitForRound } = await holdFirstLink(cluster);
    const rounds: number[] = [];
    for (const message of ['lost', 'late', 'last']) {
      await send(n1, n2, message);
      rounds.push(await waitForRound());
    }
    await send(n3, n2, 'free');
    await waitForDatagram(n2, 'free');
    expect(await ask(n2, 'received')).not.toMatch(/lost|late|last/);
    await hold.advance([
      { ...link, round: rounds[0]!, isLost: true },
      { ...link, round: rounds[1]!, isLost: false },
    ]);
    await waitForDatagram(n2, 'late');
    expect(await ask(n2, 'received')).not.toMatch(/lost|last/);
    await hold.end();
    await waitForDatagram(n2, 'last');
    expect(await ask(n2, 'received')).not.toContain('lost');
  });

  it.each([false, true])('answer a held request unless it is lost (%s)', async (isLost) => {
    await using cluster = await startOnStage({ nodes, system: createDialers() });
    const [n1, n2] = listNodes(cluster);
    await waitForNodes(cluster);
    const { hold, link, waitForRound } = await holdFirstLink(cluster);
    const answer = dial(n1, addressOf(n2));
    await hold.advance([{ ...link, round: await waitForRound(), isLost }]);
    await hold.end();
    expect(await answer).toMatch(isLost ? /ECONNRESET/ : /n2/);
  });

  it('do not keep a packet in its socket while it covers a distance, which would slow TCP down', async () => {
    await using cluster = await startOnStage({ nodes, system: createDialers() });
    const [n1, n2] = listNodes(cluster);
    await waitForNodes(cluster);
    await send(n1, n2, 'near');
    await waitForDatagram(n2, 'near');
    await cluster.network.distances!.set(listRoundTrips({ rttMs: 400_000 }, nodes));
    await send(n1, n2, 'far');
    await eventually('an empty send buffer', async () => (await ask(n1, 'unsent')) === '0');
    expect(await ask(n2, 'received')).toBe('near');
  });

  it('are partitioned at the addresses that clients use, over TCP and UDP', async () => {
    await using cluster = await startOnStage({
      nodes,
      system: createDialers(),
      clientFaults: true,
    });
    const [n1, n2, n3] = listNodes(cluster);
    const { network } = cluster;
    await waitForNodes(cluster);
    expect(cluster.facts).toMatchObject({ network: 'namespaces', addressing: 'loopback' });
    expect(await dial(n1, addressOf(n2))).toBe('n2');
    await send(n1, n2, 'before');
    await waitForDatagram(n2, 'before');

    await network.apply({ cut: split(['n1'], ['n2']) });
    await send(n1, n2, 'during');
    await eventually('a dropped datagram', async () => (await network.dropped()) === 1);
    const stalled = dial(n1, addressOf(n2));
    await eventually('a dropped connection', async () => (await network.dropped())! > 1);
    expect(await dial(n1, addressOf(n3))).toBe('n3');

    await network.apply(healthyLinks);
    expect(await stalled).toBe('n2');
    await send(n1, n2, 'after');
    await waitForDatagram(n2, 'after');
    expect(await ask(n2, 'received')).toBe('before,after');

    await using client = createSocket('udp4');
    client.send('hello', addressOf(n3).port, addressOf(n3).host);
    expect(String((await once(client, 'message'))[0])).toBe('ack n3');

    await n3.kill();
    await expect(ask(n3, 'id')).rejects.toThrow('ECONNREFUSED');
    expect(await dial(n1, addressOf(n3))).toBe('ECONNREFUSED');
    if (!canCutClients(network)) throw new Error('expected client cuts');
    await network.cutClients(['n2', 'n3']);
    expect(await dial(n1, addressOf(n2))).toBe('n2');
    await network.cutClients([]);
    await n3.start();
    await eventually('n3 to serve', async () => (await dial(n1, addressOf(n3))) === 'n3');
  });

  it("reach the host's servers and each other's undeclared ports, and lose packets", async () => {
    await using database = await listenOnHost('127.0.0.1');
    await using extra = await reservePorts(1);
    await using cluster = await startOnStage({
      nodes,
      system: createDialers(),
      linkImpairments: true,
    });
    const [n1, n2] = listNodes(cluster);
    await waitForNodes(cluster);
    const { port } = database.address() as AddressInfo;
    expect(await dial(n1, { host: '127.0.0.1', port })).toBe('database');
    expect(await dial(n2, { host: 'localhost', port })).toBe('database');

    const undeclared = { host: '127.0.0.1', port: extra.ports[0]! };
    await ask(n2, `listen ${undeclared.host} ${undeclared.port}`);
    expect(await dial(n1, undeclared)).toBe('extra n2');

    const { network } = cluster;
    if (!isImpairable(network)) throw new Error('expected impairments');
    await network.impair([{ from: 'n1', to: 'n2', loss: 1, duplication: 0, slowMs: 0 }]);
    await send(n1, n2, 'lost');
    await eventually('a lost packet', async () => (await network.countImpairments?.())?.lost === 1);
    await network.impair([{ from: 'n1', to: 'n2', loss: 0, duplication: 1, slowMs: 0 }]);
    await send(n1, n2, 'twice');
    await waitForDatagram(n2, 'twice,twice');
    expect(await dial(n1, addressOf(n2))).toBe('n2');
    expect(await ask(n2, 'received')).toBe('twice,twice');

    const replies = { from: 'n2', to: 'n1', loss: 0, duplication: 0, slowMs: 0 };
    await network.impair([{ ...replies, closes: 1 }]);
    expect(await dial(n1, addressOf(n2))).toBe('');
    await network.impair([{ ...replies, resets: 1 }]);
    expect(await dial(n1, addressOf(n2))).toBe('ECONNRESET');
  });

  it('reach a port with the first packet after it was opened, but not through a partition', async () => {
    await using extra = await reservePorts(3);
    await using cluster = await startOnStage({ nodes, system: createDialers() });
    const [n1, n2] = listNodes(cluster);
    await waitForNodes(cluster);
    expect(cluster.facts.newPorts).toBe('immediate');
    const host = '127.0.0.1';
    const [first, second, third] = extra.ports as [number, number, number];
    expect(await dial(n1, { host, port: first })).toBe('ECONNREFUSED');
    await using _database = await listenOnHost(host, first);
    expect(await dial(n1, { host, port: first })).toBe('database');

    await ask(n1, `send ${host} ${third} early`);
    // Held packets are released in order, so the datagram is gone after this refusal.
    expect(await dial(n1, { host, port: third })).toBe('ECONNREFUSED');
    for (const port of [third, second]) await ask(n2, `bind ${host} ${port}`);
    await ask(n1, `send ${host} ${second} new`);
    await waitForDatagram(n2, 'new');
    await ask(n1, `send ${host} ${third} again`);
    await waitForDatagram(n2, 'again');

    await cluster.network.apply({ cut: split(['n1'], ['n2']) });
    await ask(n2, `listen ${host} ${second}`);
    const stalled = dial(n1, { host, port: second });
    await eventually('a dropped connection', async () => (await cluster.network.dropped())! > 0);
    await cluster.network.apply(healthyLinks);
    expect(await stalled).toBe('extra n2');
  });

  it('get their own addresses and the declared port if they are never told a port', async () => {
    await using stage = await openStage();
    await using usual = await reservePorts(2);
    const port = usual.ports[0]!;
    const hosts: Record<string, string> = { n1: '0.0.0.0', n2: '127.0.0.1' };
    const system = createDialers({
      ports: [{ name: 'client', port, reachedBy: 'both' }],
      fixedPorts: 'auto',
      command: ({ id, host }) => [process.execPath, program, id, hosts[id] ?? host, `${port}`],
    });
    {
      await using _other = await listenOnHost('0.0.0.0', port);
      await expect(stage.start({ nodes, system })).rejects.toThrow(
        `expected port ${port} to be free`,
      );
    }
    await using cluster = await stage.start({ nodes, system, linkFaults: false });
    const addresses = cluster.nodes.map(addressOf);
    expect(addresses.map((address) => address.port)).toEqual([port, port, port]);
    await waitForNodes(cluster);
    for (const node of cluster.nodes) {
      expect(await Promise.all(addresses.map((address) => dial(node, address)))).toEqual(nodes);
    }
    const [n1, n2] = listNodes(cluster);
    const late = { host: addressOf(n2).host, port: usual.ports[1]! };
    await ask(n2, `listen 127.0.0.1 ${late.port}`);
    expect(await dial(n1, late)).toBe('extra n2');
  });

  it('are replaced with proxies if a node listens where its peers cannot reach it', async () => {
    const preload = `import { once } from 'node:events'; import { createServer } from 'node:net';
      await once(createServer().listen(0, '127.0.0.2'), 'listening');`;
    const NODE_OPTIONS = `--import=data:text/javascript,${encodeURIComponent(preload)}`;
    const system = createDialers({ environment: () => ({ NODE_OPTIONS }) });
    await using cluster = await startOnStage({ nodes, system });
    await waitForNodes(cluster);
    expect(cluster.facts).toMatchObject({
      network: 'proxies',
      networkFallback: expect.stringContaining('of 127.0.0.2') as string,
    });
  });

  it('stay reachable in a kept cluster until it is cleaned', async () => {
    await using stage = await openStage();
    const cluster = await stage.start({ nodes, system: createDialers(), keep: true });
    const [n1, n2] = listNodes(cluster);
    try {
      await waitForNodes(cluster);
      await cluster[Symbol.asyncDispose]();
      expect(await dial(n1, addressOf(n2))).toBe('n2');
    } finally {
      await localWorld(stage.stateDir).clean({ isAlive: () => false, includeKept: true });
    }
    await expect(ask(n1, 'id')).rejects.toThrow('ECONNREFUSED');
  });
});
