import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  type Cluster,
  type Link,
  healthyLinks,
  canCutClients,
} from '../../core/cluster/cluster.ts';
import { nodeIds } from '../../core/cluster/node-id.ts';
import { eventually } from '../../core/testing/eventually.ts';
import {
  ask,
  linkName,
  linksBetween,
  findLiveLinks,
  split,
  startOnStage,
} from './testing/heartbeats.ts';

const ids = nodeIds(5);
const everyLink = linksBetween(ids, ids);

function without(cut: readonly Link[]): Link[] {
  const names = new Set(cut.map(linkName));
  return everyLink.filter((link) => !names.has(linkName(link)));
}

/** Each node reaches a majority, and no two reach the same one (Jepsen's majorities ring). */
const ring = everyLink.filter(({ from, to }) => {
  const distance = Math.abs(ids.indexOf(from) - ids.indexOf(to));
  return distance === 2 || distance === 3;
});

describe('links of five processes', () => {
  let cluster: Cluster;

  beforeAll(async () => {
    cluster = await startOnStage();
  });
  afterAll(() => cluster[Symbol.asyncDispose]());

  it('initially carry heartbeats between all nodes', async () => {
    expect(await findLiveLinks(cluster.nodes, everyLink)).toEqual(everyLink.map(linkName).sort());
    expect(await cluster.network.dropped()).toBe(0);
  });

  it.each([
    { shape: 'majority and minority', cut: split(['n1', 'n2', 'n3'], ['n4', 'n5']) },
    { shape: 'one node alone', cut: split(['n3'], ['n1', 'n2', 'n4', 'n5']) },
    { shape: 'one way only', cut: [{ from: 'n1', to: 'n2' }] },
    { shape: 'inbound only', cut: linksBetween(['n1', 'n2', 'n3', 'n4'], ['n5']) },
    { shape: 'bridge', cut: split(['n1', 'n2'], ['n4', 'n5']) },
    { shape: 'ring', cut: ring },
    { shape: 'all links', cut: everyLink },
  ])('are cut in the topology: $shape', async ({ cut }) => {
    const evidence = await cluster.network.apply({ cut });
    expect(evidence).toMatchObject({ mechanism: 'proxy', probes: 40 });

    const healthy = without(cut);
    expect(await findLiveLinks(cluster.nodes, healthy)).toEqual(healthy.map(linkName).sort());
    expect(await cluster.network.dropped()).toBeGreaterThan(0);

    await cluster.network.apply(healthyLinks);
    expect(await findLiveLinks(cluster.nodes, everyLink)).toEqual(everyLink.map(linkName).sort());
  });
});

describe('clients', () => {
  it('can be cut off from a node that its peers still reach', async () => {
    await using cluster = await startOnStage({ nodes: nodeIds(3), clientFaults: true });
    const { nodes, network } = cluster;
    const [first, ...others] = nodes;
    if (!canCutClients(network)) throw new Error('expected proxies between clients and nodes');
    expect(await network.cutClients(['n1'])).toMatchObject({ probes: 18 });
    let answer = '';
    const asked = ask(first!, 'pid').then((pid) => (answer = pid));
    await eventually('the question to be held', async () => ((await network.dropped()) ?? 0) > 0);
    const toOthers = linksBetween(['n1'], ['n2', 'n3']);
    expect(await findLiveLinks(others, toOthers)).toEqual(
      expect.arrayContaining(toOthers.map(linkName)),
    );
    // Partitions are independent of client cuts, so healing one does not heal the other.
    await network.apply(healthyLinks);
    expect(answer).toBe('');
    await network.cutClients([]);
    expect(await asked).toMatch(/^\d+$/);
  });
});
