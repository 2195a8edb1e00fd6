import type { NodeId } from '../../../core/cluster/node-id.ts';
import { pickRandomPeer } from '../dht/random-peer.ts';
import { setPredecessor, setSuccessors } from './neighbors.ts';
import { sortByRingOrder, clockwise, isBetween, pointAfter, pointOf } from './ring.ts';
import { type LookupResult, startLookup } from './lookup.ts';
import { sendProbe } from './stabilize.ts';
import type { ChordState, StepContext } from './state.ts';

/** Interval between lookups while nodes or fingers are missing. */
const repairIntervalMs = 1000;

/** Interval between lookups otherwise. */
const idleIntervalMs = 10_000;

/** A node that has found no ring for this long creates one, as on first start. */
const joinTimeoutMs = 2000;

/** Number of bits in an identifier, and so the size of the finger table. */
export const fingerCount = 53;

/**
 * Looks up this node's own identifier through another node, to join a ring or to detect a second
 * ring.
 */
export function lookUpSelf(context: StepContext): void {
  const { state, nowMs } = context;
  const { place, settings, missing, self } = state;
  if (place === 'out' || nowMs < state.placeAtMs) return;
  const isStable = place === 'in' && missing.length === 0;
  state.placeAtMs = nowMs + (isStable ? idleIntervalMs : repairIntervalMs);
  const purpose = place === 'in' ? 'reunite' : 'join';
  if (place === 'joining' && nowMs - state.joiningSinceMs >= joinTimeoutMs) {
    createRing(state, nowMs);
    // The other nodes may be joining too. Stabilization would drop them and lose the new ring before
    // they find it, and each node would do so in turn.
    state.roundAtMs = nowMs + joinTimeoutMs;
    return;
  }
  if (place === 'in' && !settings.reunite) return;
  for (const each of state.seeks.values())
    if (each.purpose === purpose) state.seeks.delete(each.id);
  const [lost] = missing;
  // Try the missing nodes round-robin.
  if (lost !== undefined) state.missing = [...missing.slice(1), lost];
  const contact = lost?.node ?? pickRandomPeer(state, ++state.numbers);
  startLookup(context, { id: ++state.numbers, point: pointOf(self), purpose }, contact);
}

/** Initializes the ring from all configured nodes. Stabilization removes those that are down. */
export function createRing(state: ChordState, nowMs: number): void {
  const circle = sortByRingOrder(state.nodes);
  const own = circle.indexOf(state.self);
  const after = (distance: number): NodeId =>
    circle[(own + distance + circle.length) % circle.length] ?? state.self;
  const others = Math.min(state.maxSuccessors, circle.length - 1);
  state.successors = Array.from({ length: others }, (_, at) => after(at + 1));
  state.predecessor = others === 0 ? null : after(-1);
  state.place = 'in';
  state.roundAtMs = nowMs + state.settings.stabilizeMs;
  state.changedAtMs = nowMs;
  for (let power = 0; power < fingerCount; power++) {
    state.fingers[power] = findOwner(circle, pointAfter(pointOf(state.self), 2 ** power));
  }
}

function findOwner(circle: readonly NodeId[], point: number): NodeId | null {
  let low = 0;
  let high = circle.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (pointOf(circle[middle] ?? '') < point) low = middle + 1;
    else high = middle;
  }
  return circle[low % circle.length] ?? null;
}

/**
 * Applies the result of a maintenance lookup: updates a finger, joins the ring, or merges two
 * rings.
 */
export function handleMaintenanceLookup(context: StepContext, found: LookupResult): void {
  const { state } = context;
  const { purpose, point } = found.seek;
  if (purpose === 'finger') {
    const power = Math.round(Math.log2(clockwise(pointOf(state.self), point)));
    state.fingers[power] = found.nodes[0] ?? null;
  } else if (purpose === 'join' && state.place === 'joining') join(context, found);
  else if (purpose === 'reunite' && state.place === 'in') mergeRings(context, found);
}

/** Joins by adopting the successor list of the preceding node (Zave 2015). */
function join(context: StepContext, { nodes, by }: LookupResult): void {
  const { state, nowMs } = context;
  const others = nodes.filter((node) => node !== state.self);
  if (others.length === 0) others.push(by);
  state.place = 'in';
  state.counters.joins += 1;
  setSuccessors(context, others);
  setPredecessor(context, by === others[0] ? null : by);
  state.roundAtMs = nowMs;
}

/**
 * If the lookup of this node's identifier returns an unexpected owner, a second ring exists. Starts
 * merging the two.
 */
function mergeRings(context: StepContext, { nodes }: LookupResult): void {
  const { state, effects } = context;
  const { self, successors, round } = state;
  const [owner = self] = nodes;
  const [next = self] = successors;
  if (owner === self || owner === next) return;
  state.counters.reunions += 1;
  effects.push({ kind: 'send', to: owner, message: { kind: 'notify' } });
  if (round === null && isBetween(self, owner, next)) {
    state.round = { ...sendProbe(context, owner), of: 'between' };
  }
}

/** Refreshes one finger per call, missing ones first (`fix_fingers` in Stoica et al. 2001). */
export function fixFinger(context: StepContext): void {
  const { state, nowMs } = context;
  if (state.place !== 'in' || nowMs < state.fingerAtMs) return;
  const [next] = state.successors;
  state.fingerAtMs = nowMs + idleIntervalMs;
  if (next === undefined) return;
  const own = pointOf(state.self);
  // Fingers up to the successor need no lookup.
  const minPower = Math.floor(Math.log2(clockwise(own, pointOf(next)))) + 1;
  const lost = state.fingers.indexOf(null, minPower);
  if (lost >= 0) state.fingerAtMs = nowMs + repairIntervalMs;
  else state.finger = state.finger > minPower ? state.finger - 1 : fingerCount - 1;
  const power = lost >= 0 ? lost : state.finger;
  if (power >= fingerCount) return;
  const point = pointAfter(own, 2 ** power);
  const found = startLookup(context, { id: ++state.numbers, point, purpose: 'finger' });
  if (found !== null) handleMaintenanceLookup(context, found);
}
