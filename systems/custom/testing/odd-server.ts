import { once } from 'node:events';
import { type ServerResponse, createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import type { Node } from '../../../core/cluster/cluster.ts';
import { listen } from './loopback.ts';

/** An HTTP server whose behavior is selected by the request's path. */
export interface OddServer extends AsyncDisposable {
  readonly node: Node;
  readonly port: number;
  readonly address: string;
  /** `METHOD /path body` of every request so far. */
  readonly asked: readonly string[];
}

/**
 * Starts an HTTP test server whose behavior depends on the path: `/say/503?text` responds with that
 * status and body, `/echo/500` with that status and the request's headers, and `/move/PATH` and
 * `/goto/KEY?URL` redirect with 307 to `/PATH` and `URL`. `/hold` never responds, `/drop` closes
 * the connection, and `/late` responds after the next request. `/refer/302?URL` redirects with that status,
 * and `/loop` to itself.
 */
export async function oddServer(): Promise<OddServer> {
  const asked: string[] = [];
  const late: ServerResponse[] = [];
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      const { method = '', url = '' } = request;
      asked.push([method, url, body].join(' ').trim());
      for (const each of late.splice(0)) each.end('"late"');
      const [, deed, rest = ''] = /^\/(\w+)(.*)$/.exec(url) ?? [];
      if (deed === 'drop') request.socket.destroy();
      if (deed === 'late') late.push(response);
      if (deed === 'loop') response.writeHead(307, { location: url }).end();
      if (deed === 'move') response.writeHead(307, { location: rest }).end();
      const { pathname, search } = new URL(rest, 'http://server');
      const status = Number(pathname.split('/')[1]);
      const query = decodeURIComponent(search.slice(1));
      if (deed === 'goto') response.writeHead(307, { location: query }).end();
      if (deed === 'refer') response.writeHead(status, { location: query }).end();
      if (deed === 'echo') response.writeHead(status).end(JSON.stringify(request.headers));
      if (deed === 'say') response.writeHead(status).end(query);
    });
  });
  const port = await listen(server);
  return {
    node: nodeAt(port),
    port,
    address: `127.0.0.1:${port}`,
    asked,
    async [Symbol.asyncDispose]() {
      server.closeAllConnections();
      server.close();
      await once(server, 'close');
    },
  };
}

/** Creates a node whose address is this loopback port, and whose controls do nothing. */
export function nodeAt(port: number): Node {
  const nothing = (): Promise<void> => Promise.resolve();
  return {
    id: 'n1',
    addresses: { port: { host: '127.0.0.1', port } },
    start: nothing,
    kill: nothing,
    isRunning: () => Promise.resolve(true),
    logs: () => Promise.resolve(''),
  };
}
