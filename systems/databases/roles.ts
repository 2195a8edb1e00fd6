// `postgres()` and `redis()`. Every system file loads this module, so the drivers load on demand.
import { existsSync, readdirSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { delimiter, join, resolve } from 'node:path';
import type { Address } from '../../core/cluster.ts';
import { assertKnown } from '../../core/nearest.ts';
import type { DatabaseEngine, RoleDefinition } from '../custom/definition.ts';
import { accessRules, createStartScript, listServerArguments } from './postgresql-server.ts';
import { createRedisCommand } from './redis/command.ts';

/** The options of `postgres` and `redis`. */
export interface DatabaseOptions {
  /**
   * The URL of a server that you started, for example with Testcontainers. dtest never clears, stops
   * or pauses it. Default: dtest starts an empty server.
   */
  readonly url?: string;
  /**
   * Runs once, before the other roles start: a function that receives the server's URL, or for
   * PostgreSQL the path of an SQL file. Default: none.
   */
  readonly setup?: string | ((database: { readonly url: string }) => unknown);
  /** The Debian-based image for `--world docker`. Default: `postgres:15` or `redis:7.0`. */
  readonly image?: string;
}

/** Defines a role that is a PostgreSQL server. Other roles find it at `roles.NAME.url`. */
export function postgres(options: DatabaseOptions = {}): RoleDefinition {
  const start = createStartScript('postgres', '--no-sync --wal-segsize=1');
  return createRole(options, {
    protocol: 'postgres',
    schemes: ['postgres:', 'postgresql:'],
    defaultUrl: 'postgres://postgres@localhost:5432/postgres',
    defaultImage: 'postgres:15',
    debianPackage: 'postgresql',
    homebrewFormula: 'postgresql',
    program: 'initdb',
    listDirectories: () => listSubdirectories('/usr/lib/postgresql').map((at) => join(at, 'bin')),
    files: { 'access.conf': accessRules },
    command: (node) => [
      'sh',
      '-c',
      start,
      'sh',
      node.dataDir,
      '0',
      '',
      ...listServerArguments(node),
    ],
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
    listDirectories: () => [],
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
  /** Where the program may be, besides `PATH`. */
  readonly listDirectories: () => readonly string[];
}

function createRole(options: DatabaseOptions, product: Product): RoleDefinition {
  const { protocol, command, files } = product;
  assertKnown(Object.keys(options), ['url', 'setup', 'image'], `options of ${protocol}()`);
  const { url, setup, image = product.defaultImage } = options;
  const address = url === undefined ? undefined : parseServerAddress(url, product);
  const run = async (at: string, statement: string): Promise<void> => {
    const { openDatabase } = await import('./database-client.ts');
    await using client = openDatabase(protocol, at);
    await client.query(statement);
  };
  const database: DatabaseEngine = {
    protocol,
    ...(address === undefined ? {} : { address }),
    image: { kind: 'registry', reference: image, packages: [product.debianPackage] },
    formatUrl: (at) => replaceAddress(url ?? product.defaultUrl, at),
    checkInstalled: () => (url === undefined ? checkInstalled(product) : null),
    ping: (at) => run(at, protocol === 'redis' ? 'PING' : 'SELECT 1'),
    async setUp(at, directory) {
      if (typeof setup !== 'string') {
        await setup?.({ url: at });
        return;
      }
      const script = await readFile(resolve(directory, setup), 'utf8');
      // pg_dump frames its output with these commands of psql.
      await run(at, script.replaceAll(/^\uFEFF|^\\(?:un)?restrict \w+\r?$/gm, ''));
    },
  };
  const common = { kind: 'server', clients: false, database } as const;
  if (url !== undefined) return { ...common, nodes: 0 };
  const ready = (node: Address) => database.ping(database.formatUrl(node));
  return { ...common, nodes: 1, command, env: {}, files, ready };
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
  const directories = [...(process.env.PATH ?? '').split(delimiter), ...product.listDirectories()];
  if (directories.some((directory) => existsSync(join(directory, program)))) return null;
  return (
    `expected the program ${program} on PATH for ${protocol}(), but it was not found. Install it ` +
    `(apt-get install ${debianPackage}, or brew install ${homebrewFormula}), use --world docker, ` +
    `or pass the URL of a running server: ${protocol}({ url })`
  );
}

function listSubdirectories(path: string): readonly string[] {
  return existsSync(path) ? readdirSync(path).map((name) => join(path, name)) : [];
}
