/* Names for parts of the public types. */
import type { ClientTarget } from '../custom/operations.ts';
import type { Endpoint } from '../custom/peer.ts';

export type Address = Pick<Endpoint, 'host' | 'port'>;

/** The argument of a client's `open`. */
export type OpenTarget = Omit<ClientTarget<unknown>, 'connection' | 'record'>;

/** A node with the address at which dtest reaches it, and the one that its peers use. */
export type ClusterPeer = OpenTarget['nodes'][number];

export interface QueryResult {
  readonly rows: readonly (readonly unknown[])[];
  /** The number of rows returned or changed. MariaDB also counts matched rows that stay the same. */
  readonly count: number;
}
