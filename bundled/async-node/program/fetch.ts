// `fetch` between nodes. Each request has a separate connection, and bodies are not streamed.
import type { NodeConnection, NodeEnv } from '../env.ts';
import type { Connections } from './connections.ts';

const service = 'dtest:fetch';

/** A request or a response is two frames: its head as JSON, and its body. */
interface Parts {
  readonly head: RequestInit & ResponseInit & { readonly url?: string };
  readonly body: Uint8Array<ArrayBuffer> | null;
}

/** Creates a `fetch` whose host names are nodes. `findNode` refuses any other host. */
export function createFetch(
  connections: Connections,
  findNode: (url: URL) => string,
): typeof fetch {
  return async (input, init) => {
    const request = new Request(input, init);
    const { signal } = request;
    signal.throwIfAborted();
    const connecting = connections.connect(findNode(new URL(request.url)), service);
    const aborted = new Promise<never>((_, reject) => {
      signal.addEventListener('abort', () => reject(signal.reason as Error));
    });
    try {
      return await Promise.race([exchange(connecting, request), aborted]);
    } finally {
      connecting.then(
        (connection) => connection.close(),
        () => undefined,
      );
    }
  };
}

async function exchange(connecting: Promise<NodeConnection>, request: Request): Promise<Response> {
  try {
    const connection = await connecting;
    await write(connection, { method: request.method, url: request.url }, request);
    const { head, body } = await read(connection);
    const [url] = request.url.split('#', 1);
    return Object.defineProperty(new Response(body, head), 'url', { value: url });
  } catch (cause) {
    throw new TypeError('fetch failed', { cause });
  }
}

/** Serves the requests of other nodes. As in an HTTP server, an exception becomes the status 500. */
export function serveFetch(
  connections: Connections,
  handler: Parameters<NodeEnv['onFetch']>[0],
  report: (error: unknown) => void,
): void {
  const respond = async ({ head, body }: Parts): Promise<Response> => {
    try {
      return await handler(new Request(head.url ?? '', { ...head, body }));
    } catch (error) {
      report(error);
      return new Response(null, { status: 500 });
    }
  };
  connections.listen(async (connection) => {
    const parts = await read(connection).catch(() => undefined);
    if (parts === undefined) return;
    const response = await respond(parts);
    await write(connection, { status: response.status, statusText: response.statusText }, response);
    connection.close();
  }, service);
}

async function write(
  connection: NodeConnection,
  head: Parts['head'],
  content: Request | Response,
): Promise<void> {
  const body = new Uint8Array(await content.arrayBuffer());
  connection.send(JSON.stringify({ ...head, headers: [...content.headers] }));
  connection.send(body);
}

function read(connection: NodeConnection): Promise<Parts> {
  return new Promise((resolve, reject) => {
    let head: Parts['head'] = {};
    connection.onData((frame) => {
      if (typeof frame === 'string') head = JSON.parse(frame) as Parts['head'];
      else resolve({ head, body: frame.length === 0 ? null : new Uint8Array(frame) });
    });
    connection.onClose((error) => reject(error ?? new Error('other side closed')));
  });
}
