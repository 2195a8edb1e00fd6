import { DefiniteFailure } from '../../../core/history/definite-failure.ts';
import type { Json } from '../../../core/json.ts';
import type { ClientTarget, Operations } from '../../custom/operations.ts';
import { formatError } from '../../custom/outcomes.ts';
import type { Peer } from '../../custom/peer.ts';
import { waitFor } from '../procedure.ts';
import { type Level, type Session, openSession } from './session.ts';

/** Creates the table, with a replica on every node, and waits until every node can use it. */
export async function createSchema(nodes: readonly Peer[]): Promise<void> {
  await using first = await openSession(nodes[0] as Peer);
  const replication = `{'class': 'SimpleStrategy', 'replication_factor': ${nodes.length}}`;
  for (const statement of [
    `CREATE KEYSPACE IF NOT EXISTS dtest WITH replication = ${replication}`,
    'CREATE TABLE IF NOT EXISTS dtest.objects (id text PRIMARY KEY, value text, elements set<text>, unused int)',
  ]) {
    await first.execute(statement, [], 'ONE');
  }
  for (const node of nodes) {
    await using session = await openSession(node);
    // A node that knows only a part of the ring would run Paxos among too few replicas.
    await waitFor(`${node.id} to reach all replicas`, async () => {
      await read(session, 'setup', 'ALL');
      // The first transaction of a JVM is slow enough to time out.
      return compareAndSet(session, 'setup', null, null);
    });
  }
}

/** Stores each object in a row: a register or counter in `value`, and a set in `elements`. */
export const cassandraClient: Operations<Session> = {
  open: openSession,
  close: (session) => session[Symbol.asyncDispose](),
  read: ({ key }, { connection, settings }) => read(connection, key, settings.consistency as Level),
  write: ({ key, value }, node) => update(node, 'value = ?', [encode(value), key]),
  cas: ({ key, from, to }, { connection }) => compareAndSet(connection, key, from, to),
  add: ({ key, value }, node) =>
    update(node, 'elements = elements + ?', [[JSON.stringify(value)], key]),
  // An update of a counter column does not return the sum, and cannot be read at SERIAL.
  async increment({ key }, { connection, signal }) {
    for (;;) {
      const count = await read(connection, key, 'QUORUM').catch((error: unknown) => {
        throw new DefiniteFailure(`the read before the write failed: ${formatError(error)}`);
      });
      signal.throwIfAborted();
      const next = Number(count) + 1;
      if (await compareAndSet(connection, key, count, next)) return next;
    }
  },
  delete: ({ key }, node) => update(node, 'value = null, elements = null', [key]),
};

async function read(session: Session, key: string, level: Level): Promise<Json> {
  const cql = 'SELECT value, elements FROM dtest.objects WHERE id = ?';
  const { value, elements } = (await session.execute(cql, [key], level)) ?? {};
  return Array.isArray(elements) ? elements.map(decode) : decode(value);
}

function compareAndSet(session: Session, key: string, from: Json, to: Json): Promise<boolean> {
  const cql = 'UPDATE dtest.objects SET value = ? WHERE id = ? IF value = ?';
  return session.transact(cql, [encode(to), key, encode(from)]);
}

async function update(
  { connection, settings }: ClientTarget<Session>,
  assignments: string,
  values: readonly unknown[],
): Promise<void> {
  const cql = `UPDATE dtest.objects SET ${assignments} WHERE id = ?`;
  if (settings.consistency !== 'SERIAL') {
    await connection.execute(cql, values, settings.consistency as Level);
    return;
  }
  // Only an update with a condition goes through Paxos, so it gets one that always holds.
  if (!(await connection.transact(`${cql} IF unused = null`, values)))
    throw new Error('expected a condition that always holds to be applied, but it was not');
}

function encode(value: Json): string | null {
  return value === null ? null : JSON.stringify(value);
}

function decode(cell: unknown): Json {
  return typeof cell === 'string' ? (JSON.parse(cell) as Json) : null;
}
