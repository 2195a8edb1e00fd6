// A correct service of one node with the operations of every workload that has no other test over HTTP.
// Each is `POST /OPERATION {"key": …, "value": …}`, and responds with `{"result": …}`.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';

type Step = [action: string, key: number, value: number | number[] | null];

interface Request {
  readonly key: string;
  readonly value: unknown;
  readonly from: number;
  readonly to: number;
  readonly amount: number;
}

const { HOST: host, PORT: port, WORKLOAD: workload = '' } = process.env;
const isCounter = workload.endsWith('counter');
const values = new Map<unknown, unknown>();
const elements: number[] = [];
const logs: Record<string, unknown[]> = {};
const committed: Record<string, number> = {};
let balances: Record<string, number> = {};
let lastId = 0;

function runStep([action, key, value]: Step): Step {
  const stored = (values.get(key) ?? null) as Step[2];
  if (action === 'r') return [action, key, stored];
  values.set(key, action === 'w' ? value : [...((stored ?? []) as number[]), value]);
  return [action, key, value];
}

function transfer({ from, to, amount }: Request): boolean {
  const [source = 0, target = 0] = [balances[from], balances[to]];
  if (source < amount) return false;
  balances = { ...balances, [from]: source - amount, [to]: target + amount };
  return true;
}

function read({ key }: Request): unknown {
  if (workload === 'lin-kv') return values.get(key) ?? null;
  return isCounter ? elements.reduce((sum, each) => sum + each, 0) : elements;
}

const addOnce = ({ value }: Request): unknown =>
  elements.includes(value as number) || elements.push(value as number);

const listOffsets = (value: unknown): [string, number][] =>
  Object.entries(value as Record<string, number>);

const operations: Record<string, (request: Request) => unknown> = {
  read,
  transfer,
  write: ({ key, value }) => values.set(key, value).size,
  cas: ({ key, from, to }) => values.get(key) === from && values.set(key, to).size > 0,
  add: (request) => (isCounter ? elements.push(request.value as number) : addOnce(request)),
  broadcast: addOnce,
  echo: ({ value }) => value,
  generate: () => ++lastId,
  txn: ({ value }) => (value as Step[]).map(runStep),
  'open-accounts': ({ value }) => (balances = value as Record<string, number>),
  'read-accounts': () => balances,
  locate: () => ({ owner: 'n1', members: ['n1'] }),
  put: ({ key, value }) => values.set(key, value).size,
  get: ({ key }) => values.get(key) ?? null,
  lookup: () => ({ owner: 'n1', hops: 0, distance: 1, ownDistance: 1 }),
  send: ({ key, value }) => (logs[key] ??= []).push(value) - 1,
  poll: ({ value }) =>
    Object.fromEntries(
      listOffsets(value).map(([log, first]) => [
        log,
        [...(logs[log] ?? []).entries()].slice(first),
      ]),
    ),
  commit_offsets({ value }) {
    for (const [log, offset] of listOffsets(value))
      committed[log] = Math.max(offset, committed[log] ?? 0);
    return null;
  },
  list_committed_offsets: ({ value }) =>
    Object.fromEntries(
      Object.entries(committed).filter(([log]) => (value as string[]).includes(log)),
    ),
};

createServer((request, response) => {
  void json(request)
    .catch(() => ({}))
    .then((body) => {
      const result = operations[request.url?.slice(1) ?? '']?.(body as Request) ?? null;
      response.end(JSON.stringify({ result }));
    });
}).listen(Number(port), host);
