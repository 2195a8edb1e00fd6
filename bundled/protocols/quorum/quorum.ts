import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Input, Protocol, ProtocolOptions } from '../../../core/protocol/protocol.ts';
import { rngOf } from '../../../core/math/rng.ts';
import { handleTimeouts } from './timeouts.ts';
import { isQuorumMessage } from './is-message.ts';
import { handleStore, handleQuery } from './replica.ts';
import type { QuorumMessage, BatchItem, StoreResponse, QueryResponse } from './messages.ts';
import {
  startOperation,
  handlePersisted,
  handleStoreResponse,
  handleQueryResponse,
} from './operations.ts';
import { flush, needsFlush } from './outbox.ts';
import { recover } from './records.ts';
import { readQuorumSettings } from './settings.ts';
import type { QuorumState, StepContext } from './state.ts';

export type Quorum = Protocol<QuorumState, QuorumMessage>;

/**
 * Leaderless quorum registers (ABD): Attiya, Bar-Noy and Dolev, "Sharing memory robustly in
 * message-passing systems" (1995), with multiple writers as in Lynch and Shvartsman (1997). A write
 * queries a read quorum for the highest timestamp and stores its value with a higher one on a write
 * quorum. A read queries a read quorum for the newest value and writes it back to a write quorum
 * before replying.
 */
export const quorum: Quorum = {
  name: 'quorum',
  init,
  step(state, input, nowMs) {
    const context: StepContext = { state, nowMs, effects: [] };
    handleInput(context, input);
    return context.effects;
  },
  wakeAt: (state) => (needsFlush(state) ? -Infinity : state.timeoutScanAtMs),
  status: () => ({ role: 'equal', term: 0, commitIndex: 0, appliedIndex: 0 }),
  counters: ({ counters, held, operations }) => ({
    ...counters,
    keys: held.size,
    operationsUnderWay: operations.size,
  }),
  isMessage: isQuorumMessage,
};

function init({ self, nodes, durable, seed, nowMs, settings }: ProtocolOptions): QuorumState {
  const { held, heldBytes } = recover(durable);
  const rng = rngOf(seed, `life of ${self} at ${nowMs} after ${durable.records.length} records`);
  const draw = (): string => rng.int(0, 2 ** 32 - 1).toString(36);
  return {
    self,
    others: nodes.filter((node) => node !== self),
    settings: readQuorumSettings(settings, nodes.length),
    life: `${self}/${draw()}${draw()}`,
    held,
    changes: 0,
    heldBytes,
    lastCount: 0,
    operations: new Map(),
    timeoutScanAtMs: Infinity,
    outbox: { atOnce: new Map(), afterDisk: new Map() },
    unwritten: [],
    persists: 0,
    durable: 0,
    ownStores: [],
    sinceSnapshot: { entries: durable.records.length, bytes: 0 },
    counters: {
      reads: 0,
      writeBacks: 0,
      writes: 0,
      resends: 0,
      requestsOverloaded: 0,
      requestsTimedOut: 0,
      snapshotsTaken: 0,
    },
  };
}

function handleInput(context: StepContext, input: Input<QuorumMessage>): void {
  const { state } = context;
  switch (input.kind) {
    case 'request':
      startOperation(context, input.id, input.request);
      return;
    // A write may still take effect; only its reply is dropped.
    case 'cancel':
      state.operations.delete(input.id);
      return;
    case 'message':
      if (state.others.includes(input.from)) {
        for (const item of input.message.said) handleMessage(context, input.from, item);
      }
      return;
    case 'persisted':
      handlePersisted(context, input.number);
      return;
    case 'tick':
      handleTimeouts(context);
      flush(context);
  }
}

function handleMessage(context: StepContext, from: NodeId, item: BatchItem): void {
  const { state } = context;
  if (item.kind === 'ask') handleQuery(state, from, item);
  else if (item.kind === 'store') handleStore(state, from, item);
  else if (item.life === state.life) handleResponse(context, from, item);
}

function handleResponse(
  context: StepContext,
  from: NodeId,
  item: QueryResponse | StoreResponse,
): void {
  const operation = context.state.operations.get(item.id);
  if (operation === undefined) return;
  if (item.kind === 'told') handleQueryResponse(context, operation, from, item);
  else handleStoreResponse(context, operation, from);
}
