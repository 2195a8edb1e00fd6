import { defineSystem } from '../custom/definition.ts';
import type { Peer, StartingNode } from '../custom/peer.ts';
import { mariadbClient } from './mariadb-client.ts';
import { type Mariadb, openMariadb } from './mariadb-connection.ts';
import { mariadbFiles, mariadbStartCommand } from './mariadb-start.ts';
import { mariadbSettings } from './mariadb.ts';
import { defineProcedure, waitFor } from './procedure.ts';

const bootstrap = defineProcedure({
  name: 'bootstrap',
  summary:
    'kills all nodes but one, and bootstraps the cluster from it (pc.bootstrap); the others then rejoin',
  needsLeader: false,
  async inject({ target, others }) {
    // A node that has just been resumed reports Synced until it learns that it was evicted.
    await waitFor('all nodes to be in one view', async () => {
      const views = [target, ...others].map((node) => readStatus(node, 'wsrep_cluster_conf_id'));
      return new Set(await Promise.all(views)).size === 1;
    });
    await waitUntilSynced([target, ...others]);
    await Promise.all(others.map(({ node }) => node.kill()));
    await waitFor(
      `${target.id} to be alone`,
      async () => (await readStatus(target, 'wsrep_cluster_size')) === '1',
    );
    await queryOnce(target, "set global wsrep_provider_options = 'pc.bootstrap=YES'");
    await waitUntilSynced([target]);
  },
  async heal({ others }) {
    for (const each of others) {
      await each.node.start();
      await waitUntilSynced([each]);
    }
  },
});

export const galera = defineSystem<Mariadb>({
  name: 'galera',
  summary: 'MariaDB 10.11 with Galera: multi-primary replication with one global commit order.',
  image: 'mariadb:10.11',
  packages: ['mariadb-server', 'galera-4', 'rsync'],
  sharesAddresses: true,
  // After all nodes have crashed, Galera may wait for an operator to bootstrap the cluster.
  fullRestart: false,
  port: { mariadb: 3306, group: 4567, increments: 4568, copies: 4444 },
  settings: {
    ...mariadbSettings,
    wsrep_sync_wait: {
      choice: ['7', '1', '0'],
      description:
        'Which statements wait until the node has applied all commits: reads (1), reads and writes (7), or none (0).',
    },
    clients: {
      choice: ['all', 'first'],
      description: 'Whether clients may use all nodes, or only the first.',
    },
  },
  files: (node) => mariadbFiles(node, replicationOptions(node)),
  command: mariadbStartCommand,
  nemeses: [bootstrap],
  // State transfer may take longer than dtest's readiness timeout.
  setup: waitUntilSynced,
  async ready(node) {
    const state = await readStatus(node, 'wsrep_local_state_comment');
    if (state !== 'Synced') throw new Error(`expected the node to be Synced, it is ${state}`);
  },
  client: {
    ...mariadbClient,
    async open(node) {
      if (node.settings.clients === 'first' && node.id !== 'n1') {
        throw new Error('clients use the first node only');
      }
      const server = await openMariadb(node, { isGalera: true });
      // A node outside the primary component rejects this too, which avoids sending it writes that
      // would be indeterminate.
      await server.query('select 1 from objects limit 1').catch((error: unknown) => {
        // The rejected connections of one partition would use up all that the node allows.
        server.close();
        throw error;
      });
      return server;
    },
  },
});

async function queryOnce(node: Peer, statement: string): Promise<readonly unknown[]> {
  const server = await openMariadb(node);
  const { rows } = await server.query(statement).finally(() => server.close());
  return rows[0] ?? [];
}

async function readStatus(node: Peer, name: string): Promise<string> {
  return String((await queryOnce(node, `show status like '${name}'`))[1]);
}

async function waitUntilSynced(nodes: readonly Peer[]): Promise<void> {
  for (const node of nodes) {
    await waitFor(
      `${node.id} to be Synced`,
      async () => (await readStatus(node, 'wsrep_local_state_comment')) === 'Synced',
    );
  }
}

function replicationOptions({
  index,
  nodes,
  host,
  ports,
  settings,
}: StartingNode): Readonly<Record<string, string | number>> {
  const advertisedHost = nodes[index]?.host;
  const provider = {
    'gmcast.listen_addr': `tcp://${host}:${ports.group}`,
    'ist.recv_addr': `${advertisedHost}:${ports.increments}`,
    'ist.recv_bind': `${host}:${ports.increments}`,
    'gcache.size': '32M',
    // Suspect a silent node after 1 s instead of 5 s.
    'evs.keepalive_period': 'PT0.3S',
    'evs.inactive_check_period': 'PT0.3S',
    'evs.suspect_timeout': 'PT1S',
    'evs.inactive_timeout': 'PT3S',
    'evs.install_timeout': 'PT3S',
  };
  return {
    binlog_format: 'ROW',
    innodb_autoinc_lock_mode: 2,
    wsrep_on: 'ON',
    wsrep_cluster_name: 'dtest',
    wsrep_cluster_address: `gcomm://${nodes.map((node) => `${node.host}:${node.ports.group}`).join()}`,
    wsrep_node_name: nodes[index]?.id ?? '',
    wsrep_node_address: `${advertisedHost}:${ports.group}`,
    wsrep_node_incoming_address: `${advertisedHost}:${nodes[index]?.port}`,
    wsrep_sst_method: 'rsync',
    wsrep_sst_receive_address: `${advertisedHost}:${ports.copies}`,
    wsrep_sync_wait: settings.wsrep_sync_wait ?? '',
    wsrep_provider_options: `"${Object.entries(provider)
      .map(([name, value]) => `${name}=${value}`)
      .join(';')}"`,
  };
}
