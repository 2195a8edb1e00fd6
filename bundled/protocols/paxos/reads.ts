import type { Leading } from './leading.ts';
import { isUpToDate } from './heartbeats.ts';
import type { PaxosState } from './state.ts';
import { type StepContext, rejectAsFollower } from './step-context.ts';

/**
 * Serves a read. A linearizable read must see everything chosen before it began. A leader knows all
 * of that once the slots recovered in phase 1 are chosen, provided that no higher ballot has taken
 * over. It confirms this with a heartbeat round that starts after the read (ReadIndex, Ongaro's
 * dissertation §6.4), or with a lease (Paxos Made Live §5.2).
 */
export function onRead(context: StepContext, id: number): void {
  const { state, effects } = context;
  const { role, settings } = state;
  if (settings.reads === 'local') {
    effects.push({ kind: 'readable', id, index: state.applied });
  } else if (role.kind !== 'leading') {
    rejectAsFollower(context, id);
  } else if (role.reads.length >= settings.maxReads) {
    effects.push({ kind: 'rejected', id, reason: 'overloaded', leader: state.self });
  } else if (settings.reads === 'lease' && mayReadByLease(state, role, context.nowMs)) {
    effects.push({ kind: 'readable', id, index: state.chosen });
  } else {
    role.reads.push({ id, round: role.round + 1 });
    role.hasDeferredWork = true;
  }
}

/** Rejects all pending reads with `not-leader`. */
export function rejectReads(context: StepContext, role: Leading): void {
  for (const { id } of role.reads.splice(0))
    context.effects.push({ kind: 'rejected', id, reason: 'not-leader' });
}

/**
 * Returns whether the lease is valid. The leader measures it from when the acknowledged round was
 * sent, minus clock drift, and each acceptor from receipt. So it expires here before any quorum can
 * promise another ballot, and a new leader need not wait.
 */
function mayReadByLease(state: PaxosState, role: Leading, nowMs: number): boolean {
  const { electionMs, driftPercent } = state.settings;
  const confirmedMs = role.sentMs[0] ?? -Infinity;
  const leaseMs = electionMs * (1 - driftPercent / 100);
  // A leader has no lease until the active configuration has acknowledged a round.
  if (role.confirmed < role.entered.round || role.isLeaseBroken) return false;
  if (!isUpToDate(state, role)) return false;
  return nowMs < confirmedMs + leaseMs;
}
