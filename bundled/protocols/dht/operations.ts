import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Reply } from '../../../core/protocol/protocol.ts';
import { type Cell, isLater, emptyCell } from '../cell.ts';
import { hashOf } from '../placement/hash.ts';
import type { OverlayEffect } from './overlay.ts';
import { send } from './send.ts';
import { getCell, storeIfNewer, isDurable, dropKey, markReplicated } from './storage.ts';
import type { Operation, StepContext } from './state.ts';

type FoundEffect = Extract<OverlayEffect<unknown>, { readonly kind: 'found' }>;

/** Registers a new operation, which starts by looking up the key's replicas. */
export function newOperation<Inner, Message>(
  { state, nowMs }: StepContext<Inner, Message>,
  given: Pick<Operation, 'task' | 'client' | 'key' | 'value'>,
): Operation {
  const { requestTimeoutMs, resendMs } = state.settings;
  const operation: Operation = {
    ...given,
    number: ++state.numbers,
    deadlineMs: nowMs + requestTimeoutMs,
    retryAtMs: nowMs + resendMs,
    seekAtMs: nowMs + resendsPerLookup * resendMs,
    phase: 'seeking',
    replicas: [],
    responded: [],
    cell: given.task === 'place' ? getCell(state, given.key) : emptyCell,
  };
  state.operations.set(operation.number, operation);
  if (given.client !== null) state.clients.set(given.client, operation.number);
  state.timeoutScanAtMs = Math.min(
    state.timeoutScanAtMs,
    operation.retryAtMs,
    operation.deadlineMs,
  );
  return operation;
}

/**
 * Resend intervals between replica lookups. The overlay needs about this long to detect a failure.
 */
export const resendsPerLookup = 5;

/** Removes an operation and replies to its client, if it has one. */
export function endOperation<Inner, Message>(
  { state, effects }: StepContext<Inner, Message>,
  { number, client }: Operation,
  reply: Reply,
): void {
  state.operations.delete(number);
  if (client === null) return;
  state.clients.delete(client);
  // The reply depends only on the disks of the replicas, which have already synced.
  effects.push({ kind: 'reply', id: client, reply, early: true });
}

/** Handles a lookup result: the first one, or a repeated one after replicas failed to respond. */
export function handleReplicasFound<Inner, Message>(
  context: StepContext<Inner, Message>,
  { id, replicas, hops }: FoundEffect,
): void {
  const { state, overlay } = context;
  const operation = state.operations.get(id);
  if (operation === undefined) return;
  if (operation.task === 'lookup') {
    const [owner = state.self] = replicas;
    const point = hashOf(operation.key);
    const distances = [owner, state.self].map((node) => overlay.distance(node, point));
    state.counters.hops += hops;
    endOperation(context, operation, { kind: 'ok', value: [owner, hops, ...distances] });
    return;
  }
  operation.replicas = replicas.slice(0, state.settings.copies);
  if (operation.phase !== 'seeking') sendToPending(context, operation);
  else if (operation.task === 'place') startWritePhase(context, operation, operation.cell);
  else {
    operation.phase = 'asking';
    sendToPending(context, operation);
  }
}

/** Sends the current phase's request to all replicas that have not responded. */
export function sendToPending<Inner, Message>(
  context: StepContext<Inner, Message>,
  operation: Operation,
): void {
  const { state } = context;
  const { number: id, key, phase, cell } = operation;
  for (const to of operation.replicas) {
    if (operation.responded.includes(to)) continue;
    if (to === state.self) applyLocally(context, operation);
    else if (phase === 'keeping') send(context, to, { kind: 'keep', id, key, cell });
    else if (phase === 'asking') send(context, to, { kind: 'ask', id, key });
  }
  advance(context, operation);
}

/** Executes the current phase on this node, which is one of the replicas. */
function applyLocally<Inner, Message>(
  context: StepContext<Inner, Message>,
  operation: Operation,
): void {
  const { state } = context;
  const { number, key, phase, cell } = operation;
  if (phase === 'asking') recordRead(operation, state.self, getCell(state, key));
  if (phase !== 'keeping') return;
  const persist = storeIfNewer(context, key, cell);
  if (isDurable(state, persist)) operation.responded.push(state.self);
  else state.ownDisk.push({ persist, number });
}

function recordRead(operation: Operation, from: NodeId, cell: Cell): void {
  operation.responded.push(from);
  if (isLater(cell, operation.cell)) operation.cell = cell;
}

/** Records a replica's value in the read phase, and advances the operation. */
export function handleReadResponse<Inner, Message>(
  context: StepContext<Inner, Message>,
  operation: Operation,
  { from, cell }: { readonly from: NodeId; readonly cell: Cell },
): void {
  if (operation.phase !== 'asking' || operation.responded.includes(from)) return;
  recordRead(operation, from, cell);
  advance(context, operation);
}

/** Records a replica's acknowledgement in the write phase, and advances the operation. */
export function handleStoreResponse<Inner, Message>(
  context: StepContext<Inner, Message>,
  operation: Operation,
  { from, later }: { readonly from: NodeId; readonly later: Cell | null },
): void {
  if (operation.phase !== 'keeping' || operation.responded.includes(from)) return;
  operation.responded.push(from);
  if (operation.task === 'place' && later !== null) storeIfNewer(context, operation.key, later);
  advance(context, operation);
}

/** Handles a completed local sync, which counts as this replica's acknowledgement. */
export function handlePersisted<Inner, Message>(
  context: StepContext<Inner, Message>,
  durable: number,
): void {
  const { state } = context;
  state.durable = durable;
  const waiting = state.ownDisk.findIndex(({ persist }) => persist > durable);
  const ready = state.ownDisk.splice(0, waiting < 0 ? Infinity : waiting);
  for (const { number } of ready) {
    const operation = state.operations.get(number);
    if (operation !== undefined)
      handleStoreResponse(context, operation, { from: state.self, later: null });
  }
}

/** Advances to the next phase once all replicas have responded. */
function advance<Inner, Message>(context: StepContext<Inner, Message>, operation: Operation): void {
  const { replicas, responded, phase } = operation;
  if (phase === 'seeking' || !replicas.every((node) => responded.includes(node))) return;
  if (phase === 'asking') finishReadPhase(context, operation);
  else finishWritePhase(context, operation);
}

/**
 * Ends an operation's read phase: a get replies with the value found, and a put starts writing the
 * next version. "Not found" requires a response from every replica.
 */
export function finishReadPhase<Inner, Message>(
  context: StepContext<Inner, Message>,
  operation: Operation,
): void {
  const { task, cell, value, number } = operation;
  if (task === 'get') {
    endOperation(context, operation, { kind: 'ok', value: cell.value });
    return;
  }
  const writer = `${context.state.life}/${number}`;
  startWritePhase(context, operation, { count: cell.count + 1, writer, value });
}

function startWritePhase<Inner, Message>(
  context: StepContext<Inner, Message>,
  operation: Operation,
  cell: Cell,
): void {
  operation.phase = 'keeping';
  operation.cell = cell;
  operation.responded = [];
  sendToPending(context, operation);
}

function finishWritePhase<Inner, Message>(
  context: StepContext<Inner, Message>,
  operation: Operation,
): void {
  const { state } = context;
  const { task, key, number, replicas } = operation;
  endOperation(context, operation, { kind: 'ok', value: null });
  if (task !== 'place') return;
  state.counters.placed += 1;
  if (state.held.get(key)?.placing !== number) return;
  if (replicas.includes(state.self)) markReplicated(context, key);
  else dropKey(context, key);
}
