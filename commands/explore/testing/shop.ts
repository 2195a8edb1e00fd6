// A service that must charge each order once, with a planted bug. With ROLE=worker, it runs jobs.
import { type IncomingMessage, type ServerResponse, createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';

const { PORT, DATABASE_URL, BUG, ROLE } = process.env;
const ignore = (): void => undefined;
const pool = new pg.Pool({ connectionString: DATABASE_URL }).on('error', ignore);
if (BUG !== 'crash') pool.on('connect', (client) => client.on('error', ignore));

async function transact(work: (client: pg.PoolClient) => Promise<unknown>): Promise<void> {
  const client = await pool.connect();
  try {
    await client.query('BEGIN');
    await work(client);
    await client.query('COMMIT');
    client.release();
  } catch (error) {
    if (BUG?.includes('no-rollback') !== true) client.release(true);
    throw error;
  }
}

const charge = (client: pg.PoolClient, id: string) =>
  client.query('INSERT INTO charges VALUES ($1)', [id]);

async function claim(client: pg.PoolClient, id: string): Promise<boolean> {
  const { rowCount } = await client.query('INSERT INTO orders VALUES ($1) ON CONFLICT DO NOTHING', [
    id,
  ]);
  return rowCount === 1;
}

async function pay(client: pg.PoolClient, id: string): Promise<void> {
  if (BUG === 'race') {
    if ((await client.query('SELECT FROM orders WHERE id = $1', [id])).rowCount === 1) return;
    await charge(client, id);
    await claim(client, id);
  } else if (await claim(client, id)) {
    await charge(client, id);
  }
}

async function work(): Promise<void> {
  for (;;) {
    await transact(async (client) => {
      const { rows } = await client.query<{ id: string }>('DELETE FROM jobs RETURNING id');
      for (const { id } of rows) await pay(client, id);
    }).catch(() => (BUG === 'stuck-worker' ? sleep(3_600_000) : undefined));
    await sleep(10);
  }
}

let session: pg.PoolClient | undefined;

/** Like some ORMs, keeps one transaction open that only reads. */
async function refreshSession(): Promise<void> {
  if (BUG?.includes('session') !== true) return;
  session?.release(true);
  session = await pool.connect();
  await session.query('BEGIN; SELECT FROM orders').catch(ignore);
}

if (ROLE === 'worker') {
  await work();
} else {
  const serve = (request: IncomingMessage, response: ServerResponse) => {
    const [, route, id = ''] = (request.url ?? '').split('/');
    return transact((client) =>
      route === 'jobs' ? client.query('INSERT INTO jobs VALUES ($1)', [id]) : pay(client, id),
    ).then(
      () => response.end('{}'),
      () => response.writeHead(500).end(),
    );
  };
  let last: Promise<unknown> = Promise.resolve();
  createServer((request, response) => {
    const ready = BUG === 'one-thread' ? last : refreshSession();
    last = ready.then(() => serve(request, response));
  }).listen(Number(PORT));
}
