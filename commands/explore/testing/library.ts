// A lending library. Each route has one kind of effect; a route is correct unless its comment says otherwise.
import { randomInt, randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { Redis } from 'ioredis';
import { openDatabase } from '../../../systems/databases/database-client.ts';

const { PORT, DATABASE_URL = '', REDIS_URL = '', MAIL_URL, HAS_TIMER } = process.env;
const db = openDatabase('postgres', DATABASE_URL);
const sql = (text: string, ...values: unknown[]) =>
  db.query(text, values) as Promise<{ n: number }[]>;
const read = async (name: string) =>
  (await sql('SELECT n FROM counts WHERE name = $1', name))[0]?.n ?? 0;
const write = (name: string, n: number) => sql('UPDATE counts SET n = $2 WHERE name = $1', name, n);
const increment = async (name: string) => write(name, (await read(name)) + 1);

async function redis(command: string): Promise<unknown> {
  await using client = openDatabase('redis', REDIS_URL);
  return await client.query(command);
}

let connection: Redis | undefined;
/** One connection for all requests, as in most Node.js applications. */
const getShared = (): Redis => (connection ??= new Redis(REDIS_URL));

async function remind(headers: Record<string, string>): Promise<void> {
  if ((await read('loans')) > 0) return;
  await fetch(`${MAIL_URL}/send`, { method: 'POST', body: '{"to": "reader"}', headers });
  await write('loans', 1);
}

async function lend(): Promise<void> {
  await read('loans');
  await sql("UPDATE counts SET n = n + 1 WHERE name = 'loans'");
}

const dueReports: NodeJS.Timeout[] = [];

/** A job that only reads, partly with the query of a handler. */
async function report(): Promise<void> {
  for (const timer of dueReports.splice(0)) clearTimeout(timer);
  await read('loans');
  await sql('SELECT sum(n) FROM counts');
}

let hasBacklog = false;
let hasShelf = false;

/** A string is the target of a redirect. */
const routes: Readonly<Record<string, () => unknown>> = {
  send: () => undefined,
  // Two readers can borrow one book.
  borrow: async () =>
    (await read('loans')) > 0 ? '/taken' : write('loans', 1).then(() => '/loans'),
  async renew() {
    const update = "UPDATE counts SET n = n + 1 WHERE name = 'loans' AND n = $1 RETURNING n";
    return (await sql(update, await read('loans'))).length > 0 ? '/loans' : '/loans?stale';
  },
  account: () => sql('INSERT INTO notes VALUES ($1)', randomUUID()).then(() => '/login'),
  lend,
  // Unless its job is awaited, that runs during the next request.
  async lendAndReport() {
    if (dueReports.length > 0) await report();
    await lend();
    dueReports.push(setTimeout(() => void report(), 300));
  },
  // Its job runs during every request but the first, however long dtest waits.
  async lendWithBacklog() {
    if (hasBacklog) await report();
    await lend();
    await read('loans');
    setTimeout(() => void report(), hasBacklog ? 20 : 300);
    hasBacklog = true;
  },
  // It can send two mails.
  remind: () => remind({}),
  remindOnce: () => remind({ 'Idempotency-Key': 'loan-1' }),
  // It can cache a count that `add` has outdated.
  show: async () =>
    (await redis('GET loans')) === null && !(await redis(`SET loans ${await read('loans')}`)),
  add: () => sql("UPDATE counts SET n = n + 1 WHERE name = 'loans'").then(() => redis('DEL loans')),
  // The earlier count can be the last to reach Redis.
  async publish() {
    const [row] = await sql("UPDATE counts SET n = n + 1 WHERE name = 'loans' RETURNING n");
    await getShared().set('loans', row?.n ?? 0);
  },
  async tally() {
    await lend();
    await getShared().incr('visits');
    await getShared().incr('loans');
  },
  async summarize() {
    await lend();
    setTimeout(() => void sql('INSERT INTO notes SELECT sum(n) FROM counts'), 50);
  },
  // The next five have a check or a read that the other request outdates.
  count: () => increment('loans'),
  countLater: () => setTimeout(() => void increment('loans'), 20),
  register: () => sql("INSERT INTO notes SELECT 'card' WHERE NOT EXISTS (SELECT FROM notes)"),
  async shelve() {
    if (!hasShelf && (await sql('SELECT FROM notes')).length === 0)
      await sql("INSERT INTO notes VALUES ('shelf')");
    hasShelf = true;
  },
  async issue() {
    if ((await sql('SELECT FROM notes')).length === 0)
      await sql('INSERT INTO notes VALUES ($1)', `pin 77${randomInt(100_000, 999_999)}`);
  },
  async vary() {
    const n = await read('loans');
    const terms = Array.from({ length: 40 }, () => (randomInt(2) === 0 ? '+ 0' : '- 0'));
    return sql(`UPDATE counts SET n = ${n + 1} ${terms.join(' ')}`);
  },
  // It crashes if another request intervenes.
  async audit() {
    const n = await read('loans');
    const [row] = await sql("UPDATE counts SET n = n + 1 WHERE name = 'loans' RETURNING n");
    if (row?.n !== n + 1) throw new Error(`the count moved in process ${process.pid + 10_000}`);
  },
};

if (HAS_TIMER === 'true') setInterval(() => void read('idle').then((n) => write('idle', n)), 100);

createServer((request, response) => {
  void Promise.resolve(routes[request.url?.slice(1) ?? '']?.()).then((location) =>
    typeof location === 'string' ? response.writeHead(303, { location }).end() : response.end(),
  );
}).listen(Number(PORT), '127.0.0.1');
