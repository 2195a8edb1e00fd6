import { describe, expect, it } from 'vitest';
import { eventually } from '../../core/testing/eventually.ts';
import type { Node } from '../../core/cluster/cluster.ts';
import { healthyLinks } from '../../core/cluster/cluster.ts';
import type { Op } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';
import { bundledSystems as systems } from '../index.ts';
import { type LocalCluster, localCluster } from '../testing/local-cluster.ts';

const op = (name: string, value: Json = null, key: string | number = 'k'): Op => ({
  op: name,
  key,
  value,
});
const ok = (value: Json): { phase: 'ok'; value: Json } => ({ phase: 'ok', value });

/** Retries until the operation succeeds, since an election may be in progress. */
async function insist(cluster: LocalCluster, node: Node, wanted: Op): Promise<Json> {
  return eventually(`${wanted.op} at ${node.id} to be ok`, async () => {
    const outcome = await cluster.once(node, wanted).catch(() => null);
    return outcome?.phase === 'ok' ? outcome.value : undefined;
  });
}

function others(cluster: LocalCluster, node: Node): readonly [Node, Node] {
  const [one, other] = cluster.nodes.filter(({ id }) => id !== node.id);
  return [one!, other!];
}

async function expectEveryOperationServed(cluster: LocalCluster): Promise<void> {
  await cluster.leader();
  for (const node of cluster.nodes) {
    await insist(cluster, node, op('read'));
    await using client = await cluster.client(node);
    const key = `of ${node.id} ☃`;
    const results = [];
    const steps: [string, Json][] = [
      ['read', null],
      ['cas', [null, 1]],
      ['cas', [null, 2]],
      ['cas', [1, { a: 'é' }]],
      ['cas', [1, 2]],
      ['read', null],
      ['write', 7],
      ['add-and-get', 1],
      ['read', null],
      ['delete', null],
      ['append', 'x'],
      ['append', [1]],
      ['read', null],
      ['add-and-get', 1],
      [
        'txn',
        [
          ['w', key, 'y'],
          ['append', `${key}'s`, 1],
          ['r', key, null],
        ],
      ],
    ] as [string, Json][];
    for (const [each, value] of steps) results.push(await client.invoke(op(each, value, key)));
    expect(results.map((each) => (each.phase === 'ok' ? each.value : each.error))).toEqual([
      null,
      [null, 1],
      'CASFAIL the key exists',
      [1, { a: 'é' }],
      'CASFAIL the value is not the expected one',
      { a: 'é' },
      7,
      8,
      8,
      null,
      'x',
      [1],
      ['x', [1]],
      'WRONGTYPE the value is not an integer in range',
      [
        ['w', key, 'y'],
        ['append', `${key}'s`, 1],
        ['r', key, 'y'],
      ],
    ]);
  }
}

/** The systems that have a leader and a log. */
const logSystems = Object.values(systems).filter(({ driver }) => driver.operations.includes('txn'));

describe.each(logSystems)('$name, as three processes,', (system) => {
  const has = (setting: string): boolean => system.settings.some((each) => each.name === setting);

  it('survives the loss of its leader, which catches up after a restart', async () => {
    await using cluster = await localCluster(system);
    const leader = await cluster.leader();
    const [one, other] = others(cluster, leader);
    await insist(cluster, one, op('write', 1));
    await leader.kill();
    expect(await cluster.once(one, op('read')).then(({ phase }) => phase)).not.toBe('info');
    await insist(cluster, one, op('write', 2));
    expect(await insist(cluster, other, op('read'))).toBe(2);
    await leader.start();
    expect(await insist(cluster, leader, op('read'))).toBe(2);
    const applied = (await cluster.status(await cluster.leader()))?.appliedIndex ?? 0;
    await eventually('the old leader to apply what it missed', async () => {
      const status = await cluster.status(leader);
      return (status?.appliedIndex ?? -1) >= applied ? true : undefined;
    });
  });

  it('serves every operation through every node, and keeps acknowledged writes when all nodes are killed', async () => {
    await using cluster = await localCluster(system, { snapshotEntries: '20' });
    await expectEveryOperationServed(cluster);

    const [first] = cluster.nodes;
    await insist(cluster, first!, op('write', 0));
    {
      await using client = await cluster.client(first!);
      for (let count = 1; count <= 50; count++) {
        expect(await client.invoke(op('add-and-get', 1))).toEqual(ok(count));
      }
    }
    const status = await cluster.status(await cluster.leader());
    expect(status?.counters?.snapshotsTaken).toBeGreaterThan(0);
    await Promise.all(cluster.nodes.map((node) => node.kill()));
    await Promise.all(cluster.nodes.map((node) => node.start()));
    for (const node of cluster.nodes) expect(await insist(cluster, node, op('read'))).toBe(50);
  });

  it.runIf(has('sessions'))(
    'counts every increment of a session once while leaders are killed',
    async () => {
      await using cluster = await localCluster(system, { sessions: 'on' });
      await cluster.leader();
      const counts = cluster.nodes.map(() => ({ ok: 0, open: 0 }));
      let isOver = false;
      const workers = cluster.nodes.map(async (node, at) => {
        await using client = await cluster.client(node);
        while (!isOver) {
          const { phase } = await client.invoke(op('add-and-get', 1));
          if (phase === 'ok') counts[at]!.ok += 1;
          if (phase === 'info') counts[at]!.open += 1;
        }
      });
      const acked = (): number => counts.reduce((sum, each) => sum + each.ok, 0);
      for (let round = 0; round < 3; round++) {
        const leader = await cluster.leader();
        const before = acked();
        await leader.kill();
        await eventually('increments without the leader', () =>
          Promise.resolve(acked() > before + 20 ? true : undefined),
        );
        await leader.start();
      }
      isOver = true;
      await Promise.all(workers);
      const total = Number(await insist(cluster, cluster.nodes[0]!, op('read')));
      const open = counts.reduce((sum, each) => sum + each.open, 0);
      expect(total).toBeGreaterThanOrEqual(acked());
      expect(total).toBeLessThanOrEqual(acked() + open);
    },
  );

  it.runIf('administer' in system.driver).each([
    ['local', ok('old')],
    ['index', { phase: 'fail' }],
  ])('responds to reads on an isolated node, with reads=%s, with %j', async (reads, outcome) => {
    await using cluster = await localCluster(system, {
      reads,
      requestTimeoutMs: '1000',
    });
    const leader = await cluster.leader();
    const [alone, other] = others(cluster, leader);
    await insist(cluster, leader, op('write', 'old'));
    await eventually('the node to have applied the write', async () => {
      const mine = await cluster.status(alone);
      const theirs = await cluster.status(leader);
      return mine !== null && mine.appliedIndex === theirs?.appliedIndex ? true : undefined;
    });
    const cut = [leader, other].flatMap((node) => [
      { from: node.id, to: alone.id },
      { from: alone.id, to: node.id },
    ]);
    await cluster.network.apply({ cut });
    await insist(cluster, leader, op('write', 'new'));
    expect(await cluster.once(alone, op('read'))).toMatchObject(outcome);
    expect(await cluster.once(alone, op('write', 'lost'))).toMatchObject({
      phase: expect.not.stringMatching('ok') as string,
    });
    await cluster.network.apply(healthyLinks);
    await eventually('the node to read what it missed', async () => {
      const read = await cluster.once(alone, op('read'));
      return read.phase === 'ok' && read.value !== 'old' ? true : undefined;
    });
  });

  it.runIf(has('forward'))('reports the leader if forwarding is off', async () => {
    await using cluster = await localCluster(system, { forward: 'off' });
    const leader = await cluster.leader();
    await insist(cluster, leader, op('write', 1));
    const [one] = others(cluster, leader);
    const error = await eventually('a refusal that names the leader', async () => {
      const outcome = await cluster.once(one, op('write', 2));
      return outcome.phase === 'fail' && outcome.error.includes(leader.id)
        ? outcome.error
        : undefined;
    });
    expect(error).toContain(`NOTLEADER ${leader.id}`);
  });
});
