import { expect, it } from 'vitest';
import type { Json } from '../../core/json.ts';
import { eventually } from '../../core/testing/eventually.ts';
import { balancer } from './balancer.ts';
import { localCluster } from '../testing/local-cluster.ts';

it('a request accepted by any node is visible through all nodes, even after all were killed', async () => {
  await using cluster = await localCluster(balancer, { policy: 'round-robin' });
  const { nodes } = cluster;
  const readBy = (node: (typeof nodes)[number]): Promise<Json> =>
    eventually(`${node.id} to read`, async () => {
      const read = await cluster
        .once(node, { op: 'read', key: 'k', value: null })
        .catch(() => null);
      return read?.phase === 'ok' ? { read: read.value } : undefined;
    }).then(({ read }) => read);
  const added = Array.from({ length: 12 }, (_, value) => value);
  for (const node of nodes) await readBy(node);
  for (const value of added) {
    const node = nodes[value % nodes.length]!;
    expect(await cluster.once(node, { op: 'add', key: 'k', value })).toMatchObject({ phase: 'ok' });
  }
  await Promise.all(nodes.map((node) => node.kill()));
  await Promise.all(nodes.map((node) => node.start()));
  for (const node of nodes) {
    const read = (await readBy(node)) as number[];
    expect(read.toSorted((one, other) => one - other)).toEqual(added);
  }
  for (const node of nodes) {
    const { counters } = (await cluster.status(node))!;
    expect(counters?.carriedOut).toBeGreaterThan(0);
  }
});
