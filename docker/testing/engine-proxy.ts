import { once } from 'node:events';
import { mkdtempDisposableSync } from 'node:fs';
import { type IncomingMessage, type ServerResponse, createServer, request } from 'node:http';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Duplex, pipeline } from 'node:stream';
import { json } from 'node:stream/consumers';
import { engineHost } from '../endpoint.ts';

/** How a proxy differs from the engine. A call is a method and a path, such as `GET /info`. */
export interface EngineChanges {
  /** Returns the status and the message with which a call fails, without reaching the engine. */
  readonly refuse?: (call: string) => readonly [number, string] | undefined;
  /** Returns the fields to replace in the JSON response to a call. */
  readonly replace?: (call: string) => object | undefined;
}

export interface EngineProxy extends Disposable {
  /** The value for `DOCKER_HOST`. */
  readonly host: string;
}

const socketPath = engineHost()?.replace('unix://', '') ?? '/var/run/docker.sock';
const ignore = (): void => undefined;

/** Starts a proxy of the tests' engine, on a socket that only this user can open. */
export async function startEngineProxy(changes: EngineChanges): Promise<EngineProxy> {
  const directory = mkdtempDisposableSync(join(tmpdir(), 'dtest-engine-'));
  const path = join(directory.path, 'docker.sock');
  const server = createServer((incoming, response) => {
    forward(incoming, response, changes).catch(() => response.destroy());
  });
  await once(server.on('upgrade', forwardStream).listen(path), 'listening');
  return {
    host: `unix://${path}`,
    [Symbol.dispose]() {
      server.close().closeAllConnections();
      directory.remove();
    },
  };
}

async function forward(
  incoming: IncomingMessage,
  response: ServerResponse,
  { refuse, replace }: EngineChanges,
): Promise<void> {
  const { method, url: path = '', headers } = incoming;
  const call = `${method} ${path.split('?')[0]}`;
  const [status, message] = refuse?.(call) ?? [];
  if (status !== undefined) {
    response.writeHead(status).end(JSON.stringify({ message }));
    return;
  }
  const outgoing = incoming.pipe(request({ socketPath, method, path, headers, agent: false }));
  const [reply] = (await once(outgoing, 'response')) as [IncomingMessage];
  const fields = replace?.(call);
  if (fields !== undefined && reply.statusCode === 200) {
    response.end(JSON.stringify({ ...((await json(reply)) as object), ...fields }));
    return;
  }
  response.writeHead(reply.statusCode ?? 500, reply.headers).flushHeaders();
  pipeline(reply, response, ignore);
}

/** The input and output of a command in a container. */
function forwardStream(incoming: IncomingMessage, client: Duplex, head: Buffer): void {
  const headers = Object.entries(incoming.headers).map((header) => header.join(': '));
  const engine = connect({ path: socketPath, allowHalfOpen: true });
  engine.write([`${incoming.method} ${incoming.url} HTTP/1.1`, ...headers, '', ''].join('\r\n'));
  engine.write(head);
  pipeline(client, engine, client, ignore);
}
