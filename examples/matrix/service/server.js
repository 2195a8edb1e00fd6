// Serves one kind of object from one kind of store. The variable CONFIG selects both, and a defect.
import { json } from 'node:stream/consumers';
import { electByHeartbeats, electByLease } from './elections.js';
import { objects } from './objects.js';

// An import would also load the WebSocket client, which slows every start.
const { createServer } = process.getBuiltinModule('node:http');

const config = JSON.parse(process.env.CONFIG);
const object = objects[config.object];

async function start() {
  const isElection = object === objects.lease;
  if (isElection && config.store === 'peers') {
    return { getStatus: electByHeartbeats(config), receive: () => ({}) };
  }
  const { open } = await import(`./stores/${config.store}.js`);
  const store = await open(object, config);
  return isElection ? { ...store, getStatus: electByLease(store, config) } : store;
}

const service = await start();

async function serve(request) {
  const [, name, key = 'default'] = request.url.split('/');
  const body = request.method === 'POST' ? await json(request) : {};
  if (name === 'health') return { health: await service.checkHealth?.() };
  if (name === 'status') return service.getStatus();
  if (name === 'peer') return service.receive(body);
  const result = await service.execute(key, (state) => object.operations[name](state, body));
  return { result: result === undefined ? true : result };
}

createServer((request, response) => {
  response.setHeader('content-type', 'application/json');
  serve(request).then(
    (reply) => response.end(JSON.stringify(reply)),
    ({ status = 500, message }) =>
      response.writeHead(status).end(JSON.stringify({ error: message })),
  );
}).listen(config.port, config.host);
