import {
  type IncomingMessage,
  type Server,
  type ServerResponse,
  createServer,
  request,
} from 'node:http';
import type { BackendConnections } from './backend-connections.ts';

/**
 * Creates a server that balances each HTTP request separately. The policy `hash` uses the request's
 * path.
 */
export function serveHttp(links: BackendConnections, port: string): Server {
  return createServer((incoming, outgoing) => void forward(links, port, incoming, outgoing));
}

/**
 * Safe methods may be retried on another node if there is no response; any other request could be
 * executed twice.
 */
const safeMethods = new Set(['GET', 'HEAD', 'OPTIONS']);
const maxAttempts = 3;

async function forward(
  links: BackendConnections,
  port: string,
  incoming: IncomingMessage,
  outgoing: ServerResponse,
): Promise<void> {
  const { method = 'GET', url = '/' } = incoming;
  const hasBody = 'content-length' in incoming.headers || 'transfer-encoding' in incoming.headers;
  const attempts = safeMethods.has(method) && !hasBody ? maxAttempts : 1;
  for (let attempt = 0; attempt < attempts && !outgoing.destroyed; attempt++) {
    const socket = await links.open(url, port);
    if (socket === null) {
      outgoing.writeHead(503, { connection: 'close' }).end('no backend takes connections\n');
      return;
    }
    const response = await new Promise<IncomingMessage | null>((resolve) => {
      const headers = { ...incoming.headers, connection: 'close' };
      const passed = request({ createConnection: () => socket, method, path: url, headers });
      passed.once('response', resolve).on('error', () => resolve(null));
      outgoing.once('close', () => socket.destroy());
      if (hasBody) incoming.pipe(passed);
      else passed.end();
    });
    if (response === null) continue;
    // The backend connection closes, but the client's stays open.
    const { connection: _, ...headers } = response.headers;
    outgoing.writeHead(response.statusCode ?? 502, headers);
    response.on('error', () => outgoing.destroy()).pipe(outgoing);
    return;
  }
  // The outcome is unknown, and the client must not mistake a response of the balancer for the
  // node's.
  outgoing.destroy();
}
