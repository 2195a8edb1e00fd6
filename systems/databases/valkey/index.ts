import { defineSystem } from '../../custom/definition.ts';
import type { StartingNode } from '../../custom/peer.ts';
import { defineLaggingFailover } from '../lagging-failover.ts';
import type { Redis } from '../redis-connection.ts';
import { redisOperations } from '../redis-operations.ts';
import { assertReady, formCluster, listPrimaries, shardReplication } from './cluster.ts';
import { openValkeyCluster } from './connection.ts';

export const valkeyCluster = defineSystem<Redis>({
  name: 'valkey-cluster',
  summary: 'Valkey 9 in cluster mode: three shards, each with a primary and a replica.',
  image: 'valkey/valkey:9',
  packages: [],
  sharesAddresses: true,
  asksAllNodes: true,
  nodes: 6,
  port: { client: 6379, bus: 16379 },
  settings: {
    wait: {
      choice: ['0', '1'],
      description:
        'How many replicas must acknowledge a write before it counts as successful (WAIT).',
    },
    appendfsync: {
      choice: ['always', 'everysec'],
      description: 'How often the append-only file is synced.',
    },
  },
  command: ({ dataDir }) => ['valkey-server', `${dataDir}/valkey.conf`],
  files: (node) => ({ 'valkey.conf': buildConfig(node) }),
  setup: formCluster,
  ready: assertReady,
  leader: listPrimaries,
  nemeses: [defineLaggingFailover(shardReplication)],
  client: {
    open: openValkeyCluster,
    close: (cluster) => cluster.close(),
    ...redisOperations,
  },
});

function buildConfig({ index, nodes, host, port, ports, dataDir, settings }: StartingNode): string {
  return [
    `bind ${host}`,
    `port ${port}`,
    'protected-mode no',
    `dir ${JSON.stringify(dataDir)}`,
    'save ""',
    'appendonly yes',
    `appendfsync ${settings.appendfsync}`,
    'repl-diskless-sync-delay 0',
    'cluster-enabled yes',
    `cluster-port ${ports.bus}`,
    `cluster-announce-ip ${nodes[index]?.host}`,
    // The default is 15 s.
    'cluster-node-timeout 1500',
    // A replica stays with its shard, so that WAIT 1 covers every node that can be promoted.
    'cluster-allow-replica-migration no',
  ].join('\n');
}
