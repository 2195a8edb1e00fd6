import { clientAddress } from '../../../core/cluster/cluster.ts';
import { oneOf } from '../../../core/options/setting-kinds.ts';
import { readSettings } from '../../../core/options/settings.ts';
import type { System } from '../../../core/system/system.ts';
import { createLaunch, createTraits } from '../../../core/system/defaults.ts';
import { createRespClient } from '../../resp/client.ts';
import { openResp } from '../../resp/connection.ts';
import { createRespLoadClient } from '../../resp/load-client.ts';
import { operationNames } from '../../resp/operations.ts';
import { transactionNames } from '../../resp/transactions.ts';
import { createRedisCommand } from './command.ts';
import { inspectRedis } from './inspect.ts';
import { redisOperation } from './operations.ts';

const fsyncSetting = oneOf('fsync', {
  summary:
    'When the append-only file is synced: before each reply (always), once per second (everysec), or when the operating system decides (no).',
  values: ['always', 'everysec', 'no'],
  default: 'always',
});

/** A single Redis server without replicas: a baseline for one machine with an append-only file. */
export const redis: System = {
  name: 'redis',
  summary: 'A single Redis 7 server with an append-only file and no failover.',
  driver: {
    operations: [...operationNames, ...transactionNames],
    connect: (node, { timeoutMs, clock }) =>
      createRespClient({
        open: (withinMs) => openResp(clientAddress(node), withinMs),
        operation: redisOperation,
        clock,
        timeoutMs,
      }),
    createLoadClient: (target, options) =>
      createRespLoadClient(() => clientAddress(target), options),
    inspect: (node) => inspectRedis(node.id, clientAddress(node)),
  },
  traits: createTraits({
    maxNodes: 1,
    getDurability: (settings) =>
      readSettings([fsyncSetting], settings).fsync === 'always' ? 'synced' : 'unsynced',
  }),
  settings: [fsyncSetting],
  launch: createLaunch({
    ports: [{ name: 'client', port: 6379, reachedBy: 'clients' }],
    image: { kind: 'registry', reference: 'redis:7.0', packages: ['redis-server'] },
    command: ({ listen, dataDir }, settings) =>
      createRedisCommand(
        listen.client ?? { host: '127.0.0.1', port: 6379 },
        dataDir,
        readSettings([fsyncSetting], settings).fsync,
      ),
    program: {
      name: 'redis-server',
      remedy: 'Install it (on Debian: apt-get install redis-server), or use --world docker.',
    },
  }),
};
