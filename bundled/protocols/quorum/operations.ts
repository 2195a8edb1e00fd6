import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Reply, Request } from '../../../core/protocol/protocol.ts';
import { isLater, isSameWrite, emptyCell } from '../cell.ts';
import { getEntry, isDurable, storeIfNewer, markSettled } from './replica.ts';
import type { QueryResponse } from './messages.ts';
import { enqueue } from './outbox.ts';
import { type Operation, type QuorumState, type StepContext, maxBytes } from './state.ts';

/** Starts a client request, or rejects it if a register does not support it. */
export function startOperation(context: StepContext, id: number, request: Request): void {
  const { state, nowMs } = context;
  if (request.op !== 'get' && request.op !== 'set' && request.op !== 'del') {
    reply(context, id, { kind: 'refused', reason: 'unsupported' });
    return;
  }
  const isRead = request.op === 'get';
  const isFull = !isRead && state.heldBytes >= maxBytes;
  if (isFull || state.operations.size >= state.settings.maxPending) {
    state.counters.requestsOverloaded += 1;
    reply(context, id, { kind: 'refused', reason: 'overloaded' });
    return;
  }
  const { resendMs, requestTimeoutMs } = state.settings;
  const operation: Operation = {
    id,
    key: request.key,
    write: isRead ? undefined : request.op === 'set' ? request.value : null,
    begunMs: nowMs,
    deadlineMs: nowMs + requestTimeoutMs,
    retryAtMs: nowMs + resendMs,
    phase: 'asking',
    cell: emptyCell,
    isSettled: true,
    heard: [],
    holders: [],
  };
  state.counters[isRead ? 'reads' : 'writes'] += 1;
  state.operations.set(id, operation);
  state.timeoutScanAtMs = Math.min(
    state.timeoutScanAtMs,
    operation.retryAtMs,
    operation.deadlineMs,
  );
  sendToPending(state, operation);
  const held = getEntry(state, operation.key);
  handleQueryResponse(context, operation, state.self, {
    ...held,
    isDurable: isDurable(state, held),
  });
}

/** Sends the current phase's request to all nodes that have not responded. */
export function sendToPending(
  state: QuorumState,
  { id, key, write, phase, cell, heard }: Operation,
): void {
  const { life, others } = state;
  for (const to of others) {
    if (heard.includes(to)) continue;
    if (phase === 'storing') enqueue(state, to, { kind: 'store', life, id, key, cell });
    else enqueue(state, to, { kind: 'ask', life, id, key, stampOnly: write !== undefined });
  }
}

/**
 * Records a replica's response in the query phase. Once a read quorum has responded, a write starts
 * its store phase and a read writes its value back if needed.
 */
export function handleQueryResponse(
  context: StepContext,
  operation: Operation,
  from: NodeId,
  { cell, isDurable: isOnDisk, isSettled }: Pick<QueryResponse, 'cell' | 'isDurable' | 'isSettled'>,
): void {
  if (operation.phase !== 'asking' || operation.heard.includes(from)) return;
  operation.heard.push(from);
  if (isLater(cell, operation.cell)) {
    operation.cell = cell;
    operation.isSettled = isSettled;
    operation.holders = isOnDisk ? [from] : [];
  } else if (isSameWrite(cell, operation.cell)) {
    operation.isSettled ||= isSettled;
    if (isOnDisk) operation.holders.push(from);
  }
  if (operation.heard.length < context.state.settings.readQuorum) return;
  if (operation.write === undefined) writeBackIfNeeded(context, operation);
  else startStorePhase(context, operation, []);
}

/**
 * A value must be on a write quorum before a read returns it, or a later read could return an older
 * one. The write-back is skipped if the responses show that it already is.
 */
function writeBackIfNeeded(context: StepContext, operation: Operation): void {
  const { state } = context;
  if (operation.isSettled || operation.holders.length >= state.settings.writeQuorum) {
    finish(context, operation);
    return;
  }
  state.counters.writeBacks += 1;
  startStorePhase(context, operation, operation.holders);
}

function startStorePhase(context: StepContext, operation: Operation, holders: NodeId[]): void {
  const { state } = context;
  const { id, key, write } = operation;
  if (write !== undefined) {
    // Higher than every queried timestamp, and than that of any concurrent write of this
    // incarnation.
    state.lastCount = Math.max(operation.cell.count, state.lastCount) + 1;
    operation.cell = { count: state.lastCount, writer: state.life, value: write };
  }
  operation.phase = 'storing';
  operation.heard = holders;
  sendToPending(state, operation);
  if (holders.includes(state.self)) return;
  const held = storeIfNewer(state, key, operation.cell);
  if (isDurable(state, held)) handleStoreResponse(context, operation, state.self);
  else state.ownStores.push({ persist: held.persist, id });
}

/** Handles a store acknowledgement, and finishes once a write quorum has responded. */
export function handleStoreResponse(
  context: StepContext,
  operation: Operation,
  from: NodeId,
): void {
  if (operation.phase !== 'storing' || operation.heard.includes(from)) return;
  operation.heard.push(from);
  if (operation.heard.length >= context.state.settings.writeQuorum) finish(context, operation);
}

/** Handles a completed local sync, which counts as this replica's acknowledgement. */
export function handlePersisted(context: StepContext, durable: number): void {
  const { state } = context;
  state.durable = durable;
  const waiting = state.ownStores.findIndex(({ persist }) => persist > durable);
  const ready = state.ownStores.splice(0, waiting < 0 ? Infinity : waiting);
  for (const { id } of ready) {
    const operation = state.operations.get(id);
    if (operation !== undefined) handleStoreResponse(context, operation, state.self);
  }
}

function finish(context: StepContext, operation: Operation): void {
  const { state } = context;
  const { id, key, write, cell } = operation;
  state.operations.delete(id);
  markSettled(state, key, cell);
  reply(context, id, { kind: 'ok', value: replyValue(write, cell.value) });
}

/** A delete always reports 1, because knowing whether the key existed would require consensus. */
function replyValue(write: string | null | undefined, read: string | null): string | number | null {
  if (write === undefined) return read;
  return write === null ? 1 : null;
}

/**
 * Replies to a client immediately: the result depends only on the disks of a quorum, which have
 * already synced.
 */
export function reply({ effects }: StepContext, id: number, answer: Reply): void {
  effects.push({ kind: 'reply', id, reply: answer, early: true });
}
