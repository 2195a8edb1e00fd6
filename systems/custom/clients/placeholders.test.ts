import { readFileSync } from 'node:fs';
import { createServer as createHttpServer } from 'node:http';
import { createServer as createHttp2Server } from 'node:http2';
import { type Server, createServer } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import type { Op } from '../../../core/history/event.ts';
import type { Client } from '../../../core/system/system.ts';
import { createSuiteDirectory } from '../../../core/testing/temporary-directory.ts';
import { http } from '../../../index.ts';
import { createClientOptions, listen } from '../testing/loopback.ts';
import { createGrpcConnector } from './grpc-client.ts';
import { grpc } from './grpc.ts';
import { createHttpClient } from './http-client.ts';
import { placeholderNames } from './http-requests.ts';
import { createTextClient } from './text-client.ts';
import { resp, shell, tcp } from './text-requests.ts';

const directory = createSuiteDirectory();
const write: Op = { op: 'write', key: 41, value: 52 };
const cas: Op = { op: 'cas', key: 41, value: [63, 74] };
const cases: Readonly<Record<string, readonly [Op, sent: RegExp]>> = {
  key: [write, /^41$/],
  numericKey: [write, /^41$/],
  value: [write, /^52$/],
  unique: [write, /^\d+$/],
  client: [write, /^\d+$/],
  from: [cas, /^63$/],
  to: [cas, /^74$/],
  amount: [{ op: 'transfer', key: 41, value: { from: 1, to: 2, amount: 37 } }, /^37$/],
  token: [{ op: 'release', key: 41, value: 85 }, /^85$/],
  leaseMs: [{ op: 'acquire', key: 41, value: { leaseMs: 96 } }, /^96$/],
};

async function serve(server: Server) {
  onTestFinished(() => void server.close());
  return createClientOptions(await listen(server));
}

function serveLines(received: string[]) {
  const server = createServer((socket) =>
    socket
      .on('error', () => undefined)
      .on('data', (bytes) => {
        received.push(String(bytes));
        socket.write('+OK\r\n');
      }),
  );
  return serve(server);
}

function serveHttp(received: string[]) {
  const server = createHttpServer((request, response) => {
    void text(request).then((body) => response.end(void received.push(`${request.url}${body}`)));
  });
  return serve(server);
}

type Open = (op: string, word: string, received: string[]) => Promise<Client>;

const clients: Readonly<Record<string, Open>> = {
  'the path of http': async (op, word, received) =>
    createHttpClient(http({ [op]: `POST /${word}` }), await serveHttp(received)),
  'the body of http': async (op, word, received) =>
    createHttpClient(http({ [op]: `POST / {"a": "${word}"}` }), await serveHttp(received)),
  async grpc(op, word, received) {
    const server = createHttp2Server((request, response) => {
      void text(request).then((body) => {
        received.push(body);
        response.writeHead(200, { 'content-type': 'application/grpc' });
        response.addTrailers({ 'grpc-status': '0' });
        response.end(Buffer.alloc(5));
      });
    });
    const options = { proto: '../testing/kv.proto', service: 'kv.v1.Store' };
    const client = grpc({ [op]: `Get {"key": "${word}"}` }, options);
    return createGrpcConnector(client, import.meta.dirname).connect(await serve(server));
  },
  tcp: async (op, word, received) =>
    createTextClient(tcp({ [op]: `SET ${word}` }), await serveLines(received), '.'),
  'tcp with JSON': async (op, word, received) =>
    createTextClient(tcp({ [op]: `{"a": "${word}"}` }), await serveLines(received), '.'),
  resp: async (op, word, received) =>
    createTextClient(resp({ [op]: `SET ${word}` }), await serveLines(received), '.'),
  async shell(op, word, received) {
    const client = createTextClient(
      shell({ [op]: `echo ${word} > sent` }),
      await serveLines([]),
      directory,
    );
    const read = () => received.push(readFileSync(join(directory, 'sent'), 'utf8'));
    return { ...client, invoke: (each) => client.invoke(each).finally(read) };
  },
};

it.each(Object.entries(clients))('every placeholder reaches the service in %s', async (_, open) => {
  for (const name of placeholderNames) {
    const [op, expected] = cases[name]!;
    const received: string[] = [];
    await using client = await open(op.op, `begin-{${name}}-end`, received);
    await client.invoke(op);
    await client.invoke(op);
    const [first, second] = received.join('').matchAll(/begin-(.*?)-end/g);
    expect(first?.[1], name).toMatch(expected);
    expect(first?.[1] === second?.[1], name).toBe(name !== 'unique');
  }
});

it('a client has its own ID, which changes only if it asks for a lock that it may still own', async () => {
  const owners: string[] = [];
  let status = 200;
  const options = await serve(
    createHttpServer((request, response) => {
      owners.push(String(request.headers['x-owner']));
      response.writeHead(status, { 'content-length': 1 }).end('7');
    }),
  );
  const requests = http(
    { acquire: 'POST /acquire/{key}', release: 'POST /release/{key}' },
    { headers: { 'x-owner': 'c{client}' } },
  );
  await using one = createHttpClient(requests, options);
  await using other = createHttpClient(requests, options);
  const acquire: Op = { op: 'acquire', key: 1, value: { leaseMs: 50 } };
  const release: Op = { op: 'release', key: 1, value: 7 };
  const steps = [
    [one, acquire, 200],
    [other, acquire, 409],
    [other, acquire, 409],
    [one, release, 200],
    [one, acquire, 200],
    [one, release, 400],
    [one, acquire, 409],
  ] as const;
  for (const [client, op, response] of steps) {
    status = response;
    await client.invoke(op);
  }
  expect(owners.map((owner) => [...new Set(owners)].indexOf(owner))).toEqual([0, 1, 1, 0, 0, 0, 2]);
});

it('the error for an unknown placeholder lists all that the kind of client has', () => {
  const all = Object.keys(cases).map((name) => `{${name}}`);
  for (const name of all) expect(() => http({ acquire: 'POST /{owner}' })).toThrow(name);
  for (const name of [...all, '{host}']) expect(() => tcp({ acquire: '{owner}' })).toThrow(name);
});
