import type { Pool } from 'pg';
import { mutex } from '../../core/concurrent/mutex.ts';
import type { Database } from '../../core/database.ts';
import { parseCommand } from '../custom/commands.ts';
import { type Redis, openRedis } from './redis-connection.ts';

/** dtest's own connections to a database role, which no fault affects. It connects on demand. */
export interface DatabaseClient extends AsyncDisposable {
  /** Resolves with the rows of an SQL statement, or with the reply to a Redis command. */
  query(statement: string, parameters?: readonly unknown[]): Promise<unknown>;
}

export function openDatabase(protocol: Database['protocol'], url: string): DatabaseClient {
  return protocol === 'postgres' ? openPostgresPool(url) : openRedisConnection(new URL(url));
}

const connectTimeoutMs = 30_000;

function openPostgresPool(connectionString: string): DatabaseClient {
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
    [Symbol.asyncDispose]: async () => (await opened).end(),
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
