// A service that sells tickets on PostgreSQL or MySQL. MODE says how it guards the count of sold seats.
import { randomBytes, randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { createPool } from 'mysql2/promise';
import pg from 'pg';

type Query = (sql: string) => Promise<{ rows: Record<string, number>[]; count: number }>;

const { PORT, DATABASE_URL = '', MODE } = process.env;
const ignore = (): void => undefined;
const isMysql = DATABASE_URL.startsWith('mysql');
const mysql = createPool(DATABASE_URL);
const postgres = new pg.Pool({ connectionString: DATABASE_URL })
  .on('error', ignore)
  .on('connect', (client) => client.on('error', ignore));

async function connect(): Promise<{ query: Query; release: (isBroken: boolean) => void }> {
  if (isMysql) {
    const client = await mysql.getConnection();
    const query: Query = async (sql) => {
      const [result] = await client.query(sql);
      return { rows: result as never, count: 'affectedRows' in result ? result.affectedRows : 0 };
    };
    return { query, release: (isBroken) => (isBroken ? client.destroy() : client.release()) };
  }
  const client = await postgres.connect();
  const query: Query = (sql) =>
    client
      .query<Record<string, number>>(sql)
      .then(({ rows, rowCount }) => ({ rows, count: rowCount ?? 0 }));
  return { query, release: (isBroken) => client.release(isBroken) };
}

async function transact(work: (query: Query) => Promise<number>): Promise<number> {
  const { query, release } = await connect();
  const level = 'ISOLATION LEVEL SERIALIZABLE';
  try {
    if (MODE === 'serializable' && isMysql) await query(`SET TRANSACTION ${level}`);
    if (MODE !== 'autocommit')
      await query(MODE === 'serializable' && !isMysql ? `BEGIN ${level}` : 'BEGIN');
    const status = await work(query);
    await query(status === 200 ? 'COMMIT' : 'ROLLBACK');
    release(false);
    return status;
  } catch (error) {
    release(
      await query('ROLLBACK').then(
        () => false,
        () => true,
      ),
    );
    const { code, sqlState = code } = error as Record<string, string>;
    return MODE === 'serializable' && sqlState?.startsWith('40') ? transact(work) : 500;
  }
}

/** Buys seats, or returns them if the number is negative. */
async function sell(query: Query, buyer: string, seats: number): Promise<number> {
  const { rows } = await query(
    `SELECT sold, version FROM shows WHERE id = 1${MODE === 'lock' ? ' FOR UPDATE' : ''}`,
  );
  const { sold = 0, version = 0 } = rows[0] ?? {};
  if (sold + seats > 4 || sold + seats < 0) return 409;
  const id = randomUUID();
  const receipt = JSON.stringify({
    seats,
    code: randomBytes(9).toString('base64'),
    expires: Math.floor(Date.now() / 1000) + 864_000,
  });
  await query(
    `INSERT INTO sales (id, buyer, api_key, receipt) VALUES ('${id}', '${buyer}', 'key-of-${buyer}', '${receipt}')`,
  );
  if (MODE === 'unique') await query(`INSERT INTO versions VALUES (${version + 1})`);
  const guard = MODE === 'version' ? ` AND version = ${version}` : '';
  const { count } = await query(
    `UPDATE shows SET sold = ${sold + seats}, version = ${version + 1}, changed = now() WHERE id = 1${guard}`,
  );
  await query(
    `INSERT INTO audit (sale, action) VALUES ('${id}', '${seats > 0 ? 'buy' : 'refund'}')`,
  );
  return count === 1 ? 200 : 409;
}

let visits = 0;

/** The number of rows depends on the memory of the process. */
async function visit(query: Query): Promise<number> {
  for (let left = ++visits; left > 0; left--) await query("INSERT INTO visits VALUES ('home')");
  return 200;
}

createServer((request, response) => {
  const [, buyer = '', seats] = (request.url ?? '').split('/');
  void transact((query) => (seats === undefined ? visit(query) : sell(query, buyer, Number(seats))))
    .catch(() => 500)
    .then((status) => response.writeHead(status).end(JSON.stringify({ trace: randomUUID() })));
}).listen(Number(PORT), '127.0.0.1');
