import type { Client, ClientConfig, DatabaseError } from 'pg';
import { DefiniteFailure } from '../../core/history/definite-failure.ts';
import type { QueryResult, Address } from './types.ts';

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
export async function openPostgresql(address: Address): Promise<Postgresql> {
  const client = await createClient(address);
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
export async function queryOnce(address: Address, text: string): Promise<unknown> {
  const limits = { connectionTimeoutMillis: 10_000, query_timeout: 60_000 };
  const client = await createClient(address, limits);
  // The statement fails with the same error.
  client.on('error', () => undefined);
  await client.connect();
  try {
    return (await client.query<unknown[]>({ text, rowMode: 'array' })).rows[0]?.[0];
  } finally {
    void client.end();
  }
}

async function createClient({ host, port }: Address, limits?: ClientConfig): Promise<Client> {
  const { default: library } = await import('pg');
  return new library.Client({ host, port, user, database: 'postgres', ssl: false, ...limits });
}

/** An ERROR guarantees a rollback. A FATAL may have occurred during the commit. */
function isRolledBack(error: unknown): error is DatabaseError {
  return (error as Partial<DatabaseError>).severity === 'ERROR';
}
