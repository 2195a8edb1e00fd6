import { defineSystem } from '../custom/definition.ts';
import type { StartingNode, Target } from '../custom/peer.ts';
import { defineProcedure } from './procedure.ts';
import { type Redis, openRedis, parseInfoFields } from './redis-connection.ts';
import { redisLocks } from './redis-locks.ts';
import { redisOperations } from './redis-operations.ts';

/** The name under which the Sentinels monitor the primary and its replicas. */
const group = 'dtest';

/** Redis and Sentinel rewrite their configuration files, which must survive a restart. */
const start = `
cd "$1"
[ -e redis.conf ] || cp first-redis.conf redis.conf
[ -e sentinel.conf ] || cp first-sentinel.conf sentinel.conf
redis-server sentinel.conf --sentinel &
exec redis-server redis.conf`;

const failover = defineProcedure({
  name: 'failover',
  summary: 'makes a Sentinel promote a replica while the primary is healthy (SENTINEL FAILOVER)',
  needsLeader: true,
  async inject({ target: { host, ports } }) {
    const sentinel = await openRedis({ host, port: ports.sentinel ?? 0 }, 5000);
    await sentinel.ask('SENTINEL', 'FAILOVER', group).finally(() => sentinel.close());
  },
});

export const redisSentinel = defineSystem<Redis>({
  name: 'redis-sentinel',
  summary: 'Redis 7 with replicas, and Sentinels for automatic failover.',
  image: 'redis:7.0',
  packages: ['redis-server'],
  sharesAddresses: true,
  command: ({ dataDir }) => ['sh', '-c', start, 'sh', dataDir],
  port: { redis: 6379, sentinel: 26379 },
  settings: {
    reads: {
      choice: ['primary', 'any'],
      description: 'Whether replicas also serve reads, which may be stale.',
    },
    wait: {
      choice: ['0', '1', '2'],
      description:
        'How many replicas must acknowledge a write before it counts as successful (WAIT).',
    },
    'min-replicas-to-write': {
      choice: ['0', '1'],
      description: 'How many replicas must be connected for the primary to accept writes.',
    },
    appendonly: {
      choice: ['no', 'yes'],
      description: 'Whether data is persisted across restarts.',
    },
    appendfsync: {
      choice: ['everysec', 'always'],
      description: 'How often the append-only file is synced.',
    },
    fencing: {
      choice: ['yes', 'no'],
      description: 'Whether the protected resource rejects stale fencing tokens.',
    },
    unlock: {
      choice: ['script', 'DEL'],
      description:
        'Whether a release deletes the lock only if the client still holds it (script), or unconditionally (DEL).',
    },
  },
  nemeses: [failover],
  files: (node) => ({
    'first-redis.conf': redisConfig(node),
    'first-sentinel.conf': sentinelConfig(node),
  }),
  leader: async (node) => {
    const info = await fetchInfo(node, 'replication');
    return info.role === 'master' ? true : `${info.master_host}:${info.master_port}`;
  },
  setup: async (nodes) => {
    for (const node of nodes) await assertDiscovered(node, nodes.length);
  },
  client: {
    open: openRedis,
    close: (redis) => redis.close(),
    ...redisOperations,
    ...redisLocks,
  },
});

function redisConfig({ index, nodes, dataDir, host, port, settings }: StartingNode): string {
  const [first] = nodes;
  return [
    `port ${port}`,
    `bind ${host}`,
    'protected-mode no',
    `dir ${dataDir}`,
    'save ""',
    `appendonly ${settings.appendonly}`,
    `appendfsync ${settings.appendfsync}`,
    `min-replicas-to-write ${settings['min-replicas-to-write']}`,
    'min-replicas-max-lag 1',
    'repl-diskless-sync-delay 0',
    `replica-announce-ip ${nodes[index]?.host}`,
    index === 0 ? '' : `replicaof ${first?.host} ${first?.port}`,
  ].join('\n');
}

function sentinelConfig({ index, nodes, dataDir, host, ports }: StartingNode): string {
  const [first, ...replicas] = nodes;
  const quorum = Math.floor(nodes.length / 2) + 1;
  return [
    `port ${ports.sentinel}`,
    `bind ${host}`,
    'protected-mode no',
    `dir ${dataDir}`,
    `sentinel announce-ip ${nodes[index]?.host}`,
    `sentinel monitor ${group} ${first?.host} ${first?.port} ${quorum}`,
    `sentinel down-after-milliseconds ${group} 1000`,
    `sentinel failover-timeout ${group} 6000`,
    // Listing the replicas avoids a wait of 10 s for the next INFO from the primary.
    ...replicas.map((each) => `sentinel known-replica ${group} ${each.host} ${each.port}`),
  ].join('\n');
}

/** A Sentinel cannot fail over until it has discovered its peers and the replicas. */
async function assertDiscovered({ id, host, ports }: Target, size: number): Promise<void> {
  const { master0: seen = '' } = await fetchInfo({ host, port: ports.sentinel ?? 0 }, 'sentinel');
  if (seen.endsWith(`slaves=${size - 1},sentinels=${size}`)) return;
  throw new Error(`expected the Sentinel of ${id} to know all nodes, got ${seen}`);
}

async function fetchInfo(
  node: Pick<Target, 'host' | 'port'>,
  section: string,
): Promise<Readonly<Record<string, string>>> {
  const redis = await openRedis(node);
  return parseInfoFields(String(await redis.ask('INFO', section).finally(() => redis.close())));
}
