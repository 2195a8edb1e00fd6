import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Reply } from '../../../core/protocol/protocol.ts';
import type { ConsensusEffect } from '../consensus.ts';
import type { PaxosMessage } from './messages.ts';
import type { PaxosRecord } from './records.ts';
import type { PaxosState } from './state.ts';

/** The context of one step: the state, the time and the effects collected so far. */
export interface StepContext {
  readonly state: PaxosState;
  readonly effects: ConsensusEffect<PaxosMessage>[];
  readonly nowMs: number;
}

/**
 * Sends a message once all earlier persists are durable. Use it for messages that report a promise
 * or an acceptance.
 */
export function send(context: StepContext, to: NodeId, message: PaxosMessage): void {
  context.state.counters.messages += 1;
  context.effects.push({ kind: 'send', to, message });
}

/** Sends a message immediately. Use it only for messages that do not depend on this node's disk. */
export function sendEarly(context: StepContext, to: NodeId, message: PaxosMessage): void {
  context.state.counters.messages += 1;
  context.effects.push({ kind: 'send', to, message, early: true });
}

/** Completes an administrative request. */
export function completeAdminRequest({ effects }: StepContext, id: number, reply: Reply): void {
  effects.push({ kind: 'administered', id, reply });
}

/** Rejects an administrative request that definitely had no effect. */
export function rejectAdminRequest(
  context: StepContext,
  id: number,
  reason: 'under-way' | 'impossible' | 'gave-up',
): void {
  completeAdminRequest(context, id, { kind: 'refused', reason });
}

/** Rejects a request with `not-leader`, naming the leader if it is known. */
export function rejectAsFollower({ state, effects }: StepContext, id: number): void {
  const { leader } = state;
  const known = leader === undefined ? {} : { leader };
  effects.push({ kind: 'rejected', id, reason: 'not-leader', ...known });
}

/** Persists a record. Returns the number with which the host will report it durable. */
export function persist(context: StepContext, record: PaxosRecord): number {
  context.effects.push({ kind: 'persist', records: [record] });
  context.state.persists += 1;
  return context.state.persists;
}
