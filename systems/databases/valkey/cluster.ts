// cspell:ignore ADDSLOTSRANGE MYID
import type { Leadership } from '../../custom/definition.ts';
import type { Peer } from '../../custom/peer.ts';
import type { Replication } from '../lagging-failover.ts';
import { waitFor } from '../procedure.ts';
import { runCommand } from './connection.ts';
import type { ClusterPeer } from '../types.ts';

const slotCount = 16_384;

/** The reply to `ROLE`. Only a replica reports the address of its primary and the link's state. */
type Role = readonly [role: string, host?: string, port?: number, link?: string];

/** An element of the reply to `CLUSTER SLOTS`. */
type SlotRange = readonly [first: number, last: number, primary: readonly [string, number]];

/** Divides the slots among the first half of the nodes, and makes the others their replicas. */
export async function formCluster(nodes: readonly ClusterPeer[]): Promise<void> {
  const shardCount = Math.ceil(nodes.length / 2);
  const primaries = nodes.slice(0, shardCount);
  const replicas = nodes.slice(shardCount);
  const getFirstSlot = (shard: number): number => Math.floor((shard * slotCount) / shardCount);
  for (const node of primaries) {
    const range = [getFirstSlot(node.index), getFirstSlot(node.index + 1) - 1];
    await runCommand(node, 'CLUSTER', 'ADDSLOTSRANGE', ...range);
    await runCommand(node, 'CLUSTER', 'SET-CONFIG-EPOCH', node.index + 1);
  }
  // Introducing every pair is faster than gossip.
  for (const node of nodes) {
    for (const { internal } of nodes.slice(node.index + 1)) {
      const { host, port, ports } = internal;
      await runCommand(node, 'CLUSTER', 'MEET', host, port, ports.bus ?? 0);
    }
  }
  for (const [shard, replica] of replicas.entries()) {
    const primaryId = String(await runCommand(primaries[shard] as Peer, 'CLUSTER', 'MYID'));
    await waitFor(
      `${replica.id} to meet its primary`,
      async () => (await runCommand(replica, 'CLUSTER', 'REPLICATE', primaryId)) === 'OK',
    );
  }
  for (const node of nodes) {
    await waitFor(`${node.id} to be ready`, () => assertReady(node).then(() => true));
    // A primary votes only for a node that it knows as a replica.
    await waitFor(`${node.id} to know all replicas`, async () => {
      const members = String(await runCommand(node, 'CLUSTER', 'NODES'));
      return (members.match(/\bslave\b/g) ?? []).length === replicas.length;
    });
  }
}

/** Rejects unless the node sees all slots served and, if it is a replica, follows its primary. */
export async function assertReady(node: Peer): Promise<void> {
  const info = String(await runCommand(node, 'CLUSTER', 'INFO'));
  if (!info.includes('cluster_state:ok')) throw new Error('expected cluster_state:ok, got fail');
  const [role, , , link] = await fetchRole(node);
  if (role !== 'master' && link !== 'connected') {
    throw new Error(`expected the replica to be connected, its link is in the state ${link}`);
  }
}

/** Returns the address of each shard's primary as the node knows it, named by its first slot. */
export async function listPrimaries(node: Peer): Promise<Leadership> {
  const ranges = (await runCommand(node, 'CLUSTER', 'SLOTS')) as unknown as readonly SlotRange[];
  return ranges.map(([first, , [host, port]]) => ({ shard: first, leader: `${host}:${port}` }));
}

/** The replication within one shard. */
export const shardReplication: Replication = {
  async findReplicas(primary, others) {
    const primaryId = await runCommand(primary, 'CLUSTER', 'MYID');
    const followed = await Promise.all(others.map(fetchPrimaryId));
    return others.filter((_, at) => followed[at] === primaryId);
  },
  disconnectReplicas: (primary) => runCommand(primary, 'CLIENT', 'KILL', 'TYPE', 'replica'),
  isPrimary: async (node) => (await fetchRole(node))[0] === 'master',
};

/** Returns the cluster ID of the node's primary, or `-` if it is a primary itself. */
async function fetchPrimaryId(node: Peer): Promise<string | undefined> {
  const members = String(await runCommand(node, 'CLUSTER', 'NODES'));
  return /^\S+ \S+ myself\S* (\S+)/m.exec(members)?.[1];
}

async function fetchRole(node: Peer): Promise<Role> {
  return (await runCommand(node, 'ROLE')) as unknown as Role;
}
