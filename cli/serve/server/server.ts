import type { Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { serve } from '@hono/node-server';
import { type AppOptions, createApp } from './app.ts';
import { createCsrfToken } from './guard.ts';

export interface ServerOptions extends Pick<AppOptions, 'store' | 'hostname' | 'remote'> {
  /** 0 picks a free port. */
  readonly port: number;
}

/** A listening server. Disposing it closes all connections and frees the port. */
export interface RunningServer extends AsyncDisposable {
  readonly url: string;
}

/** Starts the server and resolves once it is listening. */
export async function startServer({ port, ...options }: ServerOptions): Promise<RunningServer> {
  const stopping = new AbortController();
  const { fetch } = createApp({ ...options, token: createCsrfToken(), signal: stopping.signal });
  const { hostname } = options;
  const { server, address } = await new Promise<{ server: Server; address: AddressInfo }>(
    (resolve, reject) => {
      const server = serve({ fetch, hostname, port }, (address) => {
        resolve({ server, address });
      }) as Server;
      server.once('error', reject);
    },
  );
  const host = hostname.includes(':') ? `[${hostname}]` : hostname;
  return {
    url: `http://${host}:${address.port}/`,
    async [Symbol.asyncDispose]() {
      stopping.abort();
      const closed = new Promise((resolve) => server.close(resolve));
      server.closeAllConnections();
      await closed;
    },
  };
}
