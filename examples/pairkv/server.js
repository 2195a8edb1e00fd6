// pairkv: a replicated key-value store with two deliberate bugs. ACK=early turns one of them on,
// and docs/test-a-service.md finds the other.
//
//   GET  /kv/KEY                            200 {"value": 1}, or null for a missing key
//   PUT  /kv/KEY      {"value": 1}          200
//   POST /kv/KEY/cas  {"from": 1, "to": 2}  200, or 409 if the key has another value
//   GET  /status                            200 {"primary": "pairkv-0", "view": 1}
//
// 503 means that a request had no effect, and 504 that its effect is unknown.
import { request as createRequest, createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { Replica } from './replica.js';
import { Storage } from './storage.js';

const {
  NODE_ID: id,
  NODES,
  HOST,
  ACK = 'majority',
  PORT = '8080',
  DATA_DIR = 'data',
} = process.env;
const peerTimeoutMs = 1500;

/** NODES lists every node, including this one: `a=http://a:8080,b=http://b:8080`. */
const urls = new Map(NODES.split(',').map((node) => node.split('=')));
const storage = new Storage(DATA_DIR);
const values = new Map();
const replica = new Replica({
  id,
  peers: [...urls.keys()].filter((name) => name !== id),
  storage,
  send: sendToPeer,
  apply: (command) => execute(values, command),
});

function execute(state, { type, key, value, from }) {
  const current = state.get(key) ?? null;
  if (type === 'read') return { status: 200, body: { value: current } };
  if (type === 'cas' && JSON.stringify(current) !== JSON.stringify(from)) return { status: 409 };
  if (type !== 'noop') state.set(key, value);
  return { status: 200 };
}

const uncommitted = { view: 0, values: new Map() };

/** The bug: the primary responds before any other node has the command. */
function executeEarly(command) {
  if (uncommitted.view !== storage.view) {
    uncommitted.view = storage.view;
    uncommitted.values = new Map();
    for (const entry of storage.log) execute(uncommitted.values, entry);
  }
  if (command.type !== 'read') replica.submit(command);
  return execute(uncommitted.values, command);
}

async function executeAsPrimary(command) {
  if (!replica.isPrimary) return { status: 503 };
  if (ACK === 'early') return executeEarly(command);
  return (await replica.submit(command)) ?? { status: 504 };
}

function serveClient(command) {
  if (replica.isPrimary || replica.primary === null) return executeAsPrimary(command);
  return sendToPeer(replica.primary, 'forward', command).catch(() => ({ status: 504 }));
}

function sendToPeer(peer, type, message) {
  const options = { method: 'POST', signal: AbortSignal.timeout(peerTimeoutMs) };
  return new Promise((resolve, reject) => {
    createRequest(`${urls.get(peer)}/peer/${type}`, options, (reply) => {
      // The body of an error response is not JSON, so this rejects.
      resolve(json(reply));
    })
      .on('error', reject)
      .end(JSON.stringify(message));
  });
}

async function route({ method, url }, body) {
  if (url === '/status') return { body: { primary: replica.primary, view: storage.view } };
  if (url === '/peer/vote') return { body: replica.handleVote(body) };
  if (url === '/peer/append') return { body: replica.handleAppend(body) };
  if (url === '/peer/forward') return { body: await executeAsPrimary(body) };
  const [, key, cas] = /^\/kv\/([^/]+)(\/cas)?$/.exec(url) ?? [];
  if (key === undefined) return { status: 404 };
  if (method === 'GET') return serveClient({ type: 'read', key });
  if (method === 'PUT') return serveClient({ type: 'write', key, value: body.value });
  if (cas === undefined) return { status: 405 };
  return serveClient({ type: 'cas', key, from: body.from, value: body.to });
}

createServer(async (request, response) => {
  try {
    const input = request.method === 'GET' ? undefined : await json(request);
    const { status = 200, body = {} } = await route(request, input);
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  } catch (error) {
    response.writeHead(500).end(String(error));
  }
}).listen(Number(PORT), HOST, () => {
  process.stdout.write(`${id} is listening on port ${PORT} with ACK=${ACK}\n`);
});

// The first process of a container ignores signals that it does not handle.
process.on('SIGTERM', () => process.exit(0));
