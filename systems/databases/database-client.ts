// cspell:ignore uselibpqcompat processlist RLIKE objsubid classid objid locktype
import type { Pool } from 'pg';
import { mutex } from '../../core/concurrent/mutex.ts';
import type { Database } from '../../core/system/database.ts';
import { parseCommand } from '../custom/commands.ts';
import { type Redis, openRedis } from './redis-connection.ts';

/** dtest's own connections to a database role, which no fault affects. It connects on demand. */
export interface DatabaseClient extends AsyncDisposable {
  /** Resolves with the rows of an SQL statement, or with the reply to a Redis command. */
  query(statement: string, parameters?: readonly unknown[]): Promise<unknown>;
  waitsForLock?(backendPid: number): Promise<boolean>;
  /** Lists the locks that sessions hold by name. MySQL cannot list them, and is asked for each of `names`. */
  listSessionLocks?(names: readonly string[]): Promise<readonly SessionLock[]>;
}

export interface SessionLock {
  readonly backendPid: number;
  /** With its kind, as in `the advisory lock 7`. */
  readonly name: string;
}

export function openDatabase(protocol: Database['protocol'], url: string): DatabaseClient {
  if (protocol === 'mysql') return openMysqlPool(url);
  return protocol === 'postgres' ? openPostgresPool(url) : openRedisConnection(new URL(url));
}

const connectTimeoutMs = 30_000;

/** A key is either one 64-bit integer, which the view splits in two, or a pair. */
const listAdvisoryLocks = `
  SELECT pid, CASE objsubid
    WHEN 1 THEN ((classid::bigint << 32) | objid::bigint)::text
    ELSE format('(%s, %s)', classid::int, objid::int) END AS key
  FROM pg_locks WHERE locktype = 'advisory' AND granted`;

function openPostgresPool(url: string): DatabaseClient {
  // As in libpq, `require` encrypts without verifying the certificate.
  const connectionString = url.replace(/[?&]sslmode=require\b/, '$&&uselibpqcompat=true');
  const opened = import('pg').then(({ default: library }): Pool => {
    const pool = new library.Pool({ connectionString, connectionTimeoutMillis: connectTimeoutMs });
    // The pool replaces a broken connection.
    return pool.on('error', () => undefined);
  });
  return {
    async query(statement, parameters = []) {
      const results = await (await opened).query(statement, [...parameters]);
      // A script has one result for each statement.
      return [results].flat().at(-1)?.rows;
    },
    async waitsForLock(pid) {
      const sql = 'SELECT FROM unnest(pg_blocking_pids($1))';
      return (await (await opened).query(sql, [pid])).rows.length > 0;
    },
    async listSessionLocks() {
      const { rows } = await (await opened).query<{ pid: number; key: string }>(listAdvisoryLocks);
      return rows.map(({ pid, key }) => ({ backendPid: pid, name: `the advisory lock ${key}` }));
    },
    [Symbol.asyncDispose]: async () => (await opened).end(),
  };
}

/** By default, MySQL needs TLS for the first login of each user with a password. */
const loginNeedsTls = ['PUBLIC_KEY_RETRIEVAL_NOT_ALLOWED', 'ER_SECURE_TRANSPORT_REQUIRED'];

function openMysqlPool(uri: string): DatabaseClient {
  const options = {
    uri,
    connectTimeout: connectTimeoutMs,
    multipleStatements: true,
    supportBigNumbers: true,
  };
  const open = async (extra = {}) =>
    (await import('mysql2/promise')).createPool({ ...options, ...extra });
  const plain = open();
  let encrypted: typeof plain | undefined;
  const send = async (statement: string, parameters: unknown[]) => {
    try {
      return await (await (encrypted ?? plain)).query(statement, parameters);
    } catch (error) {
      if (!loginNeedsTls.includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
      // As the `mysql` program does by default, it accepts the certificate that a server generates.
      encrypted ??= open({ ssl: { rejectUnauthorized: false } });
      return (await encrypted).query(statement, parameters).catch((cause: unknown) => {
        throw (cause as NodeJS.ErrnoException).code === 'HANDSHAKE_NO_SSL_SUPPORT' ? error : cause;
      });
    }
  };
  const query = async (statement: string, parameters: readonly unknown[] = []) => {
    const [result, fields] = await send(statement, [...parameters]);
    // A script has one result for each statement, and one list of fields or none.
    const rows = [fields].flat()[0]?.name === undefined ? [result].flat().at(-1) : result;
    return (Array.isArray(rows) ? rows : []) as Record<string, unknown>[];
  };
  return {
    query,
    async waitsForLock(id) {
      // The table `innodb_trx` is a cache, which frequent reads keep from being refreshed.
      const [engine] = await query('SHOW ENGINE INNODB STATUS');
      const waiting = new RegExp(`^---TRANSACTION.*\n.*\nLOCK WAIT.*\n\\w+ thread id ${id},`, 'm');
      const sql = 'SELECT 1 FROM information_schema.processlist WHERE id = ? AND state RLIKE ?';
      if (waiting.test(String(engine?.Status))) return true;
      return (await query(sql, [id, '^(User|Waiting for .*) lock$'])).length > 0;
    },
    async listSessionLocks(names) {
      const locks: SessionLock[] = [];
      for (const name of names) {
        // MySQL rejects an invalid name, which then names no lock.
        const [{ id } = {}] = await query('SELECT IS_USED_LOCK(?) AS id', [name]).catch(() => []);
        if (id != null) locks.push({ backendPid: Number(id), name: `the named lock '${name}'` });
      }
      return locks;
    },
    async [Symbol.asyncDispose]() {
      for (const pool of [plain, encrypted]) await (await pool)?.end();
    },
  };
}

function openRedisConnection(url: URL): DatabaseClient {
  let connection: Redis | undefined;
  // The connection carries one command at a time.
  const serialize = mutex();
  const close = (): void => {
    connection?.close();
    connection = undefined;
  };
  const send = async (command: readonly string[]): Promise<unknown> => {
    try {
      if (connection === undefined) {
        const host = url.hostname.replace(/^\[|\]$/g, '');
        connection = await openRedis({ host, port: Number(url.port) });
        const login = [url.username, url.password].filter((part) => part !== '');
        if (url.password !== '') await connection.ask('AUTH', ...login.map(decodeURIComponent));
        if (url.pathname.length > 1) await connection.ask('SELECT', url.pathname.slice(1));
      }
      return await connection.ask(...command);
    } catch (error) {
      close();
      throw error;
    }
  };
  return {
    query: (statement, parameters = []) =>
      serialize(() => send([...parseCommand(statement), ...parameters.map(String)])),
    [Symbol.asyncDispose]() {
      close();
      return Promise.resolve();
    },
  };
}
