import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Protocol, ProtocolOptions, Reply, Request } from '../../../core/protocol/protocol.ts';
import { readSettings } from '../../../core/options/settings.ts';
import { emptyMachine } from '../kv/index.ts';
import { isValidMembership, initialMembers } from '../members.ts';
import { adoptMembership, dropCopy, handOverSlots, acceptHandover } from './handover.ts';
import { type RingMessage, isRingMessage, isKeyRequest } from './messages.ts';
import { flush, needsFlush, enqueue } from './outbox.ts';
import { placeSlots } from './place-slots.ts';
import { applyRecord } from './records.ts';
import { handleTimeouts, handleForwardResponse, retryRequests, route } from './route.ts';
import { pruneResponses, serveForward } from './serve.ts';
import { ringSettings } from './settings.ts';
import { slotOf } from './slots.ts';
import type { DurableState, Peer, Placement, RingRecord, RingState, StepContext } from './state.ts';

export type RingProtocol = Protocol<RingState, RingMessage>;

/**
 * Creates a sharded store without replication or consensus. Consistent hashing assigns each slot of
 * keys to a node (Karger et al. 1997), nodes gossip the membership, and the previous owner hands a
 * slot over to the new one.
 */
export function createRingProtocol(place: Placement): RingProtocol {
  return {
    name: 'ring',
    init: (options) => init(options, place),
    step(state, input, nowMs) {
      const context: StepContext = { state, nowMs, place };
      if (input.kind === 'request') handleRequest(context, input.id, input.request);
      if (input.kind === 'message') handleMessage(context, input.from, input.message);
      if (input.kind !== 'tick') return [];
      if (nowMs >= state.heartbeatAtMs) heartbeat(context);
      if (nowMs >= state.retryAtMs) retryRequests(context);
      return flush(state);
    },
    wakeAt: (state) =>
      needsFlush(state) ? -Infinity : Math.min(state.heartbeatAtMs, state.retryAtMs),
    status: ({ roster: { version, members } }) => ({
      role: 'equal',
      term: version,
      members,
      commitIndex: 0,
      appliedIndex: 0,
    }),
    counters: ({ counters }) => ({ ...counters }),
    isMessage: isRingMessage,
  };
}

export const ring = createRingProtocol(placeSlots);

function init(options: ProtocolOptions, place: Placement): RingState {
  const { self, nodes, durable, nowMs } = options;
  const node = { self, nodes, settings: readSettings(ringSettings, options.settings) };
  const members = initialMembers(options);
  const first = place(node, members);
  const kept: DurableState = {
    life: 0,
    roster: { version: 0, by: '', members },
    slots: first.map((by) => ({ epoch: 0, keys: by === self ? emptyMachine() : null, heir: null })),
  };
  const written = [durable.snapshot ?? [], durable.records].flat();
  for (const change of written) applyRecord(kept, change as RingRecord);
  const life = kept.life + 1;
  const newPeer = (): Peer => ({ life: 0, floor: 0, heardMs: nowMs, answers: new Map() });
  return {
    ...node,
    ...kept,
    life,
    owners: kept.roster.version === 0 ? first : place(node, kept.roster.members),
    peers: new Map(nodes.filter((id) => id !== self).map((id) => [id, newPeer()])),
    calls: new Map(),
    numbers: 0,
    heartbeatAtMs: nowMs,
    retryAtMs: Infinity,
    unwritten: [{ kind: 'life', life }],
    outbox: new Map(),
    replies: [],
    sinceSnapshot: { entries: durable.records.length, bytes: 0 },
    counters: {
      carriedOut: 0,
      slotsGiven: 0,
      slotsTaken: 0,
      slotsDropped: 0,
      resends: 0,
      retries: 0,
    },
  };
}

function handleRequest(context: StepContext, id: number, request: Request): void {
  const { state, nowMs } = context;
  if (!isKeyRequest(request))
    state.replies.push({ id, reply: handleClusterRequest(context, request) });
  else if (state.calls.size < state.settings.maxPending)
    route(context, { id, request, begunMs: nowMs, sent: null });
  else state.replies.push({ id, reply: { kind: 'refused', reason: 'overloaded' } });
}

function handleClusterRequest(context: StepContext, request: Request): Reply {
  const { self, nodes, roster, owners } = context.state;
  if (request.op === 'lookup') {
    return { kind: 'ok', value: [owners[slotOf(request.key)] ?? null, ...roster.members] };
  }
  if (request.op !== 'members') return { kind: 'refused', reason: 'unsupported' };
  if (!isValidMembership(request.nodes, nodes)) return { kind: 'refused', reason: 'impossible' };
  adoptMembership(context, { version: roster.version + 1, by: self, members: request.nodes });
  return { kind: 'ok', value: null };
}

function handleMessage(
  context: StepContext,
  from: NodeId,
  { life, floor, roster, said: items }: RingMessage,
): void {
  const { state, nowMs } = context;
  const peer = state.peers.get(from);
  if (peer === undefined || life < peer.life) return;
  if (life > peer.life) {
    Object.assign(peer, { life, floor: 0 });
    peer.answers.clear();
    // The peer has just started, and cannot forward requests until it knows this node's
    // incarnation.
    enqueue(state, from);
  }
  peer.floor = Math.max(peer.floor, floor);
  peer.heardMs = nowMs;
  adoptMembership(context, roster);
  for (const each of items) {
    if (each.kind === 'forward') serveForward(state, from, each);
    else if (each.kind === 'answer') handleForwardResponse(context, each);
    else if (each.kind === 'handover') acceptHandover(context, from, each);
    else dropCopy(context, from, each);
  }
}

function heartbeat(context: StepContext): void {
  const { state, nowMs } = context;
  state.heartbeatAtMs = nowMs + state.settings.heartbeatMs;
  for (const node of state.peers.keys()) enqueue(state, node);
  handOverSlots(context);
  handleTimeouts(context);
  pruneResponses(state);
}
