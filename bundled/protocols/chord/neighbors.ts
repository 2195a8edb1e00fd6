import type { NodeId } from '../../../core/cluster/node-id.ts';
import { isBetween } from './ring.ts';
import type { StepContext } from './state.ts';

/**
 * Adopts the longest prefix of `found` that is in ring order. In a small ring, or if this node is
 * new, a peer's list wraps around past this node.
 */
export function setSuccessors(context: StepContext, found: readonly NodeId[]): void {
  const { state } = context;
  const { self, maxSuccessors, settings } = state;
  const end = found.findIndex((node, at) => !isBetween(found[at - 1] ?? self, node, self));
  const successors = found.slice(0, Math.min(end < 0 ? Infinity : end, maxSuccessors));
  const before = state.successors;
  if (successors.length === before.length && isSame(successors, before, before.length)) return;
  state.successors = successors;
  state.counters.successorChanges += 1;
  recordChange(context, !isSame(successors, before, settings.copies - 1));
}

function isSame(one: readonly NodeId[], other: readonly NodeId[], length: number): boolean {
  for (let at = 0; at < length; at++) if (one[at] !== other[at]) return false;
  return true;
}

/**
 * Sets the node's predecessor and, if it changed, restarts the wait for a stable ring position and
 * emits `moved`, so that keys are replicated again.
 */
export function setPredecessor(context: StepContext, node: NodeId | null): void {
  const { state } = context;
  if (state.predecessor === node) return;
  state.predecessor = node;
  state.counters.predecessorChanges += 1;
  recordChange(context, true);
}

/**
 * Restarts the wait for a stable ring position after a change of neighbors. If `isNear` (the
 * change affects the replicas of this node's keys), also emits `moved`, so that they are replicated
 * again.
 */
export function recordChange({ state, nowMs, effects }: StepContext, isNear: boolean): void {
  state.changedAtMs = nowMs;
  state.isSettled = false;
  state.isNamed = false;
  state.looks = [];
  if (isNear) effects.push({ kind: 'moved' });
}

/** Rounds without a change after which a node considers its neighborhood stable. */
const stableRounds = 3;

/**
 * The predecessor's first query may be only a liveness probe. A second shows that it has adopted
 * this node as successor.
 */
const requiredQueries = 2;

/**
 * Counts a stabilization query from the predecessor as evidence that it knows this node. Ignores
 * duplicates, other senders, and queries beyond the number required for a stable ring position.
 */
export function recordPredecessorQuery({ state }: StepContext, from: NodeId, id: number): void {
  const { predecessor, looks } = state;
  if (from !== predecessor || looks.length === requiredQueries || looks.includes(id)) return;
  state.looks = [...looks, id];
}

/**
 * Returns the time at which the node's ring position will count as stable, or Infinity if it
 * already does or cannot yet. A quiet period is not enough, because messages may be delayed: both
 * neighbors must also know this node.
 */
export function settlesAtMs(state: StepContext['state']): number {
  const { changedAtMs, settings, missing, isSettled, isNamed, looks } = state;
  const isAlone = state.place === 'out' || state.successors.length === 0;
  const isKnown = isAlone || (isNamed && looks.length === requiredQueries);
  if (isSettled || !isKnown || missing.length > 0) return Infinity;
  return changedAtMs + stableRounds * settings.stabilizeMs;
}

/**
 * Marks the node's ring position as stable when due. It then emits `moved`, because lookups in the
 * meantime may have returned outdated replicas.
 */
export function settle({ state, nowMs, effects }: StepContext): void {
  if (state.place === 'joining' || nowMs < settlesAtMs(state)) return;
  state.isSettled = true;
  effects.push({ kind: 'moved' });
}
