import type { NodeId } from '../../../core/cluster/node-id.ts';
import { pickRandomPeer } from '../dht/random-peer.ts';
import { xorDistance, pointOf } from './distance.ts';
import type { FindNodeRequest, FindNodeResponse } from './messages.ts';
import type { Candidate, Lookup, StepContext } from './state.ts';
import {
  findContact,
  removeContact,
  isStale,
  closestContacts,
  markAlive,
  markStale,
} from './table.ts';

/** Unanswered requests after which a node is considered dead. */
const maxUnanswered = 10;

/** The nodes closest to a point, including this node if it is a member. */
export interface LookupResult {
  readonly lookup: Lookup;
  readonly nodes: readonly NodeId[];
  /** Hops to the closest node. */
  readonly hops: number;
}

/** Responds to FIND_NODE with the closest known contacts. */
export function handleFindNode(
  context: StepContext,
  from: NodeId,
  { id, point, isIn }: FindNodeRequest,
): void {
  const { state, effects } = context;
  if (isIn) markAlive(context, from);
  else removeContact(context, from);
  const nodes = closestContacts(state, point);
  const message = { kind: 'near', id, isIn: state.place === 'in', nodes } as const;
  effects.push({ kind: 'send', to: from, message });
}

/**
 * Starts a lookup, unless one with this id is in progress. Returns the result if no query is
 * needed.
 */
export function startLookup(
  context: StepContext,
  { id, point, level }: Pick<Lookup, 'id' | 'point' | 'level'>,
): LookupResult | null {
  const { state } = context;
  if (state.lookups.has(id)) return null;
  const lookup: Lookup = { id, point, level, candidates: [] };
  state.lookups.set(id, lookup);
  for (const node of closestContacts(state, point))
    addCandidate(context, lookup, { node, hops: 1 });
  return advanceLookup(context, lookup);
}

/**
 * Adds the contacts from a peer's response to the lookup. Returns the result if the lookup is
 * complete.
 */
export function handleFindNodeResponse(
  context: StepContext,
  from: NodeId,
  { id, isIn, nodes }: FindNodeResponse,
): LookupResult | null {
  if (isIn) markAlive(context, from);
  else removeContact(context, from);
  const lookup = context.state.lookups.get(id);
  const candidate = lookup?.candidates.find(({ node }) => node === from);
  if (lookup === undefined || candidate === undefined) return null;
  candidate.standing = isIn ? 'answered' : 'gone';
  if (isIn) {
    for (const node of nodes) addCandidate(context, lookup, { node, hops: candidate.hops + 1 });
  }
  return advanceLookup(context, lookup);
}

/** Resends unanswered requests, and returns the lookups that have completed. */
export function retryLookups(context: StepContext): readonly LookupResult[] {
  const { state, nowMs } = context;
  if (nowMs < state.lookupAtMs) return [];
  state.lookupAtMs = Infinity;
  return [...state.lookups.values()]
    .map((lookup) => advanceLookup(context, lookup))
    .filter((found) => found !== null);
}

function addCandidate(
  { state }: StepContext,
  { point, candidates }: Lookup,
  { node, hops }: Pick<Candidate, 'node' | 'hops'>,
): void {
  if (node === state.self || candidates.some((each) => each.node === node)) return;
  const known = findContact(state, node);
  if (known !== undefined && isStale(known)) return;
  const distance = xorDistance(pointOf(node), point);
  const place = candidates.findIndex((each) => each.distance > distance);
  const candidate: Candidate = {
    node,
    distance,
    hops,
    standing: 'unknown',
    timesAsked: 0,
    retryAtMs: -Infinity,
  };
  candidates.splice(place < 0 ? candidates.length : place, 0, candidate);
}

/**
 * Advances a lookup. It ends when the k closest live nodes have responded (§2.3); with fewer, two
 * nodes could find different replicas.
 */
function advanceLookup(context: StepContext, lookup: Lookup): LookupResult | null {
  const { state } = context;
  dropUnresponsive(context, lookup);
  const nearest = lookup.candidates
    .filter(({ standing }) => standing !== 'gone')
    .slice(0, state.settings.k);
  if (nearest.length === 0 && state.place !== 'in') {
    queryRandomPeer(context, lookup);
    return null;
  }
  const open = nearest.filter(({ standing }) => standing === 'unknown');
  if (open.length > 0) {
    queryNext(context, lookup, open);
    return null;
  }
  state.lookups.delete(lookup.id);
  return buildResult(context, lookup, nearest);
}

function dropUnresponsive(context: StepContext, { candidates }: Lookup): void {
  for (const each of candidates) {
    const isDead = each.timesAsked >= maxUnanswered && each.retryAtMs <= context.nowMs;
    if (each.standing !== 'unknown' || !isDead) continue;
    each.standing = 'gone';
    markStale(context, each.node);
  }
}

/**
 * Queries alpha nodes at a time while closer nodes may exist, then all remaining ones (§2.3). A
 * slow node is queried again and no longer counts towards alpha.
 */
function queryNext(
  { state, nowMs, effects }: StepContext,
  own: Lookup,
  open: readonly Candidate[],
): void {
  const { alpha, resendMs } = state.settings;
  const nearest = own.candidates.find(({ standing }) => standing !== 'gone');
  const maxInFlight = nearest?.standing === 'answered' ? Infinity : alpha;
  let inFlight = open.filter((each) => each.timesAsked === 1 && each.retryAtMs > nowMs).length;
  for (const each of open) {
    const isNew = each.timesAsked === 0;
    if (each.retryAtMs <= nowMs && (!isNew || inFlight < maxInFlight)) {
      if (isNew) inFlight += 1;
      each.timesAsked += 1;
      each.retryAtMs = nowMs + resendMs;
      const { id, point } = own;
      const message = { kind: 'find', id, point, isIn: state.place === 'in' } as const;
      effects.push({ kind: 'send', to: each.node, message });
    }
    if (each.timesAsked > 0) state.lookupAtMs = Math.min(state.lookupAtMs, each.retryAtMs);
  }
}

/** Queries a random configured node when there is no contact, and another one soon after. */
function queryRandomPeer({ state, nowMs }: StepContext, { point, candidates }: Lookup): void {
  const node = pickRandomPeer(state, ++state.numbers);
  const retryAtMs = candidates.length === 0 ? nowMs : nowMs + state.settings.resendMs;
  const distance = xorDistance(pointOf(node), point);
  // Allow a single attempt, since any other node will do.
  const timesAsked = maxUnanswered - 1;
  candidates.length = 0;
  candidates.push({ node, distance, hops: 1, standing: 'unknown', timesAsked, retryAtMs });
  state.lookupAtMs = Math.min(state.lookupAtMs, retryAtMs);
}

function buildResult(
  { state }: StepContext,
  lookup: Lookup,
  nearest: readonly Candidate[],
): LookupResult {
  const isIn = state.place === 'in';
  const own = xorDistance(state.point, lookup.point);
  const before = nearest.filter(({ distance }) => !isIn || distance < own);
  const nodes = nearest.map(({ node }) => node);
  if (isIn) nodes.splice(before.length, 0, state.self);
  return { lookup, nodes, hops: before[0]?.hops ?? 0 };
}
