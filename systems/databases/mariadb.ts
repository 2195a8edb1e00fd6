import { defineSystem } from '../custom/definition.ts';
import { consistency } from './consistency.ts';
import { mariadbClient } from './mariadb-client.ts';
import type { Mariadb } from './mariadb-connection.ts';
import { mariadbFiles, mariadbStartCommand } from './mariadb-start.ts';

/** Settings, named after MariaDB's variables. */
export const mariadbSettings = {
  isolation: {
    choice: ['serializable', 'repeatable-read', 'read-committed'],
    description: 'The isolation level that clients request.',
  },
  innodb_snapshot_isolation: {
    choice: ['OFF', 'ON'],
    description: 'Whether a transaction is aborted if it writes a row that changed after it began.',
  },
  innodb_flush_log_at_trx_commit: {
    choice: ['1', '2', '0'],
    description:
      'Whether a commit waits for the disk (1), for the operating system (2), or for nothing (0).',
  },
  innodb_lock_wait_timeout: {
    choice: ['1', '5', '50'],
    description: 'Seconds that a statement waits for a lock. Keep it below the client timeout.',
  },
  consistency,
} as const;

export const mariadb = defineSystem<Mariadb>({
  name: 'mariadb',
  summary: 'MariaDB 10.11, one server.',
  nodes: 1,
  image: 'mariadb:10.11',
  packages: ['mariadb-server'],
  port: 3306,
  settings: {
    ...mariadbSettings,
    log_bin: {
      choice: ['ON', 'OFF'],
      description:
        'Whether commits are written to the binary log, and synced, before they become visible.',
    },
  },
  files: (node) =>
    mariadbFiles(node, node.settings.log_bin === 'ON' ? { 'log-bin': 'log', sync_binlog: 1 } : {}),
  command: mariadbStartCommand,
  client: mariadbClient,
});
