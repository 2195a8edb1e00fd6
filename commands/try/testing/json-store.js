// Registers, queues and a single counter: `node json-store.js HOST PORT ID`. Every response is a 200.
// Only n1 accepts writes, and returns the value that they replaced. An empty queue returns a word.
import { createServer } from 'node:http';

const [host, port, id] = process.argv.slice(2);
const values = new Map();
let count = 0;
let writes = 0;

function store(key, value) {
  const replaced = values.get(key) ?? null;
  values.set(key, Number(value));
  return replaced;
}

const routes = {
  get: (key) => (id === 'n1' ? { value: values.get(key) ?? null } : { error: 'not the leader' }),
  put: (key, value) =>
    id === 'n1' ? { role: 'main', replaced: store(key, value) } : { role: 'spare', replaced: null },
  // Its first response denies a write that took effect.
  waver(key, value) {
    store(key, value);
    return { success: writes++ > 0 };
  },
  push: (key, value) => void values.set(key, [...(values.get(key) ?? []), Number(value)]),
  pop: (key) => ({ value: values.get(key)?.shift() ?? 'nothing' }),
  count: () => ({ value: count }),
  next: () => ({ value: ++count }),
};

createServer((request, response) => {
  const [, name, ...args] = request.url.split('/');
  response.end(JSON.stringify(routes[name]?.(...args) ?? {}));
}).listen(Number(port), host);
