import { isLinux } from '../../core/platform.ts';
import { defineSystem } from '../custom/definition.ts';
import { consistency } from './consistency.ts';
import { waitFor } from './procedure.ts';
import { postgresqlClient, schema } from './postgresql-client.ts';
import { type Postgresql, queryOnce, user } from './postgresql-connection.ts';
import { demoted, failover } from './postgresql-failover.ts';

/**
 * Sets `$as`. The server refuses to run as root, and its user cannot enter every directory of
 * root's.
 */
export const asPostgres = `
PATH=$(ls -d /usr/lib/postgresql/*/bin | tail -n 1):$PATH
as=
if [ "$(id -u)" = 0 ]; then
  chown -R postgres .
  entry='--inh-caps=+dac_override --ambient-caps=+dac_override'
  as="setpriv --reuid=postgres --regid=postgres --clear-groups $entry env HOME=/tmp"
fi`;

/**
 * Initialization may be killed midway, so the data directory is renamed into place only when
 * complete. The first node initializes the data. The others, and a demoted primary, copy it from
 * the primary.
 */
const start = `
cd "$1" || exit
${asPostgres}
# After a kill its children go on for a moment, and no other server may start meanwhile.
while [ -e data ] && ls -l /proc/[0-9]*/cwd 2>/dev/null | grep -q "$PWD/data$"; do sleep 0.1; done
if grep -qs ${demoted} data/postgresql.auto.conf; then rm -rf old; mv data old; fi
while [ ! -e data ]; do
  rm -rf new
  if [ "$2" = 0 ] && [ ! -e old ]; then
    $as initdb -D new -U ${user} --auth=trust -E UTF8 --locale=C >initdb.log && mv new data || exit
  else
    $as pg_basebackup -d "$3" -U ${user} -D new -R -X stream -c fast && mv new data || sleep 0.2
  fi
done
shift 3
exec $as postgres -D data "$@"`;

export const serverOptions = {
  unix_socket_directories: '',
  // Crash recovery syncs about a thousand files first. On Linux, `syncfs` does that in one call.
  recovery_init_sync_method: isLinux() ? 'syncfs' : 'fsync',
  // Deadlocks are frequent, because transactions access the same keys in different orders.
  deadlock_timeout: '10ms',
  client_connection_check_interval: '500ms',
  wal_retrieve_retry_interval: '300ms',
  wal_keep_size: '128MB',
  // A killed server would leave its segments in /dev/shm.
  dynamic_shared_memory_type: 'mmap',
};

export const postgresqlSettings = {
  isolation: {
    choice: ['serializable', 'repeatable-read', 'read-committed'],
    description: 'The isolation level that clients request.',
  },
  consistency,
  target_session_attrs: {
    choice: ['any', 'primary'],
    description:
      'Whether clients connect to any server, so that standbys serve reads, or only to the primary.',
  },
  statements: {
    choice: ['many', 'one'],
    description:
      'Whether a transaction is sent as one statement per step, or as a single function call.',
  },
  cache: {
    choice: ['1', '20'],
    description: 'How many sequence values each session caches.',
  },
} as const;

export const postgresql = defineSystem<Postgresql>({
  name: 'postgresql',
  summary: 'PostgreSQL 15; with more than one node, the others are hot standbys.',
  nodes: 1,
  image: 'postgres:15',
  packages: ['postgresql'],
  port: 5432,
  settings: {
    ...postgresqlSettings,
    synchronous_commit: {
      choice: ['local', 'on', 'remote_apply', 'off'],
      description:
        'What a commit waits for: the local disk (local), also the disk of one standby (on), replay on that standby (remote_apply), or nothing (off).',
    },
    local_sessions: {
      choice: ['none', 'half'],
      description: 'How many sessions set synchronous_commit=local for themselves.',
    },
    fsync: { choice: ['on', 'off'], description: 'Whether a commit waits for the disk.' },
  },
  files: () => ({
    'access.conf': [
      'local all all trust',
      'host all all all trust',
      'host replication all all trust',
    ].join('\n'),
  }),
  command({ index, peers, dataDir, host, port, settings }) {
    const hosts = peers.map((each) => each.host);
    const ports = peers.map((each) => each.port);
    const origin = `host=${hosts.join()} port=${ports.join()} target_session_attrs=primary connect_timeout=2`;
    const options = {
      ...serverOptions,
      listen_addresses: host,
      port,
      hba_file: `${dataDir}/access.conf`,
      fsync: settings.fsync,
      synchronous_commit: settings.synchronous_commit,
      synchronous_standby_names: peers.length === 0 ? '' : 'ANY 1 (*)',
    };
    return [
      'sh',
      '-c',
      start,
      'sh',
      dataDir,
      String(index),
      origin,
      ...Object.entries(options).flatMap(([name, value]) => ['-c', `${name}=${value}`]),
    ];
  },
  nemeses: [failover],
  leader: async (node) => (await queryOnce(node, 'select pg_is_in_recovery()')) === false,
  async setup([first, ...standbys]) {
    if (first === undefined) return;
    await waitFor('the primary to answer', () => queryOnce(first, schema).then(() => true));
    // With synchronous_commit=off, the table is not on disk yet.
    await queryOnce(first, 'checkpoint');
    for (const each of standbys) {
      await waitFor(`${each.id} to follow`, () =>
        queryOnce(each, 'table objects').then(() => true),
      );
    }
  },
  client: postgresqlClient,
});
