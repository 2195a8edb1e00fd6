/*
 * Holds back the commit of a PostgreSQL statement that runs outside a transaction. At read committed,
 * two such statements can both check a condition before either has committed.
 *
 * The snapshot's trigger takes a shared advisory lock on the ID of its own session after each write.
 * While dtest has that lock, the statement has written but cannot end.
 */
import { type Statement, everything } from '../../core/system/statement.ts';
import { openDatabase } from '../../systems/databases/database-client.ts';
import type { Testbed } from './testbed.ts';

/** The first half of the lock's key. It is arbitrary. */
const lockClass = 1_685_349_747;

/** The PL/pgSQL with which a trigger waits at the gate. */
export const passCommitGate = `PERFORM pg_advisory_xact_lock_shared(${lockClass}, pg_backend_pid())`;

/** Whether a statement commits by itself what it has decided from rows that it does not lock. */
export function isConditionalAutocommit({ protocol, transaction, access }: Statement): boolean {
  const { reads, writes } = access;
  const mayRead = reads.length > 0 || writes.includes(everything);
  return protocol === 'postgres' && transaction === 'idle' && writes.length > 0 && mayRead;
}

/** Closes the gate for a statement that has not been sent yet. Disposal opens it. */
export async function closeCommitGate(
  testbed: Testbed,
  statement: Statement,
): Promise<AsyncDisposable> {
  const { database, pid } = testbed.findSession(statement);
  await using resources = new AsyncDisposableStack();
  if (database !== undefined && pid !== undefined) {
    const client = resources.use(openDatabase('postgres', database.url));
    await client.query('SELECT pg_advisory_lock($1, $2)', [lockClass, pid]);
    // The pool would close an idle connection, and so release the lock.
    resources.use(setInterval(() => void client.query('SELECT').catch(() => undefined), 1000));
    resources.defer(async () => {
      await client.query('SELECT pg_advisory_unlock_all()');
    });
  }
  return resources.move();
}
