import type { Address } from '../../../core/cluster/cluster.ts';
import { type PortBlock, loopback, reservePorts } from '../../../worlds/local/ports.ts';

/**
 * Reserved for this process until it exits, so that no other test takes a port before its node
 * binds it.
 */
let block: Promise<PortBlock> | undefined;
let allocated = 0;

/** Returns addresses to listen on. Ports are reused in round-robin order. */
export async function allocateAddresses(count: number): Promise<readonly Address[]> {
  const { ports } = await (block ??= reservePorts(60));
  return Array.from({ length: count }, () => ({
    host: loopback,
    port: ports[allocated++ % ports.length] ?? 0,
  }));
}
