import type { NodeId } from '../../core/cluster/node-id.ts';
import { isFaultEvent } from '../../core/history/event.ts';
import { isUpdate, listReads } from '../clients/operation-kinds.ts';
import { type FailoverContext, areWritersHidden } from './failover.ts';

/** Older events say nothing about who accepts writes now, and may not be in memory. */
const maxEvents = 20_000;
/** After an election, the first node to respond may be a follower that forwards. The others follow within this time. */
const minSoleNs = 500e6;

/**
 * Finds the node that alone accepts writes, which stands for the leader if the nodes name none. It
 * must have done so for a while and since the last step of a fault, and the others must have been
 * asked too. Returns undefined if there is no such node, as when followers forward writes.
 */
export function findSoleWriter(
  nodes: readonly NodeId[],
  context: Pick<FailoverContext, 'recorder' | 'reads' | 'traits'>,
): NodeId | undefined {
  if (areWritersHidden(context)) return undefined;
  const { recorder } = context;
  const reads = listReads(context.reads);
  const start = Math.max(0, recorder.countEvents() - maxEvents);
  const unasked = new Set(nodes);
  let latest: { readonly node: NodeId; readonly timeNs: number } | undefined;
  for (const event of recorder.since(start).toReversed()) {
    if (isFaultEvent(event)) {
      if (latest === undefined) return undefined;
      continue;
    }
    if (event.phase === 'invoke' || event.node === undefined || !isUpdate(event, reads)) continue;
    unasked.delete(event.node);
    if (event.phase !== 'ok') continue;
    const node = event.raw?.answeredBy ?? event.node;
    latest ??= { node, timeNs: event.timeNs };
    if (node !== latest.node || !nodes.includes(node)) return undefined;
    if (unasked.size === 0 && latest.timeNs - event.timeNs >= minSoleNs) return node;
  }
  // A busy cluster fills the events in less time.
  return start > 0 && unasked.size === 0 ? latest?.node : undefined;
}

/** Why a fault that needs the leader was not injected. */
export const noSoleWriter =
  'the nodes name no leader, and no node was the only one to accept writes; add `leader` to the system file';
