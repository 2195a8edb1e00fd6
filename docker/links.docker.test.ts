// @module-tag gate
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { Cluster, Link, Node, Pausable } from '../core/cluster/cluster.ts';
import { eventually } from '../core/testing/eventually.ts';
import { linksBetween, split } from '../worlds/local/testing/heartbeats.ts';
import { askChatter, chatterOptions, startChatter, waitForChatter } from './testing/chatter.ts';
import { freshRunId } from './testing/leftovers.ts';

const ids = ['n1', 'n2', 'n3', 'n4', 'n5'];

const nameOf = ({ from, to }: Link) => `${from}→${to}`;

describe('the links of a cluster', () => {
  let cluster: Cluster;
  beforeAll(async () => {
    cluster = await startChatter(chatterOptions(freshRunId()));
  });
  afterAll(() => cluster[Symbol.asyncDispose]());
  beforeEach(async () => {
    await cluster.network.apply({ cut: [] });
  });

  const node = (id: string) => cluster.nodes.find((each) => each.id === id)! as Node & Pausable;

  /** The messages that the nodes received from each other, by link. */
  const heard = async (nodes: readonly string[] = ids) => {
    const statuses = await Promise.all(nodes.map((id) => askChatter(node(id))));
    return new Map(
      statuses.flatMap(({ id, heard }) =>
        Object.entries(heard).map(([from, count]) => [nameOf({ from, to: id }), count] as const),
      ),
    );
  };

  /** Waits for messages on every link that should work, and returns the links that carried none. */
  const silentLinks = async (expected: readonly Link[], nodes: readonly string[] = ids) => {
    const silent = new Set(expected.map(nameOf));
    const before = await heard(nodes);
    const hasPassed = ([link, count]: readonly [string, number]) =>
      silent.has(link) || count >= (before.get(link) ?? 0) + 5;
    const after = await eventually(`greetings over all links but ${[...silent].join(', ')}`, () =>
      heard(nodes).then((now) => [...now].every(hasPassed) && now),
    );
    return [...after].filter(([link, count]) => count === before.get(link)).map(([link]) => link);
  };

  it.each<[string, readonly Link[]]>([
    ['healed: every node hears every other', []],
    ['a majority and a minority', split(['n1', 'n2', 'n3'], ['n4', 'n5'])],
    ['one node alone', split(['n3'], ['n1', 'n2', 'n4', 'n5'])],
    ['one way only: n1 hears n2, n2 does not hear n1', [{ from: 'n1', to: 'n2' }]],
    ['a bridge: n3 is in touch with both sides', split(['n1', 'n2'], ['n4', 'n5'])],
    ['a ring of majorities', ids.flatMap((id, at) => split([id], [ids[(at + 2) % 5]!]))],
    ['everything', linksBetween(ids, ids)],
  ])('carry or block the traffic of the nodes as configured: %s', async (_, cut) => {
    const evidence = await cluster.network.apply({ cut });
    expect(evidence).toMatchObject({ probes: 20, mechanism: 'nft' });
    const silent = await silentLinks(cut);
    expect(new Set(silent)).toEqual(new Set(cut.map(nameOf)));
  });

  it('reflect only the last state', async () => {
    await cluster.network.apply({ cut: split(['n1'], ['n2']) });
    await cluster.network.apply({ cut: split(['n3'], ['n4']) });
    await cluster.network.apply({ cut: split(['n3'], ['n4']) });
    expect(new Set(await silentLinks(split(['n3'], ['n4'])))).toEqual(new Set(['n3→n4', 'n4→n3']));
    await cluster.network.apply({ cut: [] });
    await cluster.network.apply({ cut: [] });
    expect(await silentLinks([])).toEqual([]);
  });

  it('apply concurrent changes in sequence', async () => {
    const states = ids.slice(1).map((id) => ({ cut: split(['n1'], [id]) }));
    const all = await Promise.all(states.map((state) => cluster.network.apply(state)));
    expect(all.map((evidence) => evidence.probes)).toEqual([20, 20, 20, 20]);
    expect(new Set(await silentLinks(states.at(-1)!.cut))).toEqual(new Set(['n1→n5', 'n5→n1']));
  });

  it('count dropped packets, excluding probes', async () => {
    const dropped = async () => (await cluster.network.dropped()) ?? NaN;
    const before = await dropped();
    await cluster.network.apply({ cut: [] });
    expect(await dropped()).toBe(before);
    await cluster.network.apply({ cut: [{ from: 'n1', to: 'n2' }] });
    await eventually('dropped greetings', async () => (await dropped()) > before + 10);
    const during = await dropped();
    await cluster.network.apply({ cut: [] });
    const after = await dropped();
    expect(after).toBeGreaterThanOrEqual(during);
    await silentLinks([]);
    expect(await dropped()).toBe(after);
  });

  it('can change while nodes are dead or paused, and persist when they recover', async () => {
    await node('n1').kill();
    await node('n2').pause();
    const cut = split(['n1', 'n2'], ['n3', 'n4', 'n5']);
    expect(await cluster.network.apply({ cut })).toMatchObject({ probes: 20 });
    await node('n2').resume();
    await node('n1').start();
    await waitForChatter(node('n1'));
    expect(new Set(await silentLinks(cut))).toEqual(new Set(cut.map(nameOf)));
  });

  it('never block clients, whatever is cut', async () => {
    await cluster.network.apply({ cut: linksBetween(ids, ids) });
    const statuses = await Promise.all(cluster.nodes.map((each) => askChatter(each)));
    expect(statuses.map((status) => status.id)).toEqual(ids);
  });

  it('count what each link delivers and what it blocks', async () => {
    const count = async (from: string, to: string) => {
      const traffic = (await cluster.network.traffic?.()) ?? [];
      return traffic.find((link) => link.from === from && link.to === to)!;
    };
    const cut = [{ from: 'n1', to: 'n2' }];
    await cluster.network.apply({ cut });
    const before = { cut: await count('n1', 'n2'), healthy: await count('n3', 'n2') };
    await silentLinks(cut);
    const after = { cut: await count('n1', 'n2'), healthy: await count('n3', 'n2') };
    expect(after.cut.blocked).toBeGreaterThan(before.cut.blocked);
    expect(after.cut.delivered).toBe(before.cut.delivered);
    expect(after.healthy.delivered).toBeGreaterThan(before.healthy.delivered);
    expect(after.healthy.blocked).toBe(before.healthy.blocked);
  });

  it('reject links between unknown nodes, naming them', async () => {
    const cut = [{ from: 'n1', to: 'n9' }];
    await expect(cluster.network.apply({ cut })).rejects.toThrow('n1, n2, n3, n4, n5, got n1→n9');
  });
});
