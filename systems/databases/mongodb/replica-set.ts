import type { Leadership } from '../../custom/definition.ts';
import type { Peer } from '../../custom/peer.ts';
import type { Replication } from '../lagging-failover.ts';
import { waitFor } from '../procedure.ts';
import { assertCanConnect, collection, database, replicaSet, runCommand } from './connection.ts';
import type { ClusterPeer } from '../types.ts';

interface Hello {
  readonly isWritablePrimary: boolean;
  readonly secondary: boolean;
  /** The internal addresses of the primary and of this member. */
  readonly primary?: string;
  readonly me?: string;
  readonly lastWrite?: { readonly opTime: { readonly t: number } };
}

interface OplogCursors {
  readonly cursor: {
    readonly firstBatch: readonly { readonly cursor: { readonly cursorId: unknown } }[];
  };
}

/** Forms the replica set and creates the collection. */
export async function initiateReplicaSet(nodes: readonly ClusterPeer[]): Promise<void> {
  assertCanConnect(nodes);
  const [first] = nodes as readonly [ClusterPeer];
  for (const node of nodes) {
    await waitFor(`${node.id} to respond`, () => sayHello(node).then(() => true));
  }
  await runCommand(first, {
    replSetInitiate: {
      _id: replicaSet,
      members: nodes.map(({ index, internal }) => ({ _id: index, host: internal.address })),
      // MongoDB's defaults are 10 s, 2 s and no limit.
      settings: {
        electionTimeoutMillis: 2000,
        heartbeatIntervalMillis: 500,
        catchUpTimeoutMillis: 500,
      },
    },
  });
  // Transactions that create the collection implicitly would conflict with each other.
  await waitFor('a primary to create the collection', async () => {
    const { primary } = await sayHello(first);
    const node = nodes.find(({ internal }) => internal.address === primary);
    if (node === undefined) return false;
    await runCommand(node, { create: collection, writeConcern: { w: nodes.length } }, database);
    return true;
  });
}

/** Asks a member for the primary. A member that is starting or rolling back reports none. */
export async function findPrimary(node: Peer): Promise<Leadership> {
  const { isWritablePrimary, secondary, primary, me, lastWrite } = await sayHello(node);
  const term = lastWrite?.opTime.t ?? 0;
  if (isWritablePrimary) return { leader: true, term };
  // An elected member names itself before it accepts writes.
  return { leader: secondary && primary !== me ? primary : null, term };
}

/** `$currentOp` can miss a cursor that changes between idle and active. */
const killRounds = 3;

/** Secondaries replicate through cursors on the primary's oplog. */
export const oplogReplication: Replication = {
  findReplicas: (_primary, others) => Promise.resolve(others),
  async disconnectReplicas(primary) {
    for (let round = 0; round < killRounds; round++) await killOplogCursors(primary);
  },
  isPrimary: async (node) => (await sayHello(node)).isWritablePrimary,
};

async function killOplogCursors(primary: Peer): Promise<void> {
  const { cursor } = (await runCommand(primary, {
    aggregate: 1,
    pipeline: [
      { $currentOp: { allUsers: true, idleCursors: true } },
      { $match: { ns: 'local.oplog.rs', 'cursor.cursorId': { $exists: true } } },
    ],
    cursor: {},
  })) as OplogCursors;
  const cursors = cursor.firstBatch.map((each) => each.cursor.cursorId);
  if (cursors.length === 0) return;
  await runCommand(primary, { killCursors: 'oplog.rs', cursors }, 'local');
}

function sayHello(node: Peer): Promise<Hello> {
  return runCommand(node, { hello: 1 }) as Promise<Hello>;
}
