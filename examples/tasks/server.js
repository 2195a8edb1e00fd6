// A store in memory whose clients must log in, and whose updates are tasks that finish later.
//
//   POST /login                                    200, with a cookie
//   GET  /kv/KEY                                   200 {"value": 1}, or null for a missing key
//   POST /tasks {"key": "a", "to": 2}              202 {"id": 7}; sets the value
//   POST /tasks {"key": "a", "from": 1, "to": 2}   the same, if the key has that value
//   GET  /tasks/ID                                 200 {"state": "pending", "done" or "rejected"}
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';

const cookies = new Set();
const values = new Map();
const states = [];

function execute({ key, from, to }) {
  if (from !== undefined && (values.get(key) ?? null) !== from) return 'rejected';
  values.set(key, to);
  return 'done';
}

async function route(request, response) {
  const [, kind, name] = request.url.split('/');
  if (kind === 'login') {
    const cookie = `session=${randomUUID()}`;
    cookies.add(cookie);
    response.setHeader('set-cookie', `${cookie}; HttpOnly`);
    return [200, {}];
  }
  if (!cookies.has(request.headers.cookie)) return [401, {}];
  if (kind === 'kv') return [200, { value: values.get(name) ?? null }];
  if (request.method === 'GET') return [200, { state: states[name] }];
  const task = await json(request);
  const id = states.push('pending') - 1;
  setTimeout(() => (states[id] = execute(task)), 10);
  return [202, { id }];
}

createServer(async (request, response) => {
  const [status, body] = await route(request, response).catch(() => [400, {}]);
  response.statusCode = status;
  response.end(JSON.stringify(body));
}).listen(Number(process.env.PORT), process.env.HOST ?? '127.0.0.1');
