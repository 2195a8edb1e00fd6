import type { NodeId } from '../../../core/cluster/node-id.ts';
import { isValidMembership } from '../members.ts';
import type { Drain } from './messages.ts';
import type { BalancerState } from './state.ts';

/**
 * Adopts the given list of draining backends, which receive no new requests, if it is newer than
 * the current one.
 */
export function adoptDrain(state: BalancerState, drain: Drain): void {
  const { number, by } = state.drain;
  if (drain.number < number || (drain.number === number && drain.by <= by)) return;
  state.drain = drain;
  for (const backend of state.pool.backends) backend.isDraining = drain.nodes.includes(backend.id);
}

/**
 * Routes new requests only to `members`. The other backends finish their requests and still serve
 * reads. Returns false if `members` is not a valid set of backends.
 */
export function setActiveBackends(state: BalancerState, members: readonly NodeId[]): boolean {
  const nodes = state.pool.backends.map(({ id }) => id);
  if (!isValidMembership(members, nodes)) return false;
  const draining = nodes.filter((node) => !members.includes(node));
  adoptDrain(state, { number: state.drain.number + 1, by: state.self, nodes: draining });
  return true;
}
