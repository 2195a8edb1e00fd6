// An ordered store in memory. Its third argument plants a mistake.
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

const [host, port, mistake] = process.argv.slice(2);
const values = new Map();
const deleted = new Set();

function listKeys(from, to) {
  return [...values.keys()].filter((key) => key >= from && key < to).sort();
}

function remove(key) {
  values.delete(key);
  deleted.add(key);
}

function transact(steps) {
  const before = new Map(values);
  return steps.map(([action, key, value]) => {
    if (action === 'w') values.set(key, value);
    if (action === 'd') remove(key);
    const old = mistake === 'reads-own-deletion' ? before.get(key) : null;
    return [action, key, action === 'r' ? (values.get(key) ?? old ?? null) : value];
  });
}

function handle([action, key, to], body) {
  const isHidden = (each) => mistake === 'lasting-tombstones' && deleted.has(each);
  if (action === 'get') return { value: values.get(key) ?? null };
  if (action === 'txn') return transact(JSON.parse(body));
  if (action === 'scan')
    return listKeys(key, to).flatMap((each) => (isHidden(each) ? [] : [[each, values.get(each)]]));
  if (action === 'put') values.set(key, JSON.parse(body));
  if (action === 'delete') remove(key);
  if (action === 'clear') for (const each of listKeys(key, to)) values.delete(each);
  return {};
}

createServer(async (request, response) => {
  const result = handle(request.url.split('/').slice(1), await text(request));
  response.end(JSON.stringify(result));
}).listen(Number(port), host);
