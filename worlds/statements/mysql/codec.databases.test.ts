// cspell:ignore infile longtext
import { Readable } from 'node:stream';
import { execa } from 'execa';
import { type Connection, type ConnectionOptions, createConnection } from 'mysql2/promise';
import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import type { Address } from '../../../core/cluster/cluster.ts';
import { eventually } from '../../../core/testing/eventually.ts';
import { type DatabaseClient, openDatabase } from '../../../systems/databases/database-client.ts';
import { mysql } from '../../../systems/databases/roles.ts';
import { createProxySet } from '../proxies.ts';
import { type ProxiedCluster, startProxiedCluster } from '../testing/cluster.ts';
import { recordEffects, recordInto } from '../testing/proxied-pair.ts';

let cluster: ProxiedCluster;
let direct: Address;
let observer: DatabaseClient;
let lines: string[];

beforeAll(async () => {
  const db = mysql({
    setup({ url, host, port }) {
      direct = { host, port };
      observer = openDatabase('mysql', url);
      return observer.query(`SET GLOBAL local_infile = 1, GLOBAL max_allowed_packet = 67108864;
        CREATE TABLE seats (id bigint PRIMARY KEY, token varchar(20) UNIQUE);
        CREATE PROCEDURE twice() BEGIN SELECT 1; SELECT 2; END`);
    },
  });
  cluster = await startProxiedCluster({ db });
});
beforeEach(async () => {
  await observer.query('DELETE FROM seats');
  cluster.statements.intercept(recordInto((lines = [])));
});
afterAll(async () => {
  await observer[Symbol.asyncDispose]();
  await cluster[Symbol.asyncDispose]();
});

async function connect(options: ConnectionOptions = {}): Promise<Connection> {
  const address = cluster.statements.getClientAddress('n1');
  const client = await createConnection({ ...address, user: 'root', database: 'app', ...options });
  onTestFinished(() => client.destroy());
  return client.on('error', () => undefined);
}

it('the proxy follows prepared statements, several results, files and large packets', async () => {
  const client = await connect({
    infileStreamFactory: () => Readable.from([Buffer.from('7\n8\n')]),
  });
  const insert = 'INSERT INTO seats (id, token) VALUES (?, ?)';
  await client.execute(insert, [-5, 'hidden']);
  await expect(client.execute(insert, [6, 'hidden'])).rejects.toMatchObject({ errno: 1062 });
  await client.execute('SELECT ?, ? FROM seats', [null, 'é']);
  await client.ping();
  await client.changeUser({ database: 'app' });
  await client.query('CALL twice()');
  await client.query("LOAD DATA LOCAL INFILE 'f' INTO TABLE seats (id)");
  await client.query('SELECT ? AS a', ['x'.repeat(17_000_000)]);
  await client.query("SELECT '' FROM seats");
  expect(lines).toEqual([
    `${insert} | -5,*** | 1 row | idle`,
    `${insert} | 6,*** | ERROR 1062: Duplicate entry '***' | idle`,
    'SELECT ?, ? FROM seats | ,é | 1 row | idle',
    'CALL twice() |  | 2 rows | idle',
    "LOAD DATA LOCAL INFILE 'f' INTO TABLE seats (id) |  | 2 rows | idle",
    'EXECUTE /* more than 1 MB */ |  | 1 row | idle',
    "SELECT '' FROM seats |  | 3 rows | idle",
  ]);
});

it('the proxy follows the command-line client', async () => {
  const { host, port } = cluster.statements.getClientAddress('n1')!;
  const flags = ['--no-defaults', '-h', host, '-P', String(port), '-u', 'root', '-N', 'app'];
  const { stdout } = await execa('mysql', flags, { input: 'BEGIN; SELECT count(*) FROM seats' });
  expect(stdout).toBe('0');
  expect(lines.slice(-2)).toEqual([
    'BEGIN |  | OK | open',
    'SELECT count(*) FROM seats |  | 1 row | open',
  ]);
});

it('a change becomes durable at an explicit or an implicit commit', async () => {
  const client = await connect();
  cluster.statements.intercept(recordEffects(lines));
  const insert = 'INSERT INTO seats (id) VALUES (1)';
  const remove = 'DELETE FROM seats';
  for (const [texts, expected] of [
    [[remove, insert], 'DELETE seats, INSERT seats*!'],
    [['BEGIN', remove, 'ROLLBACK'], 'BEGIN, DELETE seats*, ROLLBACK'],
    [['SET autocommit = 0', remove, 'COMMIT'], 'SET, DELETE seats*, COMMIT!'],
    [[insert, 'SET autocommit = 1'], 'INSERT seats*, SET!'],
  ] as const) {
    for (const text of texts) await client.query(text);
    expect(lines.splice(0).join(', ')).toBe(expected);
  }
});

it.each([
  ['query', true],
  ['execute', true],
  ['execute', false],
] as const)('a deadlock at %s leaves no row (in a transaction: %s)', async (method, begins) => {
  const client = await connect();
  const sql = 'INSERT INTO seats (id) VALUES (?)';
  const insert = (id: number) =>
    method === 'query' ? client.query(sql, [id]) : client.execute(sql, [id]);
  if (begins) await client.query('BEGIN').then(() => insert(1));
  cluster.statements.intercept({ before: () => ({ kind: 'fail', failure: 'conflict' }) });
  await client.query('SELECT * FROM seats');
  await client.query("SELECT RELEASE_LOCK('a')");
  await expect(insert(2)).rejects.toMatchObject({ code: 'ER_LOCK_DEADLOCK', sqlState: '40001' });
  expect(cluster.statements.listBusyConnections()).toEqual([]);
  await client.query('COMMIT');
  cluster.statements.intercept({});
  await insert(3);
  expect(await observer.query('SELECT id FROM seats')).toEqual([{ id: 3 }]);
});

it.each([
  ['before', 0],
  ['after', 1],
])('a failover %s a statement leaves %d rows', async (moment, count) => {
  const client = await connect();
  cluster.statements.intercept({ [moment]: () => ({ kind: 'fail', failure: 'failover' }) });
  const inserted = client.query('INSERT INTO seats (id) VALUES (1)');
  await expect(inserted).rejects.toMatchObject({ code: 'ER_SERVER_SHUTDOWN' });
  expect(await observer.query('SELECT 1; SELECT id FROM seats')).toHaveLength(count);
});

it.each(['REPLACE INTO seats (id) VALUES (1)', "SELECT GET_LOCK('a', 600)"])(
  'the server tells which connection waits at %s',
  async (text) => {
    const [holder, waiter] = [await connect(), await connect()];
    await holder.query('BEGIN').then(() => holder.query(text));
    expect(cluster.statements.listBusyConnections()).toMatchObject([
      { backendPid: holder.threadId },
    ]);
    const waited = waiter.query(text);
    await eventually('the wait', () => observer.waitsForLock?.(waiter.threadId));
    expect(await observer.waitsForLock?.(holder.threadId)).toBe(false);
    holder.destroy();
    await waited;
  },
);

it('a server that was taken for HTTP is recognized, and compression is reported', async () => {
  await using proxies = createProxySet();
  const address = await proxies.open({ protocol: 'http', caller: 'n2', callee: 'n1' }, direct);
  proxies.intercept(recordInto(lines));
  await (await connect(address)).query('SELECT 1');
  await (await connect({ ...address, compress: true })).query('SELECT 2');
  expect(lines).toEqual(['SELECT 1 |  | 1 row | idle']);
  expect(proxies.listOpaqueConnections()).toMatchObject([
    { protocol: 'mysql', reason: 'it is compressed' },
  ]);
});
