import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { Address } from '../../../core/cluster/cluster.ts';
import { listen } from '../listen.ts';

// An import would also load the WebSocket client, which slows every start.
const { createServer } = process.getBuiltinModule('node:http');

/** The response of an HTTP endpoint. */
export interface Page {
  readonly status: number;
  readonly contentType: string;
  readonly body: string;
}

/** Endpoints by path. Each page is rendered on request. */
export type Pages = Readonly<Record<string, () => Page>>;

export interface HttpServer {
  start(): Promise<void>;
  close(): Promise<void>;
}

const maxHeaderBytes = 8 << 10;
const maxConnections = 256;
const headersTimeoutMs = 5000;
const requestTimeoutMs = 10_000;
const sweepMs = 1000;

/**
 * Creates a server that responds to GET and HEAD with small pages and accepts no request bodies.
 */
export function createHttpServer(address: Address, pages: Pages): HttpServer {
  const server = createServer(
    {
      maxHeaderSize: maxHeaderBytes,
      headersTimeout: headersTimeoutMs,
      requestTimeout: requestTimeoutMs,
      connectionsCheckingInterval: sweepMs,
      noDelay: true,
    },
    (request, response) => respond(pages, request, response),
  );
  limitConnections(server);
  // Covers what the timeouts above do not: a client that connects but sends nothing, or never
  // reads.
  server.setTimeout(requestTimeoutMs);
  return {
    start: () => listen(server, address),
    close: () => close(server),
  };
}

/**
 * Evicts the oldest connection at the limit. Responses are immediate, so it must be idle or slow.
 */
function limitConnections(server: Server): void {
  const sockets = new Set<Socket>();
  server.on('connection', (socket) => {
    const [oldest] = sockets;
    if (sockets.size >= maxConnections) oldest?.destroy();
    sockets.add(socket);
    socket.once('close', () => sockets.delete(socket));
  });
}

function respond(pages: Pages, request: IncomingMessage, response: ServerResponse): void {
  const { method, url = '/' } = request;
  // One request per connection, so that a client never reuses one that is about to be closed. dtest
  // asks for the status many times a second, and closes an idle connection before the server would.
  response.shouldKeepAlive &&= url === '/status';
  send(response, pageFor(pages, method, url), method === 'HEAD');
}

function pageFor(pages: Pages, method: string | undefined, url: string): Page {
  if (method !== 'GET' && method !== 'HEAD') return createTextPage(405, 'expected GET or HEAD');
  const path = url.split('?', 1)[0] ?? '';
  const page = Object.hasOwn(pages, path) ? pages[path] : undefined;
  return page?.() ?? createTextPage(404, `expected one of ${Object.keys(pages).join(', ')}`);
}

/** Creates a plain-text HTTP response of one line. */
export function createTextPage(status: number, line: string): Page {
  return { status, contentType: 'text/plain; charset=utf-8', body: `${line}\n` };
}

function send(response: ServerResponse, page: Page, withoutBody: boolean): void {
  response.writeHead(page.status, {
    'content-type': page.contentType,
    'content-length': Buffer.byteLength(page.body),
    'cache-control': 'no-store',
    ...(page.status === 405 ? { allow: 'GET, HEAD' } : {}),
  });
  response.end(withoutBody ? undefined : page.body);
}

async function close(server: Server): Promise<void> {
  const closed = new Promise((resolve) => server.close(resolve));
  server.closeAllConnections();
  await closed;
}
