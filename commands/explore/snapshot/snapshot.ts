import type { Database } from '../../../core/system/database.ts';
import { UsageError, messageOf } from '../../../core/failure.ts';
import { openDatabase } from '../../../systems/databases/database-client.ts';
import type { Testbed } from '../testbed.ts';
import type { Table } from './dialect.ts';
import { RedisSnapshot } from './redis.ts';
import { type RowChange, SqlSnapshot } from './sql.ts';

/** The state of all databases of a system, from which each case starts. Disposal restores it too. */
export interface Snapshot extends AsyncDisposable {
  readonly tables: readonly Table[];
  listChanges(): Promise<readonly RowChange[]>;
  /** Lists the changed keys of Redis, as rows of tables with names such as `cache:cart:?`. */
  listKeyChanges(): Promise<readonly RowChange[]>;
  restore(): Promise<void>;
  /** Restores the tables, compares all of them with their copies, and names those that differ. */
  verify(): Promise<readonly string[]>;
}

/** Call it before the system starts, since `setup` already writes. */
export function assertRestorable(databases: readonly Database[]): void {
  if (databases.every(({ protocol }) => protocol === 'redis')) {
    throw new UsageError(
      'expected a postgres() or mysql() role, whose rows a list of requests compares, got none; write a scenario with assertions',
    );
  }
  for (const { role, protocol, server, isDisposable } of databases) {
    if (typeof server === 'string' || isDisposable === true) continue;
    throw new UsageError(
      `expected a database that dtest may overwrite before each case, but ${role} is a server that you started; ` +
        `remove its \`url\` or, if nobody needs its data, write ${protocol}({ url, disposable: true })`,
    );
  }
}

export async function takeSnapshot(
  testbed: Testbed,
  ignored: readonly string[],
): Promise<Snapshot> {
  await using undo = new AsyncDisposableStack();
  const copies: SqlSnapshot[] = [];
  const keyCopies: RedisSnapshot[] = [];
  for (const { name, database } of testbed.roles) {
    if (database === undefined) continue;
    const { protocol, url, isOwn } = database;
    const client = undo.use(openDatabase(protocol, url));
    if (protocol === 'redis') {
      keyCopies.push(await RedisSnapshot.take(client, { role: name, isOwn, ignored }));
      continue;
    }
    const copy = await SqlSnapshot.take(protocol, client, ignored).catch((cause: unknown) => {
      if (cause instanceof UsageError) throw cause;
      throw new Error(
        `expected to copy the tables of ${name}, but: ${messageOf(cause)}${suggestRemedy(cause)}`,
        { cause },
      );
    });
    if (!isOwn) undo.defer(() => copy.remove());
    copies.push(copy);
  }
  const restore = async (): Promise<void> => {
    for (const each of [...copies, ...keyCopies]) await each.restore();
  };
  const resources = undo.move();
  resources.defer(restore);
  // The locks of the application would block the cleanup.
  resources.defer(() => testbed.stop());
  return {
    tables: copies.flatMap(({ tables }) => tables),
    listChanges: async () => (await Promise.all(copies.map((each) => each.listChanges()))).flat(),
    listKeyChanges: async () =>
      (await Promise.all(keyCopies.map((each) => each.listChanges()))).flat(),
    restore,
    verify: async () => (await Promise.all(copies.map((each) => each.verify()))).flat(),
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
}

/** Goes by the SQLSTATE of PostgreSQL, or the error number of MySQL. */
function suggestRemedy(error: unknown): string {
  const { code, errno = 0 } = error as NodeJS.ErrnoException;
  const superuser = "; put a superuser into the role's `url`";
  if (code === '42501') return superuser;
  if ([1044, 1142, 1227, 1419].includes(errno))
    return `${superuser}, as getConnectionUri(true) of Testcontainers does`;
  return code === '55P03' || errno === 1205
    ? '; end the transactions that are open after `prepare`'
    : '';
}
