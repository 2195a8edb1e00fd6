import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { RegisteredView, ViewCommand } from './view.ts';

/** The status that each node periodically sends to the view manager. */
export interface NodeReport {
  /** The node's current view. */
  readonly view: number;
  /**
   * The view in which the node started. It cannot be the primary of that view, because it has lost
   * its volatile state.
   */
  readonly startedIn: number;
  /** From the primary: whether every member has caught up. */
  readonly isSettled: boolean;
  /** Downstream members that are unresponsive, and the node itself if it cannot hear the decider. */
  readonly silent: readonly NodeId[];
  /** Non-members that have nearly caught up. */
  readonly ready: readonly NodeId[];
}

export interface ClusterHealth {
  /** Whether the node has reported recently. */
  readonly isAlive: (node: NodeId) => boolean;
  readonly reports: Readonly<Record<NodeId, NodeReport>>;
}

/**
 * Returns the next view change for the view manager to propose, if any. Failed nodes leave the
 * view, a failed primary is replaced by the next up-to-date member, and recovered nodes are
 * appended one at a time.
 */
export function nextCommand(
  current: RegisteredView,
  nodes: readonly NodeId[],
  { isAlive, reports }: ClusterHealth,
): ViewCommand | undefined {
  const { number, members, holders } = current;
  const next = (list: readonly NodeId[]): ViewCommand => ({
    kind: 'view',
    number: number + 1,
    members: list,
  });
  if (number === 0) return next(nodes);
  const currentReports = Object.values(reports).filter(({ view }) => view === number);
  const survivors = listSurvivors(current, { isAlive, reports });
  const [first = ''] = members;
  const hasRestarted = (reports[first]?.startedIn ?? 0) >= number;
  const keepsPrimary = survivors[0] === first && !hasRestarted;
  if (survivors.length < members.length || !keepsPrimary) {
    const candidates = survivors.filter((node) => holders.includes(node));
    const primary = keepsPrimary
      ? first
      : (candidates.find((node) => node !== first) ?? candidates[0]);
    return primary === undefined ? undefined : next(orderMembers(primary, survivors, first));
  }
  if (holders.length < members.length) {
    const isSettled = reports[first]?.view === number && reports[first].isSettled;
    return isSettled ? { kind: 'settled', number } : undefined;
  }
  const newcomer = currentReports
    .flatMap(({ ready }) => ready)
    .find((node) => isAlive(node) && nodes.includes(node) && !members.includes(node));
  return newcomer === undefined ? undefined : next([...members, newcomer]);
}

/**
 * Lists the members that stay in the view. If all are healthy, one that cannot hear the decider
 * leaves. It can only return by copying the log from that decider, so the next view is stable.
 */
function listSurvivors(
  { number, members, holders }: RegisteredView,
  { isAlive, reports }: ClusterHealth,
): readonly NodeId[] {
  const complaints = Object.entries(reports).flatMap(([by, { view, silent }]) =>
    view === number ? silent.map((node) => ({ node, by })) : [],
  );
  const isSilent = (id: NodeId): boolean =>
    complaints.some(({ node, by }) => node === id && by !== id);
  const healthy = members.filter((node) => isAlive(node) && !isSilent(node));
  const cutOff = complaints.find(({ node, by }) => node === by)?.node;
  if (healthy.length < members.length || cutOff === undefined) return healthy;
  // The only node that has all committed entries must stay, so the last member leaves instead.
  const leaving = holders.some((node) => node !== cutOff) ? cutOff : members.at(-1);
  return members.filter((node) => node !== leaving);
}

/** Puts the new primary first and the previous primary last. The others keep their order. */
function orderMembers(
  primary: NodeId,
  survivors: readonly NodeId[],
  first: NodeId,
): readonly NodeId[] {
  const others = survivors.filter((node) => node !== primary && node !== first);
  return primary !== first && survivors.includes(first)
    ? [primary, ...others, first]
    : [primary, ...others];
}
