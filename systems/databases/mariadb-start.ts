import type { StartingNode } from '../custom/peer.ts';
import { database, user } from './mariadb-connection.ts';
import { runAs } from './postgresql-server.ts';

/** Where Debian, RPM and source packages install the Galera library. */
const galeraDirectories = [
  '/usr/lib/galera',
  '/usr/lib64/galera-4',
  '/usr/lib64/galera',
  '/usr/lib',
  '/usr/local/lib',
];

/**
 * Initialization may be killed midway, so the data directory is renamed into place only when
 * complete.
 *
 * In a cluster, the first node initializes the data and the others copy it. A killed node first
 * recovers its position from its log, so that it needs only an incremental transfer. A node whose
 * state transfer is interrupted exits and is restarted, as systemd would do.
 */
const start = `
cd "$1" || exit
# It reads no file that anybody may write to.
chmod go-w my.cnf
if grep -q ^wsrep_on my.cnf; then
  for provider in ${galeraDirectories.join(' ')}; do
    provider=$provider/libgalera_smm.so
    [ -e $provider ] && break
  done
  [ -e $provider ] || {
    echo "expected libgalera_smm.so in one of ${galeraDirectories.join(', ')}; install galera-4"
    exit 1
  }
  echo "wsrep_provider=$provider" >>my.cnf
fi
# The copying asks who the others are, though no name server answers where they are alone.
export RES_OPTIONS='timeout:1 attempts:1'
${runAs('mysql')}
server="$as mariadbd --defaults-file=$PWD/my.cnf"
if [ "$2" = 0 ] && [ ! -e data ]; then
  rm -rf new
  $as mariadb-install-db --defaults-file=$PWD/my.cnf --datadir=$PWD/new --skip-name-resolve \
    --auth-root-authentication-method=normal --skip-test-db --extra-file=$PWD/first.sql >install.log 2>&1 &&
    mv new data || { grep -i error install.log || cat install.log; exit 1; }
fi
[ "$3" = 1 ] && exec $server
mkdir -p data
[ "$(id -u)" = 0 ] && chown $owner data
if [ "$2" = 0 ] && [ ! -e data/grastate.dat ]; then $server --wsrep-new-cluster; fi
while :; do
  rm -f recovery.log
  [ -e data/ibdata1 ] && $server --wsrep-recover --log-error=$PWD/recovery.log
  at=$(sed -n 's/.*Recovered position: *//p' recovery.log 2>/dev/null | tail -n 1)
  $server \${at:+--wsrep-start-position=$at}
  sleep 1
done`;

/** Returns the command that starts a MariaDB node. */
export function mariadbStartCommand({ dataDir, index, nodes }: StartingNode): readonly string[] {
  return ['sh', '-c', start, 'sh', dataDir, String(index), String(nodes.length)];
}

/** Executed when the data directory is initialized. */
const initStatements = `
flush privileges;
create user ${user}@'%';
grant all on *.* to ${user}@'%';
create database ${database};
create table ${database}.objects (name varchar(64) primary key, value longtext) collate utf8mb4_bin;
`;

/**
 * Generates the server's complete configuration. It reads none of the machine's own option files.
 */
export function mariadbFiles(
  { dataDir, host, port, settings }: StartingNode,
  more: Readonly<Record<string, string | number>> = {},
): Readonly<Record<string, string>> {
  const variables = {
    datadir: `${dataDir}/data`,
    // A starting server deletes all temporary tables that it finds, including those of other
    // servers.
    tmpdir: dataDir,
    socket: 'mariadbd.sock',
    'bind-address': host,
    port,
    'skip-name-resolve': 1,
    'transaction-isolation': String(settings.isolation).toUpperCase(),
    innodb_snapshot_isolation: settings.innodb_snapshot_isolation ?? '',
    innodb_flush_log_at_trx_commit: settings.innodb_flush_log_at_trx_commit ?? '',
    innodb_log_file_size: '16M',
    innodb_buffer_pool_size: '64M',
    // Suppresses the warnings caused by dtest's connection probes.
    log_warnings: 1,
    innodb_lock_wait_timeout: settings.innodb_lock_wait_timeout ?? '',
    ...more,
  };
  const lines = Object.entries(variables).map(([name, value]) => `${name}=${value}`);
  return { 'my.cnf': ['[mysqld]', ...lines, ''].join('\n'), 'first.sql': initStatements };
}
