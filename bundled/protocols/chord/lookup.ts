import type { NodeId } from '../../../core/cluster/node-id.ts';
import { pickRandomPeer } from '../dht/random-peer.ts';
import type { FindRequest, FindResponse as Answer } from './messages.ts';
import { clockwise, pointOf } from './ring.ts';
import { forgetFinger, routeTo } from './route.ts';
import type { ChordState, Lookup, Hop, StepContext } from './state.ts';

/**
 * Timeout of maintenance lookups, which are retried later. Key lookups run until the caller cancels
 * them.
 */
const maintenanceTimeoutMs = 2000;

/** The owner of a point with its successors, and the node that reported them. */
export interface LookupResult {
  readonly seek: Lookup;
  readonly nodes: readonly NodeId[];
  readonly hops: number;
  readonly by: NodeId;
}

/** Responds to a `find` request with this node's best route. */
export function handleFind(
  { state, effects }: StepContext,
  to: NodeId,
  { id, point }: FindRequest,
): void {
  const isIn = state.place === 'in';
  const way = isIn ? routeTo(state, point) : { isLast: false, nodes: [] };
  effects.push({ kind: 'send', to, message: { kind: 'step', id, isIn, ...way } });
}

/**
 * Starts an iterative lookup from local state or at the node `from`. Returns the result if it is
 * known locally.
 */
export function startLookup(
  context: StepContext,
  { id, point, purpose }: Pick<Lookup, 'id' | 'point' | 'purpose'>,
  from?: NodeId,
): LookupResult | null {
  const { state } = context;
  const endsAtMs = purpose === 'key' ? Infinity : context.nowMs + maintenanceTimeoutMs;
  const begun: Lookup = { id, point, purpose, endsAtMs, known: [], asked: [], retryAtMs: Infinity };
  if (from !== undefined) begun.known = [{ node: from, hops: 1 }];
  else if (state.place === 'in') {
    const { isLast, nodes } = routeTo(state, point);
    const hops = nodes[0] === state.self ? 0 : 1;
    if (isLast) return { seek: begun, nodes, hops, by: state.self };
    begun.known = nodes.map((node) => ({ node, hops: 1 }));
  }
  state.seeks.set(id, begun);
  queryNext(context, begun);
  return null;
}

/** Queries the closest node that has not been queried yet. Starts over if none is left. */
function queryNext({ state, nowMs, effects }: StepContext, lookup: Lookup): void {
  const { id, point, known, asked } = lookup;
  let next: Hop | undefined;
  let shortest = Infinity;
  for (const step of known) {
    const way = clockwise(pointOf(step.node), point);
    if (way < shortest) {
      next = step;
      shortest = way;
    }
  }
  lookup.retryAtMs = nowMs + state.settings.resendMs;
  state.seekAtMs = Math.min(state.seekAtMs, lookup.retryAtMs);
  if (next === undefined) {
    lookup.asked = [];
    lookup.known = initialHops(state, lookup);
    return;
  }
  known.splice(known.indexOf(next), 1);
  asked.push(next);
  effects.push({ kind: 'send', to: next.node, message: { kind: 'find', id, point } });
}

function initialHops(state: ChordState, { point, purpose }: Lookup): Hop[] {
  const isInside = state.place === 'in' && purpose !== 'reunite';
  const nodes = isInside ? routeTo(state, point).nodes : [pickRandomPeer(state, ++state.numbers)];
  return nodes.filter((node) => node !== state.self).map((node) => ({ node, hops: 1 }));
}

/** Handles a `find` response. Returns the result if this was the last hop. */
export function handleFindResponse(
  context: StepContext,
  from: NodeId,
  answer: Answer,
): LookupResult | null {
  const { state } = context;
  const lookup = state.seeks.get(answer.id);
  const step = lookup?.asked.find(({ node }) => node === from);
  if (lookup === undefined || step === undefined) return null;
  const { isIn, isLast, nodes } = answer;
  if (isIn && isLast && nodes.length > 0) {
    state.seeks.delete(lookup.id);
    return { seek: lookup, nodes, hops: step.hops + (nodes[0] === from ? 0 : 1), by: from };
  }
  const isNamed = (node: NodeId, steps: readonly Hop[]): boolean =>
    steps.some((each) => each.node === node);
  for (const node of nodes) {
    const isKnown =
      node === state.self || isNamed(node, lookup.known) || isNamed(node, lookup.asked);
    if (!isKnown) lookup.known.push({ node, hops: step.hops + 1 });
  }
  // A late response only adds candidates, because another node is already being queried.
  if (step === lookup.asked.at(-1)) queryNext(context, lookup);
  return null;
}

/** Expires lookups and skips unresponsive nodes, since other nodes can provide the same route. */
export function retryLookups(context: StepContext): void {
  const { state, nowMs } = context;
  if (nowMs < state.seekAtMs) return;
  state.seekAtMs = Infinity;
  for (const each of state.seeks.values()) {
    if (each.endsAtMs <= nowMs) {
      state.seeks.delete(each.id);
      continue;
    }
    if (each.retryAtMs <= nowMs) {
      const silent = each.asked.at(-1);
      if (silent !== undefined) forgetFinger(state, silent.node);
      queryNext(context, each);
    }
    state.seekAtMs = Math.min(state.seekAtMs, each.retryAtMs);
  }
}
