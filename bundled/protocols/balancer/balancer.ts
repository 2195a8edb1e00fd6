import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Input, Protocol, ProtocolOptions, Request } from '../../../core/protocol/protocol.ts';
import { rngOf } from '../../../core/math/rng.ts';
import { readSettings } from '../../../core/options/settings.ts';
import { handleBackendRequest, persistRecord } from './backend.ts';
import { checkBackends, handleCheckResponse } from './health-checks.ts';
import { setActiveBackends, adoptDrain } from './drain.ts';
import { isBalancerMessage } from './is-message.ts';
import type { BackendResponse, BalancerMessage } from './messages.ts';
import { createPool } from './pool.ts';
import {
  startOperation,
  dropOperation,
  handleOperationResponse,
  handleTimeouts,
} from './requests.ts';
import { balancerSettings } from './settings.ts';
import { reply } from './send.ts';
import type { BalancerEffect, BalancerState, StepContext } from './state.ts';
import { recover } from './backend-data.ts';

export type Balancer = Protocol<BalancerState, BalancerMessage>;

/**
 * A load balancer protocol. Every node is both a backend that executes requests and a balancer in
 * front of all backends. Backends share nothing, so each request must reach exactly one of them.
 */
export const balancer: Balancer = {
  name: 'balancer',
  init,
  step(state, input, nowMs) {
    const context: StepContext = { state, nowMs, effects: [] };
    handleInput(context, input);
    return deliverLocalMessages(context);
  },
  wakeAt: ({ checks, timeoutScanAtMs }) => Math.min(checks.nextAtMs, timeoutScanAtMs),
  status: ({ pool }) => ({
    role: 'equal',
    term: 0,
    members: pool.backends.filter(({ isDraining }) => !isDraining).map(({ id }) => id),
    commitIndex: 0,
    appliedIndex: 0,
  }),
  counters: ({ counters, work, operations }) => ({
    ...counters,
    carriedOut: work.count,
    operationsUnderWay: operations.size,
  }),
  isMessage: isBalancerMessage,
};

function init({ self, nodes, durable, seed, nowMs, settings }: ProtocolOptions): BalancerState {
  const { work, drain } = recover(durable);
  const rng = rngOf(seed, `life of ${self} at ${nowMs} after ${durable.records.length} records`);
  const draw = (): string => rng.int(0, 2 ** 32 - 1).toString(36);
  const life = `${self}/${draw()}${draw()}`;
  const chosen = readSettings(balancerSettings, settings);
  const state: BalancerState = {
    self,
    settings: chosen,
    life,
    pool: createPool(nodes, chosen.policy, life),
    homes: nodes,
    drain: { number: 0, by: '', nodes: [] },
    checks: { number: 0, nextAtMs: nowMs, well: new Set(), heardIn: new Map() },
    operations: new Map(),
    timeoutScanAtMs: Infinity,
    work,
    persists: 0,
    durable: 0,
    toItself: [],
    sinceSnapshot: durable.records.length,
    counters: {
      reads: 0,
      adds: 0,
      resends: 0,
      requestsOverloaded: 0,
      requestsWithoutBackend: 0,
      requestsTimedOut: 0,
      poolChanges: 0,
      snapshotsTaken: 0,
    },
  };
  adoptDrain(state, drain);
  return state;
}

function handleInput(context: StepContext, input: Input<BalancerMessage>): void {
  const { state } = context;
  switch (input.kind) {
    case 'request':
      handleRequest(context, input.id, input.request);
      return;
    case 'cancel':
      dropOperation(state, input.id);
      return;
    case 'message':
      if (state.homes.includes(input.from)) handleMessage(context, input.from, input.message);
      return;
    case 'persisted':
      state.durable = input.number;
      return;
    case 'tick':
      handleTimeouts(context);
      checkBackends(context);
  }
}

function handleRequest(context: StepContext, id: number, request: Request): void {
  switch (request.op) {
    case 'get':
      startOperation(context, id, request.key);
      return;
    case 'append':
      startOperation(context, id, request.key, request.value);
      return;
    case 'members':
      if (!setActiveBackends(context.state, request.nodes)) {
        reply(context, id, { kind: 'refused', reason: 'impossible' });
        return;
      }
      persistRecord(context, [context.state.drain]);
      context.effects.push({ kind: 'reply', id, reply: { kind: 'ok', value: null } });
      return;
    default:
      reply(context, id, { kind: 'refused', reason: 'unsupported' });
  }
}

function handleMessage(context: StepContext, from: NodeId, message: BalancerMessage): void {
  if (message.kind === 'check' || message.kind === 'add' || message.kind === 'ask') {
    handleBackendRequest(context, from, message);
  } else if (message.life === context.state.life) handleResponse(context, from, message);
}

function handleResponse(context: StepContext, from: NodeId, answer: BackendResponse): void {
  if (answer.kind === 'well') handleCheckResponse(context.state, from, answer.id);
  else handleOperationResponse(context, from, answer);
}

/**
 * Delivers a node's messages to itself and returns the remaining effects. These messages bypass the
 * network, but responses still wait for the disk.
 */
function deliverLocalMessages(context: StepContext): BalancerEffect[] {
  const { state } = context;
  const { self, toItself } = state;
  const sent: BalancerEffect[] = [];
  for (
    let effect = context.effects.shift();
    effect !== undefined;
    effect = context.effects.shift()
  ) {
    if (effect.kind === 'send' && effect.to === self) handleMessage(context, self, effect.message);
    else sent.push(effect);
  }
  while ((toItself[0]?.persist ?? Infinity) <= state.durable) {
    const first = toItself.shift();
    if (first !== undefined) handleResponse(context, self, first.answer);
  }
  return [...sent, ...context.effects];
}
