// A register a key, copied to every peer before it answers. Environment: PORT, HOST, PEERS, DATA_DIR; FORGETS
// keeps nothing on disk, ALONE tells no peer, REFUSES is the number of first writes that it rejects,
// MISDIRECTS answers the reads of keys with a value as a router does a wrong path,
// STARTS_ONCE exits if it finds data of an earlier start, TOUCHES writes an empty store at its start, and
// READ_ONLY has no route for the writes of clients.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';

const {
  PORT,
  HOST,
  PEERS = '',
  DATA_DIR = '.',
  FORGETS,
  ALONE,
  MISDIRECTS,
  STARTS_ONCE,
  TOUCHES,
  READ_ONLY,
  REFUSES = 0,
} = process.env;
const file = join(DATA_DIR, 'data.json');
if (STARTS_ONCE !== undefined && existsSync(file)) throw new Error('cannot open the data');
if (TOUCHES !== undefined) writeFileSync(file, '{}');
const data = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {};
const peers = ALONE === undefined ? PEERS.split(',').filter((url) => url !== '') : [];

let refusals = Number(REFUSES);

function keep(key, value) {
  data[key] = value;
  if (FORGETS === undefined) writeFileSync(file, JSON.stringify(data));
}

async function tell(key, value) {
  const body = JSON.stringify({ value });
  const signal = AbortSignal.timeout(300);
  const told = peers.map((url) => fetch(`${url}/copy/${key}`, { method: 'PUT', body, signal }));
  await Promise.allSettled(told);
}

async function serve({ method, url }, body) {
  const [, what, key] = url.split('/');
  if (method === 'GET' && MISDIRECTS !== undefined && key in data) return [404, 'no such route'];
  if (method === 'GET') return [200, { value: data[key] ?? null }];
  if (what !== 'copy' && READ_ONLY !== undefined) return [405, {}];
  if (what !== 'copy' && refusals-- > 0) return [409, {}];
  const { value, from, to } = JSON.parse(body);
  if (method === 'POST' && (data[key] ?? null) !== from) return [409, { found: data[key] ?? null }];
  const next = method === 'POST' ? to : value;
  keep(key, next);
  if (what !== 'copy') await tell(key, next);
  return [200, {}];
}

createServer((request, response) => {
  let body = '';
  request.on('data', (part) => (body += part));
  request.on('end', async () => {
    const [status, answer] = await serve(request, body);
    response.writeHead(status, { 'content-type': 'application/json' });
    response.end(JSON.stringify(answer));
  });
}).listen(Number(PORT), HOST);
