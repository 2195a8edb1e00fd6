// The connections from dtest's clients to a subject's processes.
import type {
  ConnectionEvents,
  VirtualConnection,
  VirtualNetwork,
} from '../../../core/simulation/virtual-network.ts';
import type { Clock } from '../../../core/time/clock.ts';
import { encodeResponse, parseRequest } from './http.ts';
import type { Process } from './process.ts';
import type { Program } from './program.ts';

interface ClientNetworkOptions {
  readonly clock: Clock;
  readonly isChunked: boolean;
  /** Returns how long the next request or answer is in flight. */
  readonly drawDelayMs: () => number;
  /** Returns the node at an address, with its latest process. */
  readonly findNode: (host: string) => { readonly id: string; readonly process: Process };
  readonly respond: Program['respond'];
}

const handshakeMs = 0.1;

export function createClientNetwork(options: ClientNetworkOptions): VirtualNetwork {
  let uniqueNumbers = 0;
  const refuse = (): never => {
    throw new Error('expected only HTTP requests from the clients of a subject');
  };
  return {
    clock: options.clock,
    connect: (host, _port, events) => connect(host, events, options),
    createUniqueNumber: () => ++uniqueNumbers,
    startProgram: refuse,
    logClientLine: refuse,
    abort(error) {
      throw error;
    },
  };
}

function connect(
  host: string,
  events: ConnectionEvents,
  { clock, isChunked, drawDelayMs, findNode, respond }: ClientNetworkOptions,
): VirtualConnection {
  const { id, process } = findNode(host);
  let isClosed = false;
  clock.after(handshakeMs, () => {
    if (isClosed) return;
    if (process.isListening) {
      process.connections.add(events);
      events.open();
    } else events.error('ECONNREFUSED');
  });
  // A request that has been sent takes effect even if its client has given up.
  const serve = async (bytes: Uint8Array): Promise<void> => {
    const response = await respond(id, parseRequest(bytes));
    if (response === undefined) return;
    clock.after(drawDelayMs(), () => {
      if (process.connections.has(events)) events.data(encodeResponse(response, isChunked));
    });
  };
  const close = (): void => {
    isClosed = true;
    process.connections.delete(events);
  };
  return {
    write: (bytes) =>
      void clock.after(drawDelayMs(), () => process.perform(() => void serve(bytes))),
    end: close,
    close,
  };
}
