import { createServer as createHttpServer } from 'node:http';
import { createRequire } from 'node:module';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import type { Node } from '../core/cluster/cluster.ts';
import type { Op, Outcome } from '../core/history/event.ts';
import type { Json } from '../core/json.ts';
import { grpc } from './custom/clients/grpc.ts';
import { http } from './custom/clients/http-requests.ts';
import { resp } from './custom/clients/text-requests.ts';
import { createCustomSystem } from './custom/create-system.ts';
import type { SystemDefinition } from './custom/definition.ts';
import { createClients } from './custom/driver.ts';
import { systemClock } from './custom/system-clock.ts';
import { createClientOptions, listen } from './custom/testing/loopback.ts';
import { withOrderedMaps } from './ordered-maps.ts';

const directory = join(import.meta.dirname, 'custom');
const scan: Op = { op: 'scan', key: 7, value: { first: 'b', last: 'd' } };
const found = [
  ['b', 5],
  ['d', 6],
];

async function invoke(
  client: SystemDefinition<unknown>['client'],
  port: number,
  op: Op,
): Promise<Outcome> {
  const system = createCustomSystem({ name: 'store', client }, { directory }, null);
  const options = createClientOptions(port);
  const connect = () => createClients({ client }, directory).connect(options);
  const { driver } = withOrderedMaps({ ...system, driver: { ...system.driver, connect } });
  await using connected = await driver.connect({} as Node, {
    timeoutMs: 0,
    settings: {},
    clock: systemClock,
  });
  return await connected.invoke(op);
}

async function serveHttp(body: string): Promise<number> {
  const server = createHttpServer((_, response) => response.end(body));
  onTestFinished(() => void server.close());
  return listen(server);
}

it.each<[string, string, Json]>([
  ['', '[["7-key-b",5],["7-key-d",6]]', found],
  [' -> items', '{"items":[{"key":"7-key-b","value":"5"},{"key":"7-key-d","value":"6"}]}', found],
  [' -> *.id, *.doc.n', '[{"id":"7-key-b","doc":{"n":5}},{"id":"7-key-d","doc":{"n":6}}]', found],
  [' -> rows.*.id, rows.*.n', '{"rows":null}', []],
  [' -> items?', '{}', []],
  ['', '[["8-key-b",5]]', [['8-key-b', 5]]],
  ['', 'busy', 'info'],
  ['', '{"7-key-b":5}', 'info'],
  ['', '[{"id":"7-key-b"}]', 'info'],
  [' -> *.id, *.n?', '[{"id":"7-key-b"},{"id":"7-key-d"}]', 'info'],
])('reads the result of an HTTP scan%s from %s', async (answer, body, expected) => {
  const client = http({ scan: `GET /scan?from={from}&to={to}${answer}` });
  const outcome = await invoke(client, await serveHttp(body), scan);
  expect(outcome.raw?.request).toBe('GET /scan?from=7-key-b&to=7-key-d0');
  expect(outcome.phase === 'ok' ? outcome.value : outcome.phase).toEqual(expected);
});

it.each<[string, Json]>([
  [
    '[["d","7-key-a",null],["r","7-key-b","5"]]',
    [
      ['d', 'a', null],
      ['r', 'b', 5],
    ],
  ],
  ['[["r","7-key-b",5]]', 'info'],
  ['', 'info'],
])('accepts only the steps of its own transaction in %j', async (body, expected) => {
  const value = [
    ['d', 'a', null],
    ['r', 'b', null],
  ];
  const client = http({ txnWithDeletes: 'POST /txn {value}' });
  const op = { op: 'txn-with-deletes', key: 7, value };
  const outcome = await invoke(client, await serveHttp(body), op);
  expect(outcome.phase === 'ok' ? outcome.value : outcome.phase).toEqual(expected);
});

it('counts a map as used if it has any entry', async () => {
  const client = http({ scan: 'GET /scan/{from}/{to}' });
  const read = { op: 'read', key: 7, value: null };
  expect(await invoke(client, await serveHttp('[["7-key-f",1]]'), read)).toMatchObject({
    value: [['f', 1]],
    raw: { request: 'GET /scan/7-key-a/7-key-f0' },
  });
});

it.each<[Op, string, Json]>([
  [scan, '*4\r\n+7-key-b\r\n+5\r\n+7-key-d\r\n:6\r\n', found],
  [scan, '*2\r\n*2\r\n+7-key-b\r\n+5\r\n*2\r\n+7-key-d\r\n+6\r\n', found],
  [scan, '*0\r\n', []],
  [{ ...scan, op: 'delete-range' }, ':0\r\n', scan.value],
])('reads the reply to a Redis command on a range, case %#', async (op, reply, value) => {
  const server = createServer((socket) => socket.once('data', () => socket.end(reply)));
  onTestFinished(() => void server.close());
  const client = resp({ scan: 'RANGE {from} {to}', deleteRange: 'CLEAR {from} {to}' });
  expect(await invoke(client, await listen(server), op)).toMatchObject({ phase: 'ok', value });
});

interface GrpcServer {
  addService(service: unknown, handlers: object): void;
  bindAsync(address: string, credentials: unknown, done: (error: null, port: number) => void): void;
  forceShutdown(): void;
}

type Range = Record<'start' | 'end', Buffer>;

interface StreamingCall {
  readonly request: {
    readonly bounds: [{ readonly range: Range }];
    readonly tags: Record<string, Buffer>;
  };
  write(message: object): void;
  end(): void;
  emit(event: 'error', status: object): void;
}

const range = '{"start": "{from}", "end": "{to}"}';
const query = (tag: string): string =>
  `{"bounds": [{"range": ${range}}], "tags": {"end": "${tag}"}}`;
const succeeds = [
  { phase: 'ok', value: found },
  { phase: 'ok', value: [] },
];

it.each([
  [`List ${range} -> rows.*.name, rows.*.data`, succeeds],
  [`ListPages ${query('well')} -> rows.*.name, rows.*.data`, succeeds],
  [`ListRows ${query('well')} -> name, data`, succeeds],
  [`ListRows ${query('badly')} -> name, data`, [{ phase: 'info' }, { phase: 'info' }]],
])('scans over gRPC, also an empty range: %s', async (request, expected) => {
  const load = createRequire(import.meta.url);
  const { Server, ServerCredentials } = load('@grpc/grpc-js') as {
    readonly Server: new () => GrpcServer;
    readonly ServerCredentials: { createInsecure(): unknown };
  };
  const loader = load('@grpc/proto-loader') as { loadSync(path: string): Record<string, unknown> };
  const proto = join(directory, 'testing/kv.proto');
  const rows = found.map(([name, value]) => ({
    name: Buffer.from(`7-key-${name}`),
    data: Buffer.from(`${value}`),
  }));
  const server = new Server();
  onTestFinished(() => server.forceShutdown());
  const select = ({ start, end }: Range): typeof rows =>
    rows.filter(({ name }) => start.compare(name) <= 0 && end.compare(name) > 0);
  const stream = (call: StreamingCall, wrap: (row: object) => object): void => {
    const { bounds, tags } = call.request;
    for (const row of select(bounds[0].range)) call.write(wrap(row));
    if (String(tags.end) === 'well') call.end();
    else call.emit('error', { code: 14, details: 'the leader has changed' });
  };
  server.addService(loader.loadSync(proto)['kv.v1.Ranges'], {
    List(call: { readonly request: Range }, reply: (error: null, answer: object) => void) {
      reply(null, { rows: select(call.request) });
    },
    ListPages: (call: StreamingCall) => stream(call, (row) => ({ rows: [row] })),
    ListRows: (call: StreamingCall) => stream(call, (row) => row),
  });
  const bind = promisify(server.bindAsync.bind(server));
  const port = await bind('127.0.0.1:0', ServerCredentials.createInsecure());
  const client = grpc({ scan: request }, { proto, service: 'kv.v1.Ranges' });
  const outcomes = [
    await invoke(client, port, scan),
    await invoke(client, port, { ...scan, key: 8 }),
  ];
  expect(outcomes).toMatchObject(expected);
});

it("does not take another map's entry for a sign that a map is in use", async () => {
  const entries = [
    ['7-key-b', 5],
    ['8-key-a', 6],
  ];
  const port = await listen(
    createHttpServer((_, response) => response.end(JSON.stringify(entries))),
  );
  const client = http({ scan: 'GET /?start={from}&end={to}' });
  const read = (key: number) => invoke(client, port, { op: 'read', key, value: null });
  expect(await read(7)).toMatchObject({ phase: 'ok', value: [['b', 5]] });
  expect(await read(6)).toMatchObject({ phase: 'ok', value: [] });
});
