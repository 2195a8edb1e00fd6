import type { KvCommand } from '../kv/index.ts';
import { stepConsensus } from './step-consensus.ts';
import { type CommandName, isAdministration } from './command.ts';
import { redirect } from './route.ts';
import { leaveStage } from './complete-request.ts';
import type { PendingRequest, StepContext } from './state.ts';

/**
 * Routes a request. Reads and administrative requests go to the consensus protocol, which may serve
 * local reads on any node. Writes are proposed if this node is the leader, and redirected
 * otherwise.
 */
export function dispatch<Inner, Message>(
  context: StepContext<Inner, Message>,
  pending: PendingRequest,
): void {
  const { state } = context;
  const { request } = pending;
  leaveStage(state, pending);
  if (request.op === 'get') {
    pending.stage = { kind: 'asked' };
    stepConsensus(context, { kind: 'read', id: pending.number, key: request.key });
  } else if (isAdministration(request)) {
    pending.stage = { kind: 'asked' };
    stepConsensus(context, { kind: 'administer', id: pending.number, request });
  } else if (state.view.leading) {
    propose(context, pending, request);
  } else {
    redirect(context, pending, state.view.leader);
  }
}

function propose<Inner, Message>(
  context: StepContext<Inner, Message>,
  pending: PendingRequest,
  request: KvCommand,
): void {
  const { proposer, numbers } = context.state;
  const name: CommandName = { by: proposer, number: numbers + 1 };
  context.state.numbers += 1;
  pending.stage = { kind: 'asked', name };
  const isTagged = pending.from.kind === 'node' && context.consensus.commitsElsewhere === true;
  const { by, number } = name;
  const command = isTagged ? { by, number, request, via: pending.from } : { by, number, request };
  stepConsensus(context, { kind: 'propose', id: pending.number, command });
}

/** Dispatches each queued request once. Requests that are queued again wait for the next call. */
export function dispatchQueued<Inner, Message>(context: StepContext<Inner, Message>): void {
  const { state } = context;
  context.retry = false;
  state.retryAtMs = Infinity;
  if (state.view.leader === undefined) return;
  for (const pending of [...state.queue]) dispatch(context, pending);
}
