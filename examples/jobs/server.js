// Locks with leases and queues of jobs, in the memory of one process. Environment: HOST, PORT.
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

const locks = new Map();
const queues = new Map();
let lastToken = 0;

function findHolder(name) {
  const lock = locks.get(name);
  return lock !== undefined && lock.until > performance.now() ? lock : undefined;
}

const routes = {
  'POST locks'(name, { owner, ttlMs }) {
    const holder = findHolder(name);
    // The owner of a lock may extend its lease.
    if (holder !== undefined && holder.owner !== owner) return [409, { error: 'held' }];
    const token = holder?.token ?? ++lastToken;
    locks.set(name, { owner, token, until: performance.now() + ttlMs });
    return [200, { token }];
  },
  'DELETE locks'(name, { owner, token }) {
    const holder = findHolder(name);
    if (holder?.owner !== owner || holder.token !== token) return [409, { error: 'not yours' }];
    locks.delete(name);
    return [200, {}];
  },
  'PUT queues'(name, { job }) {
    if (!queues.has(name)) queues.set(name, []);
    queues.get(name).push(job);
    return [200, {}];
  },
  'POST queues'(name) {
    const job = queues.get(name)?.shift();
    return [200, job === undefined ? { found: false } : { found: true, job }];
  },
};

async function respond(request) {
  const [, kind, name] = request.url.split('/');
  const route = routes[`${request.method} ${kind}`];
  if (route === undefined) return [404, { error: 'no such route' }];
  return route(name, JSON.parse((await text(request)) || '{}'));
}

createServer(async (request, response) => {
  const [status, reply] = await respond(request).catch((error) => [400, { error: error.message }]);
  response.statusCode = status;
  response.end(JSON.stringify(reply));
}).listen(Number(process.env.PORT), process.env.HOST ?? '127.0.0.1');
