import { expect, it } from 'vitest';
import type { Json } from '../../core/json.ts';
import { eventually } from '../../core/testing/eventually.ts';
import { chord } from './chord.ts';
import { localCluster } from '../testing/local-cluster.ts';

const op = (name: string, key: number, value: Json = null) => ({ op: name, key, value });

it('every node finds the same owner for each key, even after all were killed', async () => {
  await using cluster = await localCluster(chord);
  const settled = (): Promise<boolean> =>
    eventually('all nodes to be in place', async () => {
      const statuses = await Promise.all(cluster.nodes.map((node) => cluster.status(node)));
      return statuses.every((status) => status?.role === 'equal') ? true : undefined;
    });
  const [first] = cluster.nodes;
  const keys = [1, 2, 3, 4, 5];
  await settled();
  for (const key of keys) {
    expect(await cluster.once(first!, op('put', key, `v${key}`))).toMatchObject({ phase: 'ok' });
  }
  await Promise.all(cluster.nodes.map((node) => node.kill()));
  await Promise.all(cluster.nodes.map((node) => node.start()));
  await settled();
  for (const key of keys) {
    const owners = new Set<unknown>();
    for (const node of cluster.nodes) {
      const value = { phase: 'ok', value: `v${key}` };
      expect(await cluster.once(node, op('get', key))).toEqual(value);
      const found = await cluster.once(node, op('lookup', key));
      owners.add((found as { readonly value?: { readonly owner: string } }).value?.owner);
    }
    expect([owners.size, owners.has(undefined)]).toEqual([1, false]);
  }
});
