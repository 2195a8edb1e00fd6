import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Reply } from '../../../core/protocol/protocol.ts';
import { rendezvousOrder } from '../placement/rendezvous.ts';
import type { AddResponse, ReadResponse } from './messages.ts';
import { getBackend, chooseBackend, usableBackends } from './pool.ts';
import { sendRequest, reply } from './send.ts';
import type { BalancerState, Operation, StepContext } from './state.ts';

/** Stored bytes at which a node rejects new writes. The other stores have the same capacity. */
const maxBytes = 2 ** 28;

/** Starts a client operation: an append, or a read if `value` is undefined. */
export function startOperation(
  context: StepContext,
  id: number,
  key: string,
  value?: string,
): void {
  const { state, nowMs } = context;
  const { operations, counters, settings, work } = state;
  const isFull = value !== undefined && work.bytes >= maxBytes;
  if (isFull || operations.size >= settings.maxPending) {
    counters.requestsOverloaded += 1;
    reply(context, id, { kind: 'refused', reason: 'overloaded' });
    return;
  }
  // A read also waits for backends marked down: they may have recovered without yet passing enough
  // checks.
  const targets = value === undefined ? backendsForKey(state, key) : chooseForAppend(state, key);
  if (targets === null) {
    rejectNoBackend(context, id);
    return;
  }
  counters[value === undefined ? 'reads' : 'adds'] += 1;
  const backend = value === undefined ? undefined : targets[0];
  if (backend !== undefined) getBackend(state.pool, backend).inFlight += 1;
  const operation: Operation = {
    id,
    key,
    value,
    begunMs: nowMs,
    deadlineMs: nowMs + settings.requestTimeoutMs,
    retryAtMs: nowMs + settings.resendMs,
    backend,
    silent: targets,
    told: [],
  };
  operations.set(id, operation);
  state.timeoutScanAtMs = Math.min(
    state.timeoutScanAtMs,
    operation.retryAtMs,
    operation.deadlineMs,
  );
  sendToPending(context, operation);
}

function rejectNoBackend(context: StepContext, id: number): void {
  context.state.counters.requestsWithoutBackend += 1;
  reply(context, id, { kind: 'refused', reason: 'no-backend' });
}

/** Chooses the backend for an append. Returns null if the key's owner is down. */
function chooseForAppend(state: BalancerState, key: string): readonly NodeId[] | null {
  if (state.settings.policy === 'hash') {
    const home = backendsForKey(state, key);
    return areUsable(state, home) ? home : null;
  }
  const chosen = chooseBackend(state.pool, key);
  return chosen === undefined ? null : [chosen.id];
}

/** Returns the backends that may store values of the key. A read needs all of them. */
function backendsForKey({ settings, homes }: BalancerState, key: string): readonly NodeId[] {
  return settings.policy === 'hash' ? rendezvousOrder(homes, key).slice(0, 1) : homes;
}

function areUsable({ pool }: BalancerState, nodes: readonly NodeId[]): boolean {
  const backends = usableBackends(pool.backends);
  return nodes.every((node) => backends.some(({ id }) => id === node));
}

/**
 * Sends the request to the backends that have not responded. An append is resent only to the same
 * backend, which deduplicates it by id; any other backend would execute it a second time.
 */
function sendToPending(context: StepContext, { id, key, value, silent }: Operation): void {
  const { life, operations } = context.state;
  const [oldest = id] = operations.keys();
  for (const to of silent) {
    if (value === undefined) sendRequest(context, to, { kind: 'ask', life, id, key });
    else sendRequest(context, to, { kind: 'add', life, id, key, value, oldest });
  }
}

/** Handles a backend's response to an add or a read. Ignores it if the operation has ended. */
export function handleOperationResponse(
  context: StepContext,
  from: NodeId,
  response: AddResponse | ReadResponse,
): void {
  const operation = context.state.operations.get(response.id);
  if (operation === undefined) return;
  if (response.kind === 'added') {
    if (operation.value !== undefined)
      finishOperation(context, operation, { kind: 'ok', value: 1 });
    return;
  }
  if (!operation.silent.includes(from)) return;
  operation.silent = operation.silent.filter((node) => node !== from);
  if (response.value !== null) operation.told.push(response.value);
  if (operation.silent.length > 0) return;
  const value = operation.told.length === 0 ? null : operation.told.join('');
  finishOperation(context, operation, { kind: 'ok', value });
}

function finishOperation(context: StepContext, operation: Operation, response: Reply): void {
  dropOperation(context.state, operation.id);
  reply(context, operation.id, response);
}

/**
 * Stops tracking an operation and decrements its backend's in-flight count. The backend may still
 * execute it.
 */
export function dropOperation({ operations, pool }: BalancerState, id: number): void {
  const backend = operations.get(id)?.backend;
  if (backend !== undefined) getBackend(pool, backend).inFlight -= 1;
  operations.delete(id);
}

/** Minimum time between timeout scans, so that many pending operations are handled in one batch. */
const minScanIntervalMs = 10;

/** Resends unanswered requests and times out expired operations. */
export function handleTimeouts(context: StepContext): void {
  const { state, nowMs } = context;
  if (nowMs < state.timeoutScanAtMs) return;
  let nextMs = Infinity;
  for (const operation of state.operations.values()) {
    if (operation.deadlineMs <= nowMs) {
      state.counters.requestsTimedOut += 1;
      finishOperation(context, operation, timeoutReply(state, operation));
      continue;
    }
    if (operation.retryAtMs <= nowMs) {
      if (operation.value === undefined && !areUsable(state, operation.silent)) {
        dropOperation(state, operation.id);
        rejectNoBackend(context, operation.id);
        continue;
      }
      // Exponential backoff, so that retries do not overload slow backends.
      operation.retryAtMs = nowMs + (nowMs - operation.begunMs);
      state.counters.resends += 1;
      sendToPending(context, operation);
    }
    nextMs = Math.min(nextMs, operation.retryAtMs, operation.deadlineMs);
  }
  state.timeoutScanAtMs = Math.max(nextMs, nowMs + minScanIntervalMs);
}

function timeoutReply({ settings }: BalancerState, { value, silent }: Operation): Reply {
  if (value === undefined) return { kind: 'refused', reason: 'no-backend' };
  const reason = `${silent.join(', ')} did not answer within ${settings.requestTimeoutMs} ms`;
  return { kind: 'unknown', reason };
}
