import { once } from 'node:events';
import { connect } from 'node:net';
import type { Address } from '../../core/cluster/cluster.ts';
import { UnreachablePodsError } from '../../core/system/kubernetes.ts';
import { messageOf } from '../../core/message-of.ts';
import type { Shell } from '../links/shell.ts';

const connectTimeoutMs = 3000;

/**
 * Rejects unless this machine reaches a pod at the pod's own address. The pod must see the
 * connection, because the same private address may belong to another host on this machine's network.
 */
export async function assertReachable(address: Address, sidecar: Shell): Promise<void> {
  const socket = connect(address);
  try {
    await once(socket, 'connect', { signal: AbortSignal.timeout(connectTimeoutMs) });
    socket.on('error', () => undefined);
    const filter = `sport = :${address.port} and dport = :${socket.localPort ?? 0}`;
    if ((await sidecar.run(`ss -Htn '${filter}'`)).trim() === '') {
      throw new Error('the pod did not see the connection');
    }
  } catch (error) {
    const isLate = error instanceof Error && error.name === 'AbortError';
    const why = isLate ? `no response within ${connectTimeoutMs / 1000} s` : messageOf(error);
    throw new UnreachablePodsError(
      `expected this machine to reach the pod at ${address.host}:${address.port} (${why}). ` +
        'A benchmark through the API server would measure that tunnel; run dtest bench in a pod or on a machine of the cluster',
    );
  } finally {
    socket.destroy();
  }
}
