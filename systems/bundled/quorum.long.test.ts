import { describe, expect, it } from 'vitest';
import { healthyLinks } from '../../core/cluster/cluster.ts';
import type { Op, Outcome } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';
import { eventually } from '../../core/testing/eventually.ts';
import { quorum } from './quorum.ts';
import { type LocalCluster, localCluster } from '../testing/local-cluster.ts';

const op = (name: string, value: Json = null): Op => ({ op: name, key: 'k', value });

/** Waits until all nodes serve requests. */
async function started(settings = {}): Promise<LocalCluster> {
  const cluster = await localCluster(quorum, settings);
  for (const node of cluster.nodes) {
    await eventually(`${node.id} to serve`, async () => (await cluster.status(node)) !== null);
  }
  return cluster;
}

function valuesOf(cluster: LocalCluster): Promise<Outcome[]> {
  return Promise.all(cluster.nodes.map((node) => cluster.once(node, op('read'))));
}

describe('quorum, as three processes,', () => {
  it('every node sees a write made through any node', async () => {
    await using cluster = await started();
    for (const node of cluster.nodes) {
      expect(await cluster.once(node, op('write', node.id))).toMatchObject({ phase: 'ok' });
      const value = { phase: 'ok', value: node.id };
      expect(await valuesOf(cluster)).toEqual([value, value, value]);
      expect(await cluster.once(node, op('delete'))).toMatchObject({ phase: 'ok' });
      const none = { phase: 'ok', value: null };
      expect(await valuesOf(cluster)).toEqual([none, none, none]);
    }
  });

  it('keeps acknowledged writes when all nodes are killed', async () => {
    await using cluster = await started({ snapshotEntries: '20' });
    const [first] = cluster.nodes;
    for (let value = 1; value <= 50; value++) {
      expect(await cluster.once(first!, op('write', value))).toMatchObject({ phase: 'ok' });
    }
    expect((await cluster.status(first!))?.counters?.snapshotsTaken).toBeGreaterThan(0);
    await Promise.all(cluster.nodes.map((node) => node.kill()));
    await Promise.all(cluster.nodes.map((node) => node.start()));
    const value = { phase: 'ok', value: 50 };
    await eventually('the nodes to be back', async () => {
      // A node that is not listening yet refuses the connection.
      const values = await valuesOf(cluster).catch(() => []);
      return values.length > 0 && values.every(({ phase }) => phase === 'ok');
    });
    expect(await valuesOf(cluster)).toEqual([value, value, value]);
  });

  it('rejects requests on an isolated node, and stays available on the others', async () => {
    await using cluster = await started();
    const [alone, ...others] = cluster.nodes;
    const cut = others.flatMap(({ id }) => [
      { from: id, to: alone!.id },
      { from: alone!.id, to: id },
    ]);
    await cluster.network.apply({ cut });
    expect(await cluster.once(others[0]!, op('write', 'new'))).toMatchObject({ phase: 'ok' });
    for (const each of [op('read'), op('write', 'lost')]) {
      const refused = { phase: 'fail', error: expect.stringContaining('NOQUORUM') as string };
      expect(await cluster.once(alone!, each)).toMatchObject(refused);
    }
    await cluster.network.apply(healthyLinks);
    await eventually('the node to read what it missed', async () => {
      const read = await cluster.once(alone!, op('read'));
      return read.phase === 'ok' && read.value === 'new';
    });
  });
});
