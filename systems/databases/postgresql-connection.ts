import type { DatabaseError } from 'pg';
import { DefiniteFailure } from '../../core/definite-failure.ts';
import type { Target } from '../custom/peer.ts';
import type { QueryResult } from './types.ts';

/** A connection to a PostgreSQL server that trusts its clients. */
export interface Postgresql {
  /**
   * Executes one statement, binding the values to `$1`, `$2`, …. Rejects with `DefiniteFailure` if
   * the server rolled it back.
   */
  query(statement: string, ...values: readonly string[]): Promise<QueryResult>;
  close(): unknown;
}

export const user = 'dtest';

/**
 * Connects to a PostgreSQL server. The client has no error listener, so its errors reach dtest,
 * which reconnects.
 */
export async function openPostgresql({
  host,
  port,
}: Pick<Target, 'host' | 'port'>): Promise<Postgresql> {
  const { default: library } = await import('pg');
  const client = new library.Client({ host, port, user, database: 'postgres', ssl: false });
  await client.connect();
  return {
    async query(text, ...values) {
      try {
        const { rows, rowCount } = await client.query<unknown[]>({
          text,
          values: [...values],
          rowMode: 'array',
        });
        return { rows, count: rowCount ?? 0 };
      } catch (error) {
        throw isRolledBack(error) ? new DefiniteFailure(`${error.code} ${error.message}`) : error;
      }
    },
    close: () => client.end(),
  };
}

/** Executes a statement on a new connection, and returns the first value of its result. */
export async function queryOnce(
  { host, port }: Pick<Target, 'host' | 'port'>,
  text: string,
): Promise<unknown> {
  const { default: library } = await import('pg');
  const limits = { connectionTimeoutMillis: 10_000, query_timeout: 60_000 };
  const client = new library.Client({
    host,
    port,
    user,
    database: 'postgres',
    ssl: false,
    ...limits,
  });
  // The statement fails with the same error.
  client.on('error', () => undefined);
  await client.connect();
  try {
    return (await client.query<unknown[]>({ text, rowMode: 'array' })).rows[0]?.[0];
  } finally {
    void client.end();
  }
}

/** An ERROR guarantees a rollback. A FATAL may have occurred during the commit. */
function isRolledBack(error: unknown): error is DatabaseError {
  return (error as Partial<DatabaseError>).severity === 'ERROR';
}
