import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { type Http2SecureServer, createSecureServer } from 'node:http2';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { grpc } from './clients/grpc.ts';
import { http } from './clients/http-requests.ts';
import { resp, shell, tcp } from './clients/text-requests.ts';
import { attachSystem } from './testing/attached-system.ts';
import { listen } from './testing/loopback.ts';
import { oddServer } from './testing/odd-server.ts';

const directory = mkdtempSync(join(tmpdir(), 'dtest-tls-'));

/** Creates a self-signed certificate for a name. */
function createIdentity(name: string): { readonly cert: string; readonly key: string } {
  const cert = join(directory, `${name}.crt`);
  const key = join(directory, `${name}.key`);
  const options = `-x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=${name} -addext subjectAltName=DNS:${name}`;
  execFileSync('openssl', ['req', ...options.split(' '), '-out', cert, '-keyout', key], {
    stdio: 'pipe',
  });
  return { cert, key };
}

const serverIdentity = createIdentity('store.test');
const clientIdentity = createIdentity('client.test');
const tls = { ...clientIdentity, ca: serverIdentity.cert, serverName: 'store.test' };
const authorization = 'Bearer marigold-7';
const write = { op: 'write', key: 1, value: 2 };

let server: Http2SecureServer;
let addresses: readonly string[];

// One server for both protocols. It requires a client certificate and a token.
beforeAll(async () => {
  const options = {
    cert: readFileSync(serverIdentity.cert),
    key: readFileSync(serverIdentity.key),
    ca: readFileSync(clientIdentity.cert),
    requestCert: true,
    allowHTTP1: true,
  };
  server = createSecureServer(options, (request, response) => {
    const isAllowed = request.headers.authorization === authorization;
    request.resume();
    if (request.httpVersionMajor === 1) {
      response.writeHead(isAllowed ? 200 : 401, { connection: 'close' }).end('{"isLeader": true}');
      return;
    }
    response.setHeader('content-type', 'application/grpc');
    response.addTrailers({ 'grpc-status': isAllowed ? '0' : '16' });
    // The frame of an empty message.
    response.end(Buffer.alloc(5));
  });
  addresses = [`https://127.0.0.1:${await listen(server)}`];
});

afterAll(() => {
  server.close();
  rmSync(directory, { recursive: true });
});

const clients = {
  http: http({ write: 'PUT /kv/{key} {value}' }, { headers: { authorization } }),
  grpc: grpc(
    { write: 'Put {"key": "{key}", "value": {value}}' },
    {
      proto: join(import.meta.dirname, 'testing/kv.proto'),
      service: 'kv.v1.Store',
      metadata: { authorization },
    },
  ),
};

describe.each(Object.entries(clients))('the %s client', (_, client) => {
  it('presents its certificate and its token', async () => {
    const { invoke } = await attachSystem({ addresses, tls, client });
    expect(await invoke(write)).toMatchObject({ phase: 'ok' });
  });

  it.each([
    ['an unknown CA', { ...clientIdentity, serverName: 'store.test' }, 'set `tls.ca`'],
    ['another name', { ...tls, serverName: 'other.test' }, 'set `tls.serverName`'],
    ['no IP address', { ...clientIdentity, ca: tls.ca }, 'set `tls.serverName`'],
  ])('sends nothing to a node whose certificate has %s', async (_, options, remedy) => {
    const { invoke } = await attachSystem({ addresses, tls: options, client });
    expect(await invoke(write)).toMatchObject({
      phase: 'fail',
      error: expect.stringContaining(remedy) as string,
    });
  });

  it('never falls back to plain text', async () => {
    await using plain = await oddServer();
    const { invoke } = await attachSystem({ addresses: [plain.address], tls, client });
    expect(await invoke(write)).toMatchObject({
      phase: 'fail',
      error: expect.stringContaining('does not use TLS') as string,
    });
    expect(plain.asked).toEqual([]);
  });
});

it('requests of `setup` have the certificate and the headers of the client', async () => {
  const seen: unknown[] = [];
  await attachSystem({
    addresses,
    tls,
    client: clients.http,
    setup: async ([node]) => seen.push(node?.url, await node?.request('GET /status -> isLeader')),
  });
  expect(seen).toEqual([addresses[0], true]);
});

it.each([
  ['tcp', { addresses: ['127.0.0.1:1'], tls, client: tcp({ read: 'GET {key}' }) }],
  ['resp', { addresses: ['https://127.0.0.1:1'], client: resp({ read: 'GET {key}' }) }],
])('a system with TLS warns that %s() does not use it', async (name, definition) => {
  const { system } = await attachSystem(definition);
  expect(system.warnings).toEqual([expect.stringContaining(`got ${name}()`)]);
});

it.each([
  { tls, client: clients.http },
  { tls, client: shell({ read: 'kv-cli --tls get {key}' }) },
  { client: resp({ read: 'GET {key}' }) },
])('there is no warning unless dtest ignores TLS (%#)', async (definition) => {
  const { system } = await attachSystem({ addresses: ['127.0.0.1:1'], ...definition });
  expect(system.warnings).toEqual([]);
});

it.each([
  [{ ca: 'missing.pem' }, 'expected `tls.ca` to be PEM text or the path of a PEM file'],
  [{ cert: tls.cert }, 'both `cert` and `key`'],
  [{ cert: tls.cert, key: serverIdentity.key }, 'private key of `tls.cert`'],
  [{ ca: tls.ca, rejectUnauthorized: false }, 'rejectUnauthorized'],
])('unusable TLS options are rejected before the run (%#)', async (options, message) => {
  const { system } = await attachSystem({ addresses, tls: options, client: clients.http });
  expect(system.constraints?.checkSettings?.({}, ['n1'])).toContain(message);
});

it.each([
  [['https://127.0.0.1:1', 'http://127.0.0.1:2'], 'all nodes to use TLS or none'],
  [['https://127.0.0.1:1/v1'], 'without a path'],
])('the addresses %j are rejected', async (urls, message) => {
  await expect(attachSystem({ addresses: urls, client: clients.http })).rejects.toThrow(message);
});
