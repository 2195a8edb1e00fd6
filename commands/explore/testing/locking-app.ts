// A web application that rebuilds a report under a session lock. Its pool hands out two connections in turn.
import { createServer } from 'node:http';
import { createConnection } from 'mysql2/promise';
import pg from 'pg';

const { DATABASE_URL: url = '', STYLE: style, HOST: host, PORT: port } = process.env;
const isMysql = url.startsWith('mysql');
const sql = isMysql
  ? { lock: 'SELECT GET_LOCK(?, 0)', unlock: 'SELECT RELEASE_LOCK(?)' }
  : { lock: 'SELECT pg_try_advisory_lock($1)', unlock: 'SELECT pg_advisory_unlock($1)' };

type Query = (text: string, parameters?: unknown[]) => Promise<unknown>;

async function connect(): Promise<Query> {
  if (isMysql) {
    const connection = await createConnection(url);
    return (text, parameters) => connection.query(text, parameters);
  }
  const client = new pg.Client(url);
  await client.connect();
  return (text, parameters) => client.query(text, parameters);
}

const [first, second] = [await connect(), await connect()];
if (style === 'leader') await second(sql.lock, ['99']);

async function rebuild(): Promise<void> {
  await first(sql.lock, ['41']);
  await first('UPDATE reports SET builds = builds + 1');
  await (style === 'pooled' ? second : first)(sql.unlock, ['41']);
}

createServer((request, response) => {
  void (request.method === 'POST' ? rebuild() : Promise.resolve()).then(() => response.end());
}).listen(Number(port), host);
