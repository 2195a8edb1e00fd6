import { type Socket, connect } from 'node:net';
import { type ConnectionOptions, connect as connectWithTls } from 'node:tls';
import type { Address, Node } from '../../core/cluster/cluster.ts';
import { formatError } from './outcomes.ts';
import { connectVirtually } from './simulated/socket.ts';
import { explainConnectionError } from './tls.ts';

/** Returns why a node does not listen for clients at this address, or null if it does. */
export async function probeNode(
  node: Node,
  address: Address,
  signal: AbortSignal,
): Promise<string | null> {
  if (node.isListening === undefined) return probeConnection(address, signal);
  if (await node.isListening()) return null;
  // The log of a node that has crashed may still say that it listens, as may that of a node with a second port.
  return (await node.isRunning())
    ? `${node.id} runs, but has not opened port ${address.port}`
    : `the process of ${node.id} has exited`;
}

interface ProbeOptions {
  readonly tls?: ConnectionOptions | undefined;
  /** Present if the address is simulated. */
  readonly network?: Node['virtualNetwork'];
}

/**
 * Tries to connect, and returns the error message or null on success. A paused process also passes,
 * because its kernel accepts the connection. With `tls`, the handshake must succeed too.
 */
export function probeConnection(
  { host, port }: Address,
  signal: AbortSignal,
  { tls, network }: ProbeOptions = {},
): Promise<string | null> {
  return new Promise((resolve) => {
    const socket = openSocket({ host, port }, { tls, network });
    const end = (problem: string | null): void => {
      signal.removeEventListener('abort', onAbort);
      socket.destroy();
      resolve(problem);
    };
    const onAbort = (): void => end(formatError(signal.reason));
    socket.once(tls === undefined ? 'connect' : 'secureConnect', () => end(null));
    socket.on('error', (error) => end(explainConnectionError(error)));
    signal.addEventListener('abort', onAbort);
    if (signal.aborted) onAbort();
  });
}

function openSocket(to: Address, { tls, network }: ProbeOptions): Socket {
  if (network !== undefined) return connectVirtually(network, to);
  return tls === undefined ? connect(to) : connectWithTls({ ...tls, ...to });
}
