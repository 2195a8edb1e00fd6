import { expect, it } from 'vitest';
import { readsField } from './rehearsal.ts';

interface Request {
  key: string;
  value: number;
}
interface Target {
  url: string;
  connection: { put(...args: unknown[]): Promise<{ status: number }> };
}
type Update = (request: Request, node: Target) => unknown;

const sent: string[] = [];
const send = (line: string) => Promise.resolve(sent.push(line));
const put = (url: string, { key, value }: Request) => send(`${url} PUT ${key} ${value}`);
const push = ({ value }: Request) => send(`PUSH ${value}`);
const pop = (_: Request, { url }: Target) => send(`${url} POP`);
const retry = (attempt: () => unknown) => attempt();
const wrap =
  (work: Update): Update =>
  (...args) =>
    work(...args);

const using: Record<string, Update> = {
  destructured: ({ value, key }) => send(`PUT ${key} ${value}`),
  async method(request, node) {
    await send('BEGIN');
    await node.connection.put(request.key);
  },
  helper: (request, node) => put(node.url, request),
  spread: (request, node) => node.connection.put({ ...request }),
  callback: (request) => retry(() => send(request.key)),
  wrapped: wrap(({ key }) => send(key)),
  bound: put.bind(undefined, 'http://store'),
};

const ignoring: Record<string, Update> = {
  'a header named key': ({ value }) => send(`PUSH ${value} api-key=1`),
  'no argument': () => send('POP'),
  'a helper with a value': (request) => push(request),
  'a helper with a node': (request, node) => pop(request, node),
  async 'a loop'({ value }, node) {
    while ((await node.connection.put(value)).status !== 200);
  },
};

it.for([
  ...Object.entries(using).map(([name, work]) => ({ name, work, expected: true })),
  ...Object.entries(ignoring).map(([name, work]) => ({ name, work, expected: false })),
])('$name reads its key: $expected, and sends nothing', async ({ work, expected }) => {
  expect(readsField(work as never, {}, 'key')).toBe(expected);
  await new Promise(setImmediate);
  expect(sent).toEqual([]);
});

const lock = ({ key, leaseMs }: Request & { leaseMs?: number }) => send(`LOCK ${key} ${leaseMs}`);

it.for<{ name: string; work: Update; expected: boolean }>([
  { name: 'passes it on', work: (request) => lock(request), expected: true },
  { name: 'only names it', work: ({ key }) => send(`LOCK ${key} leaseMs=5000`), expected: false },
])('a function that $name reads its lease: $expected', async ({ work, expected }) => {
  expect(readsField(work as never, {}, 'leaseMs')).toBe(expected);
  await new Promise(setImmediate);
  expect(sent).toEqual([]);
});
