/*
 * A small HTTP key-value service that is independent of dtest, and is tested like a user's system.
 * The first node is the permanent leader, and the others forward requests to it.
 *
 * - `GET /kv/KEY` returns `{"value": …}`, with null for a missing key.
 * - `PUT /kv/KEY` takes `{"value": …}`.
 * - `POST /kv/KEY/cas` takes `{"from": …, "to": …}`, and returns 409 on a mismatch.
 * - `GET /status` returns `{"leader": "n1"}`.
 *
 * Environment: ID, PORT, PEERS (id=url,…), DATA_DIR. READS=own enables a bug: nodes serve reads
 * from their local copy, which is one second stale.
 */
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { type IncomingMessage, createServer } from 'node:http';
import { text } from 'node:stream/consumers';

interface Answer {
  readonly status: number;
  readonly body: unknown;
}

const { ID = 'n1', PORT = '8080', PEERS = '', DATA_DIR = '.', READS = 'leader' } = process.env;
const others = PEERS.split(',').filter((each) => each !== '');
const peers = new Map(others.map((each) => each.split('=') as [string, string]));
const leader = [ID, ...peers.keys()].sort()[0] ?? ID;
const log = `${DATA_DIR}/log.jsonl`;
const values = new Map<string, unknown>(
  existsSync(log)
    ? readFileSync(log, 'utf8')
        .split('\n')
        .filter((line) => line.endsWith(']'))
        .map((line) => JSON.parse(line) as [string, unknown])
    : [],
);

function set(key: string, value: unknown): Answer {
  values.set(key, value);
  appendFileSync(log, `${JSON.stringify([key, value])}\n`);
  return { status: 200, body: {} };
}

function replicate(key: string, value: unknown): void {
  setTimeout(() => {
    for (const url of peers.values()) {
      const body = JSON.stringify({ value });
      fetch(`${url}/heard/${key}`, { method: 'PUT', body }).catch(() => undefined);
    }
  }, 1000);
}

async function forwardToLeader(method: string, path: string, body: string): Promise<Answer> {
  const request = { method, ...(body === '' ? {} : { body }), signal: AbortSignal.timeout(1000) };
  const answer = await fetch(`${peers.get(leader)}${path}`, request);
  return { status: answer.status, body: await answer.json() };
}

async function handle(method: string, path: string, body: string): Promise<Answer> {
  const [, kind = '', key = '', cas] = /^\/(\w+)(?:\/([^/]+)(\/cas)?)?$/.exec(path) ?? [];
  if (kind === 'status') return { status: 200, body: { leader } };
  const given = JSON.parse(body || '{}') as Record<'value' | 'from' | 'to', unknown>;
  if (kind === 'heard') return set(key, given.value);
  if (kind !== 'kv' || key === '') return { status: 404, body: { error: 'no such path' } };
  const value = values.get(key) ?? null;
  if (method === 'GET' && (READS === 'own' || ID === leader))
    return { status: 200, body: { value } };
  if (ID !== leader) return forwardToLeader(method, path, body);
  if (cas !== undefined && JSON.stringify(value) !== JSON.stringify(given.from)) {
    return { status: 409, body: { error: `found ${JSON.stringify(value)}` } };
  }
  const wanted = cas === undefined ? given.value : given.to;
  replicate(key, wanted);
  return set(key, wanted);
}

async function answerTo(request: IncomingMessage): Promise<Answer> {
  const { method = 'GET', url = '/' } = request;
  try {
    return await handle(method, url, await text(request));
  } catch (error) {
    return { status: 504, body: { error: String(error) } };
  }
}

createServer((request, response) => {
  void answerTo(request).then(({ status, body }) => {
    response.writeHead(status, { 'content-type': 'application/json' });
    response.end(JSON.stringify(body));
  });
}).listen(Number(PORT), () => process.stdout.write(`${ID} listens on ${PORT}\n`));
