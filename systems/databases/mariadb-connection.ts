import type { QueryError, ResultSetHeader } from 'mysql2';
import type { Connection } from 'mysql2/promise';
import { DefiniteFailure } from '../../core/history/definite-failure.ts';
import type { Target } from '../custom/peer.ts';
import type { QueryResult } from './types.ts';

/** A connection to a MariaDB server that accepts `user` without a password. */
export interface Mariadb {
  /**
   * Executes one statement, binding the values to its `?` placeholders. Rejects with
   * `DefiniteFailure` if the server rolled it back.
   */
  query(statement: string, ...values: readonly string[]): Promise<QueryResult>;
  close(): void;
}

export const user = 'dtest';
export const database = 'dtest';

/**
 * Errors that guarantee a rollback: the row changed since the transaction began (1020), a lock wait
 * timeout (1205), or a deadlock or certification conflict (1213). After any other error the commit
 * may have succeeded, including 1047, which a Galera node returns when it has lost its peers.
 */
const rollbacks = new Set([1020, 1205, 1213]);

const deadlock = 1213;

export interface MariadbOptions {
  /** Whether the server is a node of a Galera cluster. Default: false. */
  readonly isGalera?: boolean;
}

/**
 * Connects to a MariaDB server. The connection has no error listener, so its errors reach dtest,
 * which reconnects.
 */
export async function openMariadb(
  { host, port }: Pick<Target, 'host' | 'port'>,
  { isGalera = false }: MariadbOptions = {},
): Promise<Mariadb> {
  const { createConnection } = await import('mysql2/promise');
  const connection = await createConnection({ host, port, user, database, rowsAsArray: true });
  return {
    async query(statement, ...values) {
      try {
        const [answer] = await connection.query(statement, [...values]);
        return Array.isArray(answer)
          ? { rows: answer as unknown[][], count: answer.length }
          : { rows: [], count: (answer as ResultSetHeader).affectedRows };
      } catch (error) {
        const { errno = 0, message } = error as QueryError;
        if (!rollbacks.has(errno)) throw error;
        if (isGalera && errno === deadlock && !(await isInPrimaryComponent(connection)))
          throw error;
        throw new DefiniteFailure(message);
      }
    },
    close: () => connection.destroy(),
  };
}

/**
 * If a Galera node loses its peers during a commit that an applier also aborted, it reports a
 * deadlock although the others may commit the transaction (wsrep-lib, `src/transaction.cpp`).
 * So a deadlock is a definite rollback only while the node is in the primary component.
 */
async function isInPrimaryComponent(connection: Connection): Promise<boolean> {
  try {
    const [rows] = await connection.query("show status like 'wsrep_cluster_status'");
    return (rows as unknown[][])[0]?.[1] === 'Primary';
  } catch {
    return false;
  }
}
