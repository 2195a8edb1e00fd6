import { type AddressInfo, type Socket, createServer } from 'node:net';
import { unordered } from '../resp/load-client.ts';

/** The bytes of a reply, or a function that takes over the socket. */
export type Step = string | ((socket: Socket) => void);

/** A TCP server that responds to each received chunk with the next step. */
export interface ScriptedServer extends AsyncDisposable {
  readonly port: number;
  /** The received chunks, as byte strings. */
  readonly requests: readonly string[];
  readonly connections: number;
  readonly sockets: ReadonlySet<Socket>;
  /** Stops listening, but keeps existing connections. */
  stopListening(): Promise<void>;
}

/** Starts a TCP server that handles each request with the next step of a script. */
export async function scriptedServer(steps: readonly Step[], port = 0): Promise<ScriptedServer> {
  const left = [...steps];
  const requests: string[] = [];
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket);
    socket.on('error', () => undefined);
    socket.on('data', (bytes) => {
      const sent = bytes.toString('latin1');
      const request = sent.replace(unordered, '');
      // `CLIENT UNORDERED` is not part of the script.
      if (request !== sent) socket.write('+OK\r\n');
      if (request === '') return;
      requests.push(request);
      const step = left.shift() ?? '-ERR the script is over\r\n';
      if (typeof step === 'string') socket.write(step, 'latin1');
      else step(socket);
    });
  });
  await new Promise<void>((resolve) => server.listen(port, '127.0.0.1', resolve));
  const closed = new Promise<void>((resolve) => server.once('close', resolve));
  return {
    port: (server.address() as AddressInfo).port,
    requests,
    sockets,
    get connections() {
      return sockets.size;
    },
    async stopListening() {
      server.close();
      await new Promise(setImmediate);
    },
    async [Symbol.asyncDispose]() {
      server.close();
      for (const socket of sockets) socket.destroy();
      await closed;
    },
  };
}
