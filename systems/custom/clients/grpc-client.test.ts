import { type ServerHttp2Stream, createServer as createHttp2Server } from 'node:http2';
import { createRequire } from 'node:module';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Op, Outcome } from '../../../core/history/event.ts';
import type { Json } from '../../../core/json.ts';
import type { Client } from '../../../core/system/system.ts';
import { createGrpcConnector } from './grpc-client.ts';
import { grpc } from './grpc.ts';
import { createClientOptions, listen } from '../testing/loopback.ts';

const directory = `${import.meta.dirname}/..`;
const load = createRequire(import.meta.url);

interface Call {
  readonly request: Readonly<Record<string, unknown>>;
  getPeer(): string;
}
type Reply = (error: object | null, answer?: object) => void;
type Handler = (call: Call, reply: Reply) => void;

interface Server {
  addService(service: unknown, handlers: Readonly<Record<string, Handler>>): void;
  bindAsync(
    address: string,
    credentials: unknown,
    done: (error: Error | null, port: number) => void,
  ): void;
  forceShutdown(): void;
}

const library = load('@grpc/grpc-js') as {
  readonly Server: new () => Server;
  readonly ServerCredentials: { createInsecure(): unknown };
  loadPackageDefinition(definition: unknown): {
    readonly kv: {
      readonly v1: Readonly<Record<'Store' | 'Blobs', { readonly service: unknown }>>;
    };
  };
};
const loader = load('@grpc/proto-loader') as { loadSync(path: string): unknown };

const values = new Map<unknown, string>();
const peers = new Set<string>();
const handlers: Readonly<Record<string, Handler>> = {
  Get: ({ request: { key } }, reply) =>
    reply(null, values.has(key) ? { value: values.get(key) } : {}),
  Put(call, reply) {
    const { key, value } = call.request;
    if (key === 'peer') peers.add(call.getPeer());
    if (key === 'hold') return;
    if (key === 'busy') {
      reply({ code: 14, details: 'try later' });
      return;
    }
    values.set(key, String(value));
    reply(null, {});
  },
  Swap({ request: { key, from, to } }, reply) {
    const isAsExpected = String(from) === values.get(key);
    if (isAsExpected) values.set(key, String(to));
    reply(isAsExpected ? null : { code: 9, details: 'another value' }, {});
  },
};

const blobs = new Map<string, Buffer>();
const blobHandlers: Readonly<Record<string, Handler>> = {
  Get({ request: { key } }, reply) {
    const value = blobs.get(String(key));
    reply(null, { value, found: value !== undefined });
  },
  Put({ request: { key, value } }, reply) {
    blobs.set(String(key), value as Buffer);
    reply(null, {});
  },
  Swap({ request: { key, from, to } }, reply) {
    const done = blobs.get(String(key))?.equals(from as Buffer) === true;
    if (done) blobs.set(String(key), to as Buffer);
    reply(null, { done });
  },
};

let server: Server;
let port = 0;
beforeAll(async () => {
  const definition = library.loadPackageDefinition(
    loader.loadSync(join(directory, 'testing/kv.proto')),
  );
  server = new library.Server();
  server.addService(definition.kv.v1.Store.service, handlers);
  server.addService(definition.kv.v1.Blobs.service, blobHandlers);
  port = await new Promise((resolve, reject) => {
    const credentials = library.ServerCredentials.createInsecure();
    server.bindAsync('127.0.0.1:0', credentials, (error, bound) =>
      error === null ? resolve(bound) : reject(error),
    );
  });
});
afterAll(() => server.forceShutdown());

const calls = {
  read: 'Get {"key": "{key}"} -> value?',
  write: 'Put {"key": "{key}", "value": {value}}',
  cas: 'Swap {"key": "{key}", "from": {from}, "to": {to}}',
};

const store = { proto: 'testing/kv.proto', service: 'kv.v1.Store' };
const blobStore = { ...store, service: 'kv.v1.Blobs' };

function connectTo(to: number, asked = grpc(calls, store), timeoutMs = 20_000): Client {
  return createGrpcConnector(asked, directory).connect({ ...createClientOptions(to), timeoutMs });
}

async function outcomeOf(op: Op, asked = grpc(calls, store)): Promise<Outcome> {
  await using client = connectTo(port, asked, op.key === 'hold' ? 500 : undefined);
  return await client.invoke(op);
}

const retrying = grpc(calls, { ...store, notDone: ['UNAVAILABLE'] });
const op = (name: string, key: string, value: Json = null): Op => ({ op: name, key, value });

it('a gRPC service is called with one declared request per operation', async () => {
  expect(await outcomeOf(op('read', 'k'))).toMatchObject({ phase: 'ok', value: null });
  expect(await outcomeOf(op('write', 'k', 7))).toMatchObject({ phase: 'ok', value: 7 });
  expect(await outcomeOf(op('cas', 'k', [1, 2]))).toMatchObject({ reason: 'mismatch' });
  expect(await outcomeOf(op('cas', 'k', [7, 8]))).toMatchObject({ phase: 'ok' });
  expect(await outcomeOf(op('read', 'k'))).toMatchObject({ phase: 'ok', value: 8 });
});

it('every client has its own connection', async () => {
  const connector = createGrpcConnector(grpc(calls, store), directory);
  const options = createClientOptions(port);
  await using first = connector.connect(options);
  await using second = connector.connect(options);
  for (const client of [first, second, first]) await client.invoke(op('write', 'peer', 1));
  expect(peers.size).toBe(2);
});

it('a client reaches its node directly, although the environment names a proxy', async () => {
  await using proxy = createServer((socket) => socket.destroy());
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv('grpc_proxy', `http://127.0.0.1:${await listen(proxy)}`);
  for (const name of ['no_grpc_proxy', 'no_proxy']) vi.stubEnv(name, undefined);
  expect(await outcomeOf(op('write', 'direct', 1))).toMatchObject({ phase: 'ok' });
});

it('bytes fields carry strings, and flags report presence and success', async () => {
  const client = grpc(
    {
      read: 'Get {"key": "{key}"} -> value if found',
      write: 'Put {"key": "{key}", "value": "{value}"}',
      cas: 'Swap {"key": "{key}", "from": "{from}", "to": "{to}"} -> done',
    },
    blobStore,
  );
  const ask = (...words: Parameters<typeof op>): Promise<Outcome> =>
    outcomeOf(op(...words), client);
  expect(await ask('read', 'k')).toMatchObject({ phase: 'ok', value: null });
  expect(await ask('write', 'k', 7)).toMatchObject({ phase: 'ok' });
  expect(await ask('cas', 'k', [1, 2])).toMatchObject({ phase: 'fail', reason: 'mismatch' });
  expect(await ask('cas', 'k', [7, 123])).toMatchObject({ phase: 'ok' });
  expect(await ask('read', 'k')).toMatchObject({ phase: 'ok', value: 123 });
});

it('a write with an ambiguous status is indeterminate unless the system file says otherwise', async () => {
  expect(await outcomeOf(op('write', 'busy', 1))).toMatchObject({ phase: 'info' });
  expect(await outcomeOf(op('write', 'busy', 1), retrying)).toMatchObject({ phase: 'fail' });
  expect(await outcomeOf(op('write', 'hold', 1))).toMatchObject({ reason: 'timeout' });
});

it('64-bit integers are sent and read exactly', async () => {
  const value = '9223372036854775805';
  await outcomeOf(op('write', 'large', value));
  expect(values.get('large')).toBe(value);
  expect(await outcomeOf(op('read', 'large'))).toEqual({
    phase: 'ok',
    value,
    raw: { request: 'Get {"key": "large"}', response: expect.stringContaining(value) as string },
  });
});

it('conditions match the status, its message and the response', async () => {
  const read = 'Get {"key": "{key}"} -> value';
  expect(await outcomeOf(op('read', 'none'), grpc({ read }, blobStore))).toMatchObject({
    phase: 'fail',
    error: expect.stringContaining('add `absent: { body: { "found": false } }`') as string,
  });
  const withAbsent = grpc({ read: { request: read, absent: { body: { value: '' } } } }, blobStore);
  expect(await outcomeOf(op('read', 'none'), withAbsent)).toMatchObject({ value: null });

  const withConditions = grpc(calls, {
    ...store,
    fail: { status: 'UNAVAILABLE', body: /later/ },
    indeterminate: 'FAILED_PRECONDITION',
  });
  expect(await outcomeOf(op('write', 'busy', 1), withConditions)).toMatchObject({
    phase: 'fail',
    raw: { response: 'UNAVAILABLE try later' },
  });
  expect((await outcomeOf(op('cas', 'none', [1, 2]), withConditions)).phase).toBe('info');
  expect(() => grpc(calls, { ...blobStore, fail: 'ABORT' })).toThrow('did you mean "ABORTED"');
});

it('a connection lost after the request is indeterminate, even with notDone UNAVAILABLE', async () => {
  await using proxy = createServer((socket) => {
    const upstream = connect(port, '127.0.0.1').on('error', () => undefined);
    socket.on('error', () => undefined).pipe(upstream);
    upstream.on('data', (data) => {
      if (!values.has('dropped')) socket.write(data);
      else for (const each of [socket, upstream]) each.destroy();
    });
  });
  await using client = connectTo(await listen(proxy), retrying);
  expect(await client.invoke(op('write', 'dropped', 5))).toMatchObject({
    phase: 'info',
    error: expect.stringContaining('UNAVAILABLE') as string,
  });
  expect(values.get('dropped')).toBe('5');
});

it('a malformed call is rejected', () => {
  const options = { proto: 'kv.proto', service: 'kv' };
  expect(() => grpc({ read: 'GET /kv/{key}' }, options)).toThrow('expected a call such as');
});

describe('validation against the proto file before the run', () => {
  const whyUnavailable = (
    changed: Partial<typeof calls>,
    options: Partial<Parameters<typeof grpc>[1]> = {},
  ): string | null => {
    const all = { ...store, ...options };
    return createGrpcConnector(grpc({ ...calls, ...changed }, all), directory).whyUnavailable();
  };

  it('accepts valid calls', () => {
    expect(whyUnavailable({})).toBeNull();
    expect(whyUnavailable({ read: 'get {"key": "{key}"} -> value?' })).toBeNull();
    const nested =
      'Describe {"entry": {"key": "{key}"}, "labels": {"any": "name"}} -> entry.value?';
    expect(whyUnavailable({ read: nested })).toBeNull();
  });

  it.each([
    [{}, { proto: 'testing/no.proto' }, /expected a proto file at .*no\.proto.*no such file/],
    [{}, { service: 'kv.v1.Stor' }, /got "kv\.v1\.Stor"; did you mean "kv\.v1\.Store"\?/],
    [{ read: 'Got {"key": "{key}"}' }, {}, /for read a method of .*did you mean "Get"/],
    [{ read: 'Get {"kee": "{key}"}' }, {}, /request of read fields of Key .*"key"\?/],
    [{ read: 'Get {"key": "{key}"} -> values?' }, {}, /answer to read fields of Found .*"value"\?/],
    [{ read: 'Describe {"entry": {"ky": "{key}"}}' }, {}, /fields of Entry .*"key"\?/],
    [{ read: 'Load {}' }, { service: 'kv.v1.Ranges' }, /Load takes a stream/],
    [{ read: 'Get {"key": {key}' }, {}, /request of read as JSON/],
  ])('%j %j', (changed, options, message) => {
    expect(whyUnavailable(changed, options)).toMatch(message);
  });
});

it.each([
  ['OK without a message', '0', 'info'],
  ['UNIMPLEMENTED after the call was accepted', '12', 'info'],
  ['UNIMPLEMENTED at once', '12', 'fail'],
])('a write that is answered by %s', async (answer, status, phase) => {
  await using raw = createHttp2Server();
  raw.on('stream', (stream: ServerHttp2Stream) => {
    const headers = { ':status': 200, 'content-type': 'application/grpc' };
    const trailers = { 'grpc-status': status };
    stream.on('error', () => undefined).resume();
    if (!answer.includes('accepted')) {
      stream.respond({ ...headers, ...trailers }, { endStream: true });
      return;
    }
    // Like the status that the library creates for a second message, it has no other trailer.
    stream.respond(headers, { waitForTrailers: true });
    stream.on('wantTrailers', () => stream.sendTrailers(trailers)).end();
  });
  await using client = connectTo(await listen(raw));
  const outcome = await client.invoke(op('write', 'k', 1));
  expect(outcome.phase).toBe(phase);
  expect(outcome).not.toMatchObject({ reason: 'timeout' });
});
