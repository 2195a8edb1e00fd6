import type { Command } from '../consensus.ts';
import { resendBatches, sendBatches } from './batches.ts';
import { resendPrepare } from './enter-configuration.ts';
import type { Leading } from './leading.ts';
import { activeConfiguration } from './membership.ts';
import { chooseRecoveredValue } from './recovered-value.ts';
import { stepDown } from './roles.ts';
import { beginRoundForReads, startHeartbeatRound, hasLostQuorum } from './heartbeats.ts';
import { lastSlot } from './slot-log.ts';
import type { Preparing } from './state.ts';
import { type StepContext, rejectAsFollower } from './step-context.ts';

/**
 * Becomes leader after a quorum has promised, and re-proposes the value that may have been chosen
 * in each open slot. Gaps get no-ops, so that execution can continue past them (Paxos Made Simple
 * §3).
 */
export function becomeLeader(
  context: StepContext,
  { ballot, promises, released }: Preparing,
): void {
  const { state, nowMs } = context;
  const { reports } = promises;
  const barrier = Math.max(state.chosen, lastSlot(state.log), lastSlot(reports));
  const queue: Command[] = [];
  for (let slot = state.chosen + 1; slot <= barrier; slot++) {
    queue.push(chooseRecoveredValue(state, reports, slot));
  }
  const role: Leading = {
    kind: 'leading',
    ballot,
    promises,
    released,
    barrier,
    nextSlot: barrier + 1,
    queue,
    hasDeferredWork: false,
    batches: [],
    awaiting: [],
    heartbeatAtMs: nowMs + state.settings.heartbeatMs,
    reads: [],
    round: 0,
    confirmed: 0,
    sentMs: [nowMs],
    answered: {},
    known: {},
    entered: { configuration: activeConfiguration(state), round: 1 },
    askedSlot: -1,
    change: undefined,
    handover: undefined,
    isLeaseBroken: false,
  };
  state.role = role;
  state.leader = state.self;
  state.catchUp = undefined;
  state.incoming = undefined;
  startHeartbeatRound(context, role);
  sendBatches(context, role);
}

/**
 * Queues a client's command in the next log slot, or rejects it if this node is not leading or is
 * overloaded. The command never gets another slot: if it is not chosen there, it is lost.
 */
export function onPropose(context: StepContext, id: number, command: Command): void {
  const { state, effects } = context;
  const { role, settings } = state;
  if (role.kind !== 'leading' || role.handover !== undefined) {
    rejectAsFollower(context, id);
    return;
  }
  if (role.nextSlot > state.chosen + settings.window) {
    effects.push({ kind: 'rejected', id, reason: 'overloaded', leader: state.self });
    return;
  }
  const index = enqueue(role, command);
  role.hasDeferredWork = true;
  effects.push({ kind: 'proposed', id, index, term: role.ballot.round });
}

/** Proposes an internal command and returns its slot. */
export function proposeAsLeader(context: StepContext, role: Leading, command: Command): number {
  const slot = enqueue(role, command);
  sendBatches(context, role);
  return slot;
}

function enqueue(role: Leading, command: Command): number {
  const slot = role.nextSlot;
  role.nextSlot += 1;
  role.queue.push(command);
  return slot;
}

/** Sends one batch and one heartbeat round for all proposals and reads that arrived together. */
export function flushDeferredWork(context: StepContext, role: Leading): void {
  if (!role.hasDeferredWork) return;
  role.hasDeferredWork = false;
  sendBatches(context, role);
  beginRoundForReads(context, role);
}

/** Returns whether any proposed but unchosen command matches the predicate. */
export function hasPendingCommand(
  { queue, batches }: Leading,
  test: (command: Command) => boolean,
): boolean {
  return queue.some(test) || batches.some(({ message }) => message.commands.some(test));
}

/** Sends heartbeats and resends unanswered messages when the heartbeat timer fires. */
export function onLeaderTick(context: StepContext, role: Leading): void {
  const { state, nowMs } = context;
  if (nowMs < role.heartbeatAtMs) return;
  if (hasLostQuorum(context, role)) {
    stepDown(context);
    return;
  }
  role.heartbeatAtMs = nowMs + state.settings.heartbeatMs;
  startHeartbeatRound(context, role);
  resendPrepare(context, role);
  resendBatches(context, role);
}
