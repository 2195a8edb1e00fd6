import type { Address } from '../../../core/cluster/cluster.ts';

/** Returns the command that starts a Redis server with an append-only file. */
export function createRedisCommand(
  { host, port }: Address,
  dataDir: string,
  fsync: string,
): readonly string[] {
  const options = {
    bind: host,
    port: String(port),
    'protected-mode': 'no',
    dir: dataDir,
    appendonly: 'yes',
    appendfsync: fsync,
    save: '',
    maxclients: '10000',
  };
  return [
    'redis-server',
    ...Object.entries(options).flatMap(([name, value]) => [`--${name}`, value]),
  ];
}
