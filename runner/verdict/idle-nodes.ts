import { type OpEvent, isFaultEvent } from '../../core/history/event.ts';
import type { History } from '../../core/history/history.ts';
import { filterHistory } from '../../core/history/read-history.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { IdleNode } from '../../core/run/run.ts';
import { isError } from '../../core/history/reason.ts';
import { isUpdate } from '../clients/operation-kinds.ts';
import { findMostCommonError } from './most-common-error.ts';

type Kind = 'reads' | 'writes';

/**
 * Finds the nodes that were sent reads or writes and served none. That is normal for a follower, but
 * it also happens when the client misunderstands the node, and only the error tells the two apart.
 */
export function findIdleNodes(history: History, reads: ReadonlySet<string>): IdleNode[] {
  const getKind = (event: OpEvent): Kind => (isUpdate(event, reads) ? 'writes' : 'reads');
  const nodes = new Map<NodeId, Record<Kind, { isServed: boolean; failedOps: Set<string> }>>();
  for (const event of history.events()) {
    if (isFaultEvent(event) || event.phase === 'invoke' || event.node === undefined) continue;
    const kinds = nodes.get(event.node) ?? {
      reads: { isServed: false, failedOps: new Set<string>() },
      writes: { isServed: false, failedOps: new Set<string>() },
    };
    nodes.set(event.node, kinds);
    const own = kinds[getKind(event)];
    if (!isError(event)) own.isServed = true;
    else if (!own.isServed) own.failedOps.add(event.op);
  }
  return [...nodes].flatMap(([node, kinds]) => {
    const unserved = (['reads', 'writes'] as const).filter(
      (kind) => !kinds[kind].isServed && kinds[kind].failedOps.size > 0,
    );
    const [first] = unserved;
    if (first === undefined) return [];
    const own = filterHistory(
      history,
      (event) => !isFaultEvent(event) && event.node === node && getKind(event) === first,
    );
    const error = findMostCommonError(own, kinds[first].failedOps) ?? '';
    return { node, unserved, error };
  });
}
