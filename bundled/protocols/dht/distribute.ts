import type { Input, Protocol, ProtocolOptions, Request } from '../../../core/protocol/protocol.ts';
import { rngOf } from '../../../core/math/rng.ts';
import { readSettings } from '../../../core/options/settings.ts';
import { sizeOf } from '../cell.ts';
import { hashOf } from '../placement/hash.ts';
import {
  applyMembership,
  finishMembershipChange,
  handleMembershipResponse,
  changeMembers,
} from './membership.ts';
import { replicateDueKeys, handleTimeouts } from './timeouts.ts';
import { stepOverlay } from './step-overlay.ts';
import { isStoreMessage } from './is-message.ts';
import type { DhtMessage } from './messages.ts';
import {
  handleStoreResponse,
  handlePersisted,
  handleReadResponse,
  newOperation,
} from './operations.ts';
import type { Overlay } from './overlay.ts';
import { recoverCells } from '../cell-records.ts';
import { dhtSettings } from './settings.ts';
import { handleStore, writeStartMarker, handleRead, compactIfDue } from './storage.ts';
import { type DhtState, type StoredEntry, type StepContext, maxBytes } from './state.ts';

export type Dht<Inner, Message> = Protocol<DhtState<Inner>, DhtMessage<Message>>;

/**
 * Builds a distributed hash table on an overlay. The node that receives a request looks up the
 * key's replicas, then reads from or writes to them. When the overlay reports a membership change,
 * each node copies its keys to their current replicas and deletes those it no longer owns.
 */
export function createDht<Inner, Message>(overlay: Overlay<Inner, Message>): Dht<Inner, Message> {
  return {
    name: overlay.name,
    init: (options) => init(overlay, options),
    step(state, input, nowMs) {
      const context: StepContext<Inner, Message> = { state, overlay, nowMs, effects: [] };
      handleInput(context, input);
      return context.effects;
    },
    wakeAt(state) {
      if (state.isUnmarked) return -Infinity;
      const membershipAtMs = state.membershipChange?.deadlineMs ?? Infinity;
      const overlayAtMs = overlay.wakeAt(state.overlay);
      return Math.min(overlayAtMs, state.timeoutScanAtMs, state.placeAtMs, membershipAtMs);
    },
    status(state) {
      const isBusy = state.unplaced > 0;
      const { role, term } = currentRole(overlay, state);
      return { role: isBusy ? 'candidate' : role, term, commitIndex: 0, appliedIndex: 0 };
    },
    // Ignores keys that are being replicated, because that changes too often to report.
    standing: (state) => currentRole(overlay, state),
    counters: (state) => ({
      ...state.counters,
      ...overlay.counters(state.overlay),
      keys: state.held.size,
      operationsUnderWay: state.operations.size,
    }),
    isMessage: (value): value is DhtMessage<Message> =>
      isStoreMessage(value, (inner) => overlay.isMessage(inner)),
  };
}

const roles = { settled: 'equal', moving: 'candidate', out: 'other' } as const;

function currentRole<Inner, Message>(overlay: Overlay<Inner, Message>, state: DhtState<Inner>) {
  return { role: roles[overlay.standing(state.overlay)], term: 0 };
}

function init<Inner, Message>(
  overlay: Overlay<Inner, Message>,
  { durable, ...options }: ProtocolOptions,
): DhtState<Inner> {
  const { self, nodes, seed, nowMs, settings } = options;
  const rng = rngOf(seed, `life of ${self} at ${nowMs} after ${durable.records.length} records`);
  const isFirstLife = durable.snapshot === undefined && durable.records.length === 0;
  const cells = [...recoverCells(durable)];
  const held = cells.map(([key, cell]): [string, StoredEntry] => [
    key,
    { cell, persist: 0, placeAtMs: Infinity, placing: null, isPlaced: false },
  ]);
  return {
    self,
    nodes,
    settings: readSettings(dhtSettings, settings),
    life: `${self}/${rng.int(0, 2 ** 32 - 1).toString(36)}`,
    overlay: overlay.init({ ...options, isFirstLife }),
    held: new Map(held),
    heldBytes: cells.reduce((sum, [key, cell]) => sum + sizeOf(key, cell), 0),
    unplaced: cells.length,
    placeAtMs: Infinity,
    operations: new Map(),
    clients: new Map(),
    membershipChange: null,
    // A random base keeps responses to an earlier incarnation from matching new operations.
    numbers: rng.int(0, 2 ** 20 - 1) * 2 ** 32,
    timeoutScanAtMs: Infinity,
    persists: 0,
    durable: 0,
    ownDisk: [],
    isUnmarked: isFirstLife,
    sinceSnapshot: durable.records.length,
    counters: {
      gets: 0,
      puts: 0,
      lookups: 0,
      hops: 0,
      placed: 0,
      handedOver: 0,
      resends: 0,
      requestsOverloaded: 0,
      requestsTimedOut: 0,
      snapshotsTaken: 0,
    },
  };
}

function handleInput<Inner, Message>(
  context: StepContext<Inner, Message>,
  input: Input<DhtMessage<Message>>,
): void {
  const { state, nowMs } = context;
  switch (input.kind) {
    case 'request':
      handleRequest(context, input.id, input.request);
      return;
    case 'cancel':
      cancel(context, input.id);
      return;
    case 'message':
      handleMessage(context, input.from, input.message);
      return;
    case 'persisted':
      handlePersisted(context, input.number);
      return;
    case 'tick':
      if (state.isUnmarked) writeStartMarker(context);
      stepOverlay(context, input);
      handleTimeouts(context);
      replicateDueKeys(context);
      if (state.membershipChange !== null && state.membershipChange.deadlineMs <= nowMs)
        finishMembershipChange(context);
      compactIfDue(context);
  }
}

/** Starts a client request, or rejects it if a hash table does not support it. */
function handleRequest<Inner, Message>(
  context: StepContext<Inner, Message>,
  id: number,
  request: Request,
): void {
  const { state, effects } = context;
  if (request.op === 'members') {
    changeMembers(context, id, request.nodes);
    return;
  }
  if (request.op !== 'get' && request.op !== 'set' && request.op !== 'lookup') {
    effects.push({
      kind: 'reply',
      id,
      reply: { kind: 'refused', reason: 'unsupported' },
      early: true,
    });
    return;
  }
  const { op, key } = request;
  const isFull = op === 'set' && state.heldBytes >= maxBytes;
  if (isFull || state.operations.size >= state.settings.maxPending) {
    state.counters.requestsOverloaded += 1;
    effects.push({
      kind: 'reply',
      id,
      reply: { kind: 'refused', reason: 'overloaded' },
      early: true,
    });
    return;
  }
  const task = op === 'set' ? 'put' : op;
  state.counters[`${task}s`] += 1;
  const value = op === 'set' ? request.value : null;
  const { number } = newOperation(context, { task, client: id, key, value });
  stepOverlay(context, { kind: 'seek', id: number, point: hashOf(key) });
}

/** Cancels a request. A put may still take effect; only its reply is dropped. */
function cancel<Inner, Message>(context: StepContext<Inner, Message>, id: number): void {
  const { state } = context;
  const number = state.clients.get(id);
  if (state.membershipChange?.client === id) state.membershipChange = null;
  if (number === undefined) return;
  state.clients.delete(id);
  state.operations.delete(number);
  stepOverlay(context, { kind: 'forget', id: number });
}

function handleMessage<Inner, Message>(
  context: StepContext<Inner, Message>,
  from: string,
  message: DhtMessage<Message>,
): void {
  const { state, effects } = context;
  switch (message.kind) {
    case 'overlay':
      stepOverlay(context, { kind: 'message', from, message: message.message });
      return;
    case 'ask':
      handleRead(context, from, message);
      return;
    case 'keep':
      handleStore(context, from, message);
      return;
    case 'attend': {
      const answer = applyMembership(context, message.id, message.isWanted);
      effects.push({ kind: 'send', to: from, message: answer, early: true });
      return;
    }
    case 'attending':
      handleMembershipResponse(context, from, message);
      return;
    case 'told':
    case 'kept': {
      const operation = state.operations.get(message.id);
      if (operation === undefined) return;
      if (message.kind === 'told')
        handleReadResponse(context, operation, { from, cell: message.cell });
      else handleStoreResponse(context, operation, { from, later: message.later });
    }
  }
}
