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
  from: [cas, /^63$/],
  to: [cas, /^74$/],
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
