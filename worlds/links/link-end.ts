import type { Address } from '../../core/cluster/cluster.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { Shell } from './shell.ts';

/** A node as an endpoint of links: its address, and a shell in its network namespace. */
export interface LinkEnd {
  readonly id: NodeId;
  readonly address: string;
  readonly shell: Shell;
  /** The ports to which clients connect, and the address of one of them as seen by dtest. */
  readonly forClients?: { readonly ports: readonly number[]; readonly at: Address };
}
