/*
 * Deposits behind a login, with node-postgres or mysql2. The services beside it do the same.
 *
 * At READ COMMITTED, the correct service locks the account, and the broken one loses updates. At
 * SERIALIZABLE, neither needs a lock, but the broken one reports a conflict as a success.
 */
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';

const { PORT, DATABASE_URL = '', ISOLATION, MODE } = process.env;
const lock = MODE === 'correct' && ISOLATION === 'READ COMMITTED' ? ' FOR UPDATE' : '';
const hidesConflicts = MODE === 'broken' && ISOLATION === 'SERIALIZABLE';

interface Database {
  readonly run: (sql: string, ...values: (string | number)[]) => Promise<{ balance: number }[]>;
  readonly close: () => unknown;
}

async function connect(): Promise<Database> {
  if (DATABASE_URL.startsWith('mysql')) {
    const client = await (await import('mysql2/promise')).createConnection(DATABASE_URL);
    client.on('error', () => undefined);
    await client.query(`SET SESSION TRANSACTION ISOLATION LEVEL ${ISOLATION}`);
    return {
      async run(sql, ...values) {
        const text = sql.replaceAll(/\$\d/g, '?');
        const [rows] = await (values.length > 0
          ? client.execute(text, values)
          : client.query(text));
        return rows as [];
      },
      close: () => client.destroy(),
    };
  }
  const { Client } = await import('pg');
  // No statement shows this level.
  const options = `-c default_transaction_isolation=${ISOLATION?.replace(' ', String.raw`\ `)}`;
  const client = new Client({ connectionString: DATABASE_URL, options });
  await client.on('error', () => undefined).connect();
  return {
    run: async (sql, ...values) => (await client.query(sql, values)).rows as [],
    close: () => client.end(),
  };
}

async function serve(path: string, token: string): Promise<number> {
  const [, route, account = '', number = ''] = path.split('/');
  const { run, close } = await connect();
  try {
    if (route === 'login') {
      await run('INSERT INTO sessions (token) VALUES ($1)', token);
      return 200;
    }
    if ((await run('SELECT 1 FROM sessions WHERE token = $1', token)).length === 0) return 401;
    await run('BEGIN');
    const [row] = await run(`SELECT balance FROM accounts WHERE id = $1${lock}`, account);
    await run('UPDATE accounts SET balance = $1 WHERE id = $2', row!.balance + 1, account);
    await run('INSERT INTO deposits VALUES ($1, $2)', account, number);
    await run('COMMIT');
    return 200;
  } catch (error) {
    const { code, sqlState = code } = error as { code?: string; sqlState?: string };
    // A duplicate key means that an earlier attempt has committed.
    return sqlState?.startsWith('23') || (hidesConflicts && sqlState === '40001') ? 200 : 500;
  } finally {
    close();
  }
}

createServer(({ url = '', headers }, response) => {
  const token = headers.cookie?.split('=')[1] ?? randomUUID();
  void serve(url, token)
    .catch(() => 500)
    .then((status) => response.writeHead(status, { 'Set-Cookie': `session=${token}` }).end());
}).listen(Number(PORT), '127.0.0.1');
