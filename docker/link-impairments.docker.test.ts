import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import {
  type Cluster,
  type LinkImpairments,
  canCutClients,
  isImpairable,
} from '../core/cluster/cluster.ts';
import { listRoundTrips } from '../core/cluster/geography.ts';
import { eventually } from '../core/testing/eventually.ts';
import { docker } from './index.ts';
import { chatterOptions } from './testing/chatter.ts';
import { freshRunId } from './testing/leftovers.ts';
import { askMeter, meter } from './testing/meter.ts';

interface Arrival {
  readonly number: number;
  readonly sentMs: number;
  readonly arrivedMs: number;
}

const count = 200;
const there = ['n1', 'n2'] as const;
const back = ['n2', 'n1'] as const;

describe('an impaired link', () => {
  let cluster: Cluster;
  beforeAll(async () => {
    const options = { ...chatterOptions(freshRunId()), system: meter, nodes: ['n1', 'n2'] };
    cluster = await docker.start({ ...options, linkImpairments: true });
    for (const node of cluster.nodes) {
      await eventually(`${node.id} to listen`, () => askMeter(node, 'forget').catch(() => false));
    }
  });
  afterAll(() => cluster[Symbol.asyncDispose]());
  afterEach(async () => {
    await impair(null);
  });

  const node = (id: string) => cluster.nodes.find((each) => each.id === id)!;

  /** Impairs only the link from n1 to n2. */
  const impair = async (impairments: Partial<LinkImpairments> | null) => {
    const { network } = cluster;
    if (!isImpairable(network)) throw new Error('expected links that can be impaired');
    const all = { from: 'n1', to: 'n2', loss: 0, duplication: 0, slowMs: 0, ...impairments };
    return network.impair(impairments === null ? [] : [all]);
  };

  const heardBy = (id: string) => askMeter<Arrival[]>(node(id), 'arrivals');
  const send = (id: string, first: number, many: number, bytes: number) =>
    askMeter(node(id), 'send', { first, count: many, bytes });

  /** Sends datagrams over a link, and returns those received in arrival order. */
  const arrivals = async (
    [from, to]: readonly [string, string],
    { loses = false, bytes = 100 } = {},
  ): Promise<Arrival[]> => {
    await askMeter(node(to), 'forget');
    await send(from, 0, count, bytes);
    const ask = () => heardBy(to);
    if (!loses)
      return eventually('all of them', () => ask().then((all) => all.length >= count && all));
    // Once a datagram sent after the heal has arrived, nothing is in flight.
    await impair(null);
    await send(from, count, 1, bytes);
    const all = await eventually('the last', () =>
      ask().then((now) => numbers(now).includes(count) && now),
    );
    return all.filter(({ number }) => number < count);
  };

  const waysMs = (all: readonly Arrival[]) => all.map((each) => each.arrivedMs - each.sentMs);
  const numbers = (all: readonly Arrival[]) => all.map(({ number }) => number);
  const isSorted = (all: readonly number[]) =>
    all.every((each, at) => at === 0 || each > all[at - 1]!);

  it('delays all packets one way, and none the other way', async () => {
    expect(await impair({ delayMs: 80 })).toMatchObject({ probes: 2 });
    const others = await arrivals(back);
    const all = await arrivals(there);
    expect(Math.min(...waysMs(all))).toBeGreaterThanOrEqual(80);
    expect(isSorted(numbers(all))).toBe(true);
    expect(Math.min(...waysMs(others))).toBeLessThan(80);
    expect([all.length, others.length]).toEqual([count, count]);
  });

  it('returns to its distance when a fault is healed', async () => {
    const distances = cluster.network.distances!;
    const roundTrips = listRoundTrips({ rttMs: 80 }, there);
    await distances.set(roundTrips);
    await impair({ delayMs: 50 });
    expect(Math.min(...(await distances.measureMs(roundTrips)))).toBeGreaterThanOrEqual(130);
    await impair(null);
    expect(Math.min(...waysMs(await arrivals(there)))).toBeGreaterThanOrEqual(40);
    await distances.set([]);
  });

  it('reorders packets if their delays differ', async () => {
    await impair({ slowMs: 100 });
    const all = await arrivals(there);
    expect(isSorted(numbers(all))).toBe(false);
    expect(new Set(numbers(all)).size).toBe(count);
  });

  it('drops about the configured fraction of packets', async () => {
    await impair({ loss: 0.3 });
    const { length } = await arrivals(there, { loses: true });
    // Six standard deviations around 140.
    expect(length).toBeGreaterThan(100);
    expect(length).toBeLessThan(180);
  });

  it('duplicates packets', async () => {
    await impair({ duplication: 0.3 });
    const all = await arrivals(there, { loses: true });
    expect(new Set(numbers(all)).size).toBe(count);
    expect(all.length).toBeGreaterThan(count + 20);
    expect(all.length).toBeLessThan(count + 100);
  });

  it('flips bits, which the receiver detects by checksum', async () => {
    const before = await askMeter<number>(node('n2'), 'badChecksums');
    await impair({ corruption: 0.5 });
    const { length } = await arrivals(there, { loses: true });
    expect(length).toBeLessThan(count - 40);
    const after = await askMeter<number>(node('n2'), 'badChecksums');
    expect(after - before).toBeGreaterThan(40);
  });

  it('limits bandwidth', async () => {
    await impair({ bytesPerSecond: 200_000 });
    const all = await arrivals(there, { bytes: 1000 });
    const lastedMs = all.at(-1)!.arrivedMs - all[0]!.arrivedMs;
    expect(lastedMs).toBeGreaterThan((1000 * 1000 * (all.length - 2)) / 200_000);
  });

  it('resets connections at both ends', async () => {
    const near = askMeter<string>(node('n1'), 'stream');
    const far = (verb: string) => askMeter<number | string | null>(node('n2'), verb);
    await eventually('the connection', async () => (await far('streams')) === 1);
    await impair({ resets: 0.5 });
    expect(await near).toMatch(/ECONNRESET|EPIPE/);
    await eventually(
      'the reset at the other end',
      async () => (await far('streamError')) === 'ECONNRESET',
    );
  });

  it('recovers after the heal, and reports the effects of its impairments', async () => {
    await impair({ delayMs: 80, loss: 0.5 });
    await impair(null);
    const all = await arrivals(there);
    expect(all).toHaveLength(count);
    expect(Math.min(...waysMs(all))).toBeLessThan(80);
    const { network } = cluster;
    const counts = isImpairable(network) ? await network.countImpairments?.() : undefined;
    expect(counts).toMatchObject({ resets: expect.any(Number) as number });
    expect(counts!.delayed).toBeGreaterThan(count);
    expect(counts!.lost).toBeGreaterThan(20);
  });

  it('does not affect clients, which can be cut off separately', async () => {
    const { network } = cluster;
    if (!canCutClients(network)) throw new Error('expected a network that can cut clients');
    await askMeter(node('n1'), 'forget');
    await network.cutClients(['n1']);
    let isAnswered = false;
    const asked = askMeter<Arrival[]>(node('n1'), 'arrivals').finally(() => (isAnswered = true));
    await send('n2', 0, count, 100);
    expect(isAnswered).toBe(false);
    await network.cutClients([]);
    expect(await asked).toHaveLength(count);
  });
});
