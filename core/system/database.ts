import type { Address, Node } from '../cluster/cluster.ts';
import { assertRunning } from '../cluster/incarnation.ts';
import type { NodeId } from '../cluster/node-id.ts';

/** A role that `postgres()`, `mysql()` or `redis()` defines. */
export interface Database {
  readonly role: string;
  readonly protocol: 'postgres' | 'mysql' | 'redis';
  /** The node that dtest starts, or the address of a server that the user started. */
  readonly server: NodeId | Address;
  /** Whether dtest may overwrite the data of a server that the user started. */
  readonly isDisposable?: boolean | undefined;
  /** Returns the URL for a client that reaches the server at this address. */
  readonly formatUrl: (address: Address) => string;
  /** Returns how to install the server's program if this machine lacks it, or else null. */
  readonly checkInstalled: () => string | null;
  /** Waits until the server answers, and applies the role's `setup`. */
  prepare(address: Address, isWorthWaiting: () => Promise<boolean>): Promise<void>;
}

/** Returns the address at which dtest itself reaches a database. */
export function findDatabaseAddress({ role, server }: Database, nodes: readonly Node[]): Address {
  if (typeof server !== 'string') return server;
  const [address] = Object.values(nodes.find(({ id }) => id === server)?.addresses ?? {});
  if (address === undefined) throw new Error(`expected a node for the role ${role}, got none`);
  return address;
}

/** Starts the databases and applies their schemas. A world calls it before it starts other nodes. */
export async function startDatabases(
  databases: readonly Database[],
  nodes: readonly Node[],
  signal?: AbortSignal,
): Promise<void> {
  for (const database of databases) {
    const node = nodes.find(({ id }) => id === database.server);
    await node?.start();
    await database.prepare(findDatabaseAddress(database, nodes), async () => {
      signal?.throwIfAborted();
      if (node === undefined) return false;
      await assertRunning(node, database.role);
      return true;
    });
  }
}
