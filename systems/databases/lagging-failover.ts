import { setTimeout as sleep } from 'node:timers/promises';
import type { Nemesis } from '../../core/faults/nemesis.ts';
import type { Peer } from '../custom/peer.ts';
import { type Member, defineProcedure, signalAll, waitFor } from './procedure.ts';

/** How to inspect and interrupt the replication of a database that elects its own primary. */
export interface Replication {
  /** Selects the nodes that replicate from the primary. */
  readonly findReplicas: (primary: Peer, others: readonly Member[]) => Promise<readonly Member[]>;
  /** Ends the primary's replication streams. Otherwise, socket buffers would deliver later writes. */
  readonly disconnectReplicas: (primary: Peer) => Promise<unknown>;
  readonly isPrimary: (node: Peer) => Promise<boolean>;
}

/** How long the primary serves clients without its replicas. It is below the election timeouts. */
const lagMs = 700;

/**
 * Defines the fault `failover`, in which a replica that lags behind replaces the primary. It has the
 * effect of isolating the primary, but also works where links cannot be cut.
 */
export function defineLaggingFailover(replication: Replication): Nemesis {
  return defineProcedure({
    name: 'failover',
    summary:
      'lets the replicas fall behind, then pauses the primary until one of them has replaced it',
    needsLeader: true,
    async inject({ target, others }) {
      const replicas = await replication.findReplicas(target, others);
      if (replicas.length === 0) throw new Error(`expected ${target.id} to have a replica`);
      try {
        await signalAll(replicas, 'pause');
        await replication.disconnectReplicas(target);
        await sleep(lagMs);
        await signalAll([target], 'pause');
      } finally {
        await signalAll(replicas, 'resume');
      }
      await waitFor(`a replica to replace ${target.id}`, async () =>
        (await Promise.all(replicas.map(replication.isPrimary))).includes(true),
      );
    },
    heal: ({ target }) => signalAll([target], 'resume'),
  });
}
