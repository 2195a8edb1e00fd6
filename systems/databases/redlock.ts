import { defineSystem } from '../custom/definition.ts';
import type { StartingNode } from '../custom/peer.ts';
import { openRedis } from './redis-connection.ts';
import { type Redlock, redlockClient } from './redlock-client.ts';

const start = `
redis-server "$1/store.conf" &
exec redis-server "$1/lock.conf"`;

export const redlock = defineSystem<Redlock>({
  name: 'redlock',
  summary: 'Redlock: majority locks on independent Redis servers.',
  nodes: 5,
  image: 'redis:7.0',
  packages: ['redis-server'],
  nodesTalk: false,
  asksAllNodes: true,
  command: ({ dataDir }) => ['sh', '-c', start, 'sh', dataDir],
  port: { lock: 6379, store: 6380 },
  settings: {
    fencing: {
      choice: ['yes', 'no'],
      description: 'Whether the protected resource rejects stale fencing tokens.',
    },
    lockLeaseMs: {
      choice: 1000,
      description: 'The lease that clients request, in milliseconds (PX).',
    },
    appendonly: {
      choice: ['no', 'yes'],
      description: 'Whether locks are persisted across restarts.',
    },
  },
  files: (node) => ({
    'lock.conf': buildConfig(node, 'lock', node.settings.appendonly),
    'store.conf': buildConfig(node, 'store', 'yes'),
  }),
  ready: async ({ host, ports }) => {
    for (const port of Object.values(ports)) {
      const redis = await openRedis({ host, port });
      await redis.ask('PING').finally(() => redis.close());
    }
  },
  client: redlockClient,
});

function buildConfig(
  { dataDir, host, ports }: StartingNode,
  name: string,
  appendonly = 'no',
): string {
  return [
    `port ${ports[name]}`,
    `bind ${host}`,
    'protected-mode no',
    `dir ${dataDir}`,
    'save ""',
    `appendonly ${appendonly}`,
    `appenddirname ${name}`,
    'appendfsync always',
  ].join('\n');
}
