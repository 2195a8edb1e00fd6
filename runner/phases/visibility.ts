/* Checks through which nodes an acknowledged update can be observed, for any workload. */
import type { NodeId } from '../../core/cluster/node-id.ts';
import { type Topology, listRoles } from '../../core/system/roles.ts';
import type { SentUpdate, Visibility, VisibilityTest } from '../../core/workload/smoke-test.ts';
import type { Exchange, NodeClient, OpenSession } from './smoke-test.ts';

/** What became of an update through one node. */
export type Propagation = { readonly writer: NodeId; readonly exchanges: readonly Exchange[] } & (
  | { readonly kind: 'refused' | 'inconclusive' | 'lost' }
  /** `reader` is the writer itself if no other node serves the lookup. */
  | { readonly kind: 'shared'; readonly reader: NodeId }
  /** The update exists, but `reader` does not show it. */
  | { readonly kind: 'unshared'; readonly reader: NodeId }
);

/** Whether nodes that do not share an update have failed to form a cluster. Replicas have none to form. */
export function mustJoin({ mayBeLocal }: VisibilityTest, topology: Topology): boolean {
  const isQuorum = listRoles(topology).some(
    ({ kind, hasClients }) => hasClients && kind === 'quorum',
  );
  return isQuorum && mayBeLocal !== true;
}

const maxNodes = 16;
/** If only some updates are lost, the client is right and the run will report the violation. */
const maxUpdates = 3;
const lostAfterMs = 5000;

/**
 * Sends an update through each node, and waits up to `lagMs` for it on the next node that serves
 * lookups, so that the nodes form a ring. An exact lookup goes to every node. Stops at the first update that is lost, or that is not
 * shared after a wait.
 */
export async function traceUpdates(
  test: VisibilityTest,
  session: OpenSession,
  lagMs: number,
): Promise<readonly Propagation[]> {
  const clients = session.clients.slice(0, maxNodes);
  const results: Propagation[] = [];
  for (const [at, writer] of clients.entries()) {
    const ring = [...clients.slice(at + 1), ...clients.slice(0, at + 1)];
    const trace = (): Promise<Propagation> => traceUpdate(test, session, { writer, ring, lagMs });
    let result = await trace();
    for (let sent = 1; result.kind === 'lost' && sent < maxUpdates; sent++) result = await trace();
    results.push(result);
    if (result.kind === 'lost' || (result.kind === 'unshared' && lagMs > 0)) break;
  }
  return results;
}

async function traceUpdate(
  test: VisibilityTest,
  session: OpenSession,
  { writer, ring, lagMs }: { writer: NodeClient; ring: readonly NodeClient[]; lagMs: number },
): Promise<Propagation> {
  const sent = await test.sendUpdate(writer, ring);
  const exchanges = session.exchanges.filter(({ node }) => node === writer.node).slice(-3);
  const common = {
    writer: writer.node,
    exchanges: exchanges.filter(({ op }) => op.op === test.update).slice(0, 1),
  };
  if (sent === 'refused') return { ...common, kind: 'refused' };
  if (sent === 'unobservable') return { ...common, kind: 'inconclusive' };
  let miss: readonly Exchange[] = [];
  const update: SentUpdate = {
    async lookUp(client) {
      const found = await sent.lookUp(client);
      if (found === 'missing')
        miss = session.exchanges.filter(({ op }) => op.op === test.lookup).slice(-1);
      if (found === 'missing' && lagMs > 0) await sent.push?.();
      await sent.renew?.();
      return found;
    },
  };
  let shared: Propagation | undefined;
  try {
    for (const client of ring) {
      const first = await update.lookUp(client);
      if (first === 'refused') continue;
      const later = first === 'missing' && lagMs > 0 && client !== writer;
      const found = later ? await waitForUpdate(update, session, [client], lagMs) : first;
      if (found === 'visible') {
        shared ??= { ...common, kind: 'shared', reader: client.node };
        if (sent.isExact === true) continue;
      }
      if (found !== 'missing') break;
      const missed = { ...common, exchanges: [...common.exchanges, ...miss] };
      const deadlineMs = later ? lostAfterMs : Math.max(lostAfterMs, lagMs);
      const anywhere = await waitForUpdate(update, session, ring.toReversed(), deadlineMs);
      if (anywhere !== 'visible')
        return { ...missed, kind: anywhere === 'missing' ? 'lost' : 'inconclusive' };
      return { ...missed, kind: client === writer ? 'shared' : 'unshared', reader: client.node };
    }
    return shared ?? { ...common, kind: 'inconclusive' };
  } finally {
    await sent.undo?.();
  }
}

/** Looks for an update through these clients until one shows it, or until the deadline. */
export async function waitForUpdate(
  update: SentUpdate,
  session: OpenSession,
  clients: readonly NodeClient[],
  deadlineMs: number,
): Promise<Visibility> {
  let result: Visibility = 'refused';
  await session.poll(async () => {
    for (const client of clients) {
      const found = await update.lookUp(client);
      if (found === 'visible' || (found === 'inconclusive' && result !== 'missing')) result = found;
      if (found === 'visible' || found === 'inconclusive') return true;
      if (found === 'missing') result = found;
    }
    return false;
  }, deadlineMs);
  return result;
}
