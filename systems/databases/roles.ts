// The database roles. Every system file loads this module, so the drivers load on demand.
// cspell:ignore mysqlx securebits
import { globSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';
import type { Address } from '../../core/cluster/cluster.ts';
import { readTextFile } from '../../core/host/text-file.ts';
import { assertKnown } from '../../core/options/nearest.ts';
import type { DatabaseEngine, RoleDefinition } from '../custom/definition.ts';
import { toRoleEndpoint } from '../custom/database-role.ts';
import type { RoleEndpoint } from '../custom/peer.ts';
import { splitMysqlScript } from './mysql-script.ts';
import { accessRules, createStartScript, listServerArguments, runAs } from './postgresql-server.ts';
import { createRedisCommand } from './redis/command.ts';

/** The options of `postgres`, `mysql` and `redis`. */
export interface DatabaseOptions {
  /**
   * The URL of a server that you started, for example with Testcontainers. dtest never stops
   * or pauses it. Default: dtest starts an empty server.
   */
  readonly url?: string;
  /** Lets `explore` overwrite the data at `url`, as a list of requests needs. Default: false. */
  readonly disposable?: boolean;
  /**
   * Runs once, before the other roles start: a function that receives the server's URL, host and
   * port, or the path of an SQL file. Default: none.
   */
  readonly setup?: string | ((database: RoleEndpoint) => unknown);
  /** The Debian-based image for `--world docker`. Default: `postgres:15`, `mariadb:10.11` or `redis:7.0`. */
  readonly image?: string;
}

/** Defines a role that is a PostgreSQL server. Other roles find it at `roles.NAME.url`. */
export function postgres(options: DatabaseOptions = {}): RoleDefinition {
  const start = createStartScript('postgres', '--no-sync --wal-segsize=1');
  return createRole(options, {
    protocol: 'postgres',
    schemes: ['postgres:', 'postgresql:'],
    defaultUrl: 'postgresql://postgres@localhost:5432/postgres?sslmode=disable',
    defaultImage: 'postgres:15',
    debianPackage: 'postgresql',
    homebrewFormula: 'postgresql',
    program: 'initdb',
    directory: '/usr/lib/postgresql/*/bin',
    files: { 'access.conf': accessRules },
    command(node) {
      // As by default, a statement goes on after its caller has died.
      const settings = listServerArguments(node, { client_connection_check_interval: '0' });
      return ['sh', '-c', start, 'sh', node.dataDir, '0', '', ...settings];
    },
  });
}

/** Initialization may be killed midway, so the data directory is renamed into place when complete. */
const startMysql = `
cd -P "$1" || exit
# MariaDB looks for its files with access(2), which otherwise ignores capabilities.
${runAs('mysql', '--securebits=+no_setuid_fixup')}
PATH=$PATH:/usr/sbin
server=$(command -v mysqld || command -v mariadbd)
export TMPDIR="$PWD"
options='--no-defaults --skip-name-resolve --loose-innodb-log-file-size=16M'
case $("$server" --version) in
  *MariaDB*) install="mariadb-install-db $options --auth-root-authentication-method=normal --skip-test-db" ;;
  *) install="mysqld $options --initialize-insecure" ;;
esac
[ -e data ] || { rm -rf new && $as $install --datadir="$PWD/new" && mv new data; } || exit
exec $as "$server" $options --datadir="$PWD/data" --init-file="$PWD/init.sql" --socket=db.sock \
  --bind-address="$2" --port="$3" --character-set-server=utf8mb4 --skip-log-bin --loose-mysqlx=OFF`;

const initializeMysql = `CREATE DATABASE IF NOT EXISTS app;
CREATE USER IF NOT EXISTS root@'%';
GRANT ALL ON *.* TO root@'%' WITH GRANT OPTION;`;

/** Defines a role that is a MySQL or MariaDB server. Other roles find it at `roles.NAME.url`. */
export function mysql(options: DatabaseOptions = {}): RoleDefinition {
  return createRole(options, {
    protocol: 'mysql',
    schemes: ['mysql:', 'mariadb:'],
    defaultUrl: 'mysql://root@localhost:3306/app',
    defaultImage: 'mariadb:10.11',
    debianPackage: 'mariadb-server',
    homebrewFormula: 'mysql',
    program: '{mysqld,mariadbd}',
    directory: '/usr/sbin',
    files: { 'init.sql': initializeMysql },
    command: ({ dataDir, host, port }) => ['sh', '-c', startMysql, 'sh', dataDir, host, `${port}`],
  });
}

/** Defines a role that is a Redis server, which syncs every write. Other roles find it at `roles.NAME.url`. */
export function redis(options: DatabaseOptions = {}): RoleDefinition {
  if (typeof options.setup === 'string') {
    throw new Error(`expected \`setup\` of redis() to be a function, got "${options.setup}"`);
  }
  return createRole(options, {
    protocol: 'redis',
    schemes: ['redis:'],
    defaultUrl: 'redis://localhost:6379',
    defaultImage: 'redis:7.0',
    debianPackage: 'redis-server',
    homebrewFormula: 'redis',
    program: 'redis-server',
    files: {},
    command: (node) => createRedisCommand(node, node.dataDir, 'always'),
  });
}

interface Product extends Required<Pick<RoleDefinition, 'command' | 'files'>> {
  readonly protocol: DatabaseEngine['protocol'];
  readonly schemes: readonly string[];
  /** The URL of a server that dtest starts, except for its address. */
  readonly defaultUrl: string;
  readonly defaultImage: string;
  readonly debianPackage: string;
  readonly homebrewFormula: string;
  readonly program: string;
  /** Where the program may be, besides `PATH`. Both are glob patterns. */
  readonly directory?: string;
}

function createRole(options: DatabaseOptions, product: Product): RoleDefinition {
  const { protocol, command, files } = product;
  assertKnown(
    Object.keys(options),
    ['url', 'disposable', 'setup', 'image'],
    `options of ${protocol}()`,
  );
  const { url, setup, image = product.defaultImage } = options;
  const address = url === undefined ? undefined : parseServerAddress(url, product);
  const run = async (at: string, ...statements: readonly string[]): Promise<void> => {
    const { openDatabase } = await import('./database-client.ts');
    await using client = openDatabase(protocol, at);
    for (const statement of statements) await client.query(statement);
  };
  const database: DatabaseEngine = {
    protocol,
    isDisposable: options.disposable,
    ...(address === undefined ? {} : { address }),
    image: { kind: 'registry', reference: image, packages: [product.debianPackage] },
    formatUrl: (at) => replaceAddress(url ?? product.defaultUrl, at),
    checkInstalled: () => (url === undefined ? checkInstalled(product) : null),
    ping: (at) => run(at, protocol === 'redis' ? 'PING' : 'SELECT 1'),
    async setUp(at, directory) {
      if (typeof setup !== 'string') {
        await setup?.(toRoleEndpoint(parseServerAddress(at, product), at));
        return;
      }
      const text = readTextFile(resolve(directory, setup));
      // pg_dump frames its output with these commands of psql.
      const script = text.replaceAll(/^\\(?:un)?restrict \w+\r?$/gm, '');
      if (protocol === 'mysql') await run(at, ...splitMysqlScript(script));
      else if (!(await runPsql(at, script, setup))) await run(at, script);
    },
  };
  const common = { kind: 'server', clients: false, database } as const;
  if (url !== undefined) return { ...common, nodes: 0 };
  const ready = (node: Address) => database.ping(database.formatUrl(node));
  return { ...common, nodes: 1, command, env: {}, files, ready };
}

/** Unlike a single query, psql runs any dump or migration. Returns false if it is missing or cannot connect. */
async function runPsql(at: string, input: string, name: string): Promise<boolean> {
  const { execa } = await import('execa');
  const url = new URL(at);
  const env = { PGPASSWORD: decodeURIComponent(url.password), PGCLIENTENCODING: 'UTF8' };
  url.password = '';
  const flags = [
    '-Xqw',
    '--set=ON_ERROR_STOP=1',
    '--command=\\echo connected',
    '--file=-',
    url.href,
  ];
  const { exitCode, stdout, stderr } = await execa('psql', flags, { input, env, reject: false });
  // Once connected, it may have run a part of the script, which must not be sent again.
  if (exitCode !== 0 && stdout) throw new Error(stderr.replaceAll('psql:<stdin>', name));
  return exitCode === 0;
}

function parseServerAddress(text: string, { protocol, schemes, defaultUrl }: Product): Address {
  const url = URL.parse(text);
  if (url === null || !schemes.includes(url.protocol) || url.hostname === '') {
    // The text may contain a password.
    const received = url === null ? 'text that is not a URL' : `${url.protocol}//${url.host}`;
    throw new Error(`expected \`url\` of ${protocol}() to be like ${defaultUrl}, got ${received}`);
  }
  const port = Number(url.port || new URL(defaultUrl).port);
  return { host: url.hostname.replace(/^\[|\]$/g, ''), port };
}

function replaceAddress(text: string, { host, port }: Address): string {
  const url = new URL(text);
  url.hostname = host.includes(':') ? `[${host}]` : host;
  url.port = String(port);
  return url.href;
}

function checkInstalled(product: Product): string | null {
  const { protocol, program, debianPackage, homebrewFormula } = product;
  const directories = [
    ...(process.env.PATH ?? '').split(delimiter),
    product.directory ?? [],
  ].flat();
  if (globSync(directories.map((directory) => join(directory, program))).length > 0) return null;
  return (
    `expected the program ${program} on PATH for ${protocol}(), but it was not found. Install it ` +
    `(apt-get install ${debianPackage}, or brew install ${homebrewFormula}), ` +
    `or pass the URL of a running server: ${protocol}({ url })`
  );
}
