import { isLinux } from '../../core/host/platform.ts';
import type { StartingNode } from '../custom/peer.ts';

/**
 * A marker in the old primary's configuration, which makes it restart as a replica of the new one.
 */
export const demoted = 'demoted';

/** The contents of `pg_hba.conf`. */
export const accessRules = [
  'local all all trust',
  'host all all all trust',
  'host replication all all trust',
].join('\n');

/** Sets `$as`. A server refuses to run as root, and its user cannot enter every directory of root's. */
export const runAs = (owner: string, options = ''): string => `
as=
if [ "$(id -u)" = 0 ]; then
  owner=${owner}
  id $owner >/dev/null 2>&1 || owner=nobody
  chown -R $owner .
  entry='--inh-caps=+dac_override --ambient-caps=+dac_override ${options}'
  as="setpriv --reuid=$owner --regid=$(id -g $owner) --clear-groups $entry env HOME=/tmp"
fi`;

/** Prefers the server on PATH to Debian's. If that is a link, the other tools of its version are beside its target. */
export const asPostgres = `
command -v postgres >/dev/null || for bin in /usr/lib/postgresql/*/bin; do PATH=$bin:$PATH; done
server=$(command -v postgres) && PATH=$(dirname "$(readlink -f "$server")"):$PATH
${runAs('postgres')}`;

/**
 * Initialization may be killed midway, so the data directory is renamed into place only when
 * complete. The first node initializes the data. The others, and a demoted primary, copy it from
 * the primary.
 */
export function createStartScript(user: string, initdbOptions = '--locale=C'): string {
  return `
cd -P "$1" || exit
${asPostgres}
# On macOS, the server exits without a valid locale. The C locale folds only ASCII letters.
export LC_ALL=$(locale -a | grep -ixE -m 1 '(C|en_US).utf-?8' || echo C)
# After a kill its children go on for a moment, and no other server may start meanwhile.
while [ -e data ] && ls -l /proc/[0-9]*/cwd 2>/dev/null | grep -q "$PWD/data$"; do sleep 0.1; done
if grep -qs ${demoted} data/postgresql.auto.conf; then rm -rf old; mv data old; fi
while [ ! -e data ]; do
  rm -rf new
  if [ "$2" = 0 ] && [ ! -e old ]; then
    $as initdb -D new -U ${user} --auth=trust -E UTF8 ${initdbOptions} >initdb.log && mv new data || exit
  else
    $as pg_basebackup -d "$3" -U ${user} -D new -R -X stream -c fast && mv new data || sleep 0.2
  fi
done
shift 3
exec $as postgres -D data "$@"`;
}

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

/** Returns the arguments of a node's server, with further settings. */
export function listServerArguments(
  { dataDir, host, port }: Pick<StartingNode, 'dataDir' | 'host' | 'port'>,
  more: Readonly<Record<string, string | undefined>> = {},
): readonly string[] {
  const own = { listen_addresses: host, port, hba_file: `${dataDir}/access.conf` };
  const settings = Object.entries({ ...serverOptions, ...own, ...more });
  return settings.flatMap(([name, value]) => ['-c', `${name}=${value}`]);
}
