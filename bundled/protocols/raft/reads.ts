import { activeConfiguration, termAt } from './log.ts';
import { confirmRounds, startHeartbeatRound } from './heartbeats.ts';
import type { Leadership, RaftState } from './state.ts';
import { type StepContext, reject } from './step-context.ts';

/**
 * Serves a read without writing to the log (dissertation §6.4):
 * - `index`: the leader confirms its leadership with a heartbeat round that starts after the read
 *   arrived, then uses its commit index. All waiting reads share one round.
 * - `lease`: no other leader can be elected within an election timeout, minus clock drift, of
 *   sending heartbeats that a quorum acknowledged, so the round is skipped (§6.4.1).
 * - `local`: any node reads its applied state. This is deliberately not linearizable.
 */
export function onRead(context: StepContext, id: number): void {
  const { state } = context;
  const { leading, settings, counters } = state;
  if (settings.reads === 'local') {
    counters.localReads += 1;
    markReadable(context, id, state.appliedIndex);
  } else if (leading === undefined) reject(context, id, 'not-leader');
  else if (
    settings.reads === 'lease' &&
    hasCommittedInTerm(state) &&
    context.nowMs < leaseEndMs(state)
  ) {
    counters.leaseReads += 1;
    markReadable(context, id, state.commitIndex);
  } else if (leading.reads.length >= settings.maxReads) reject(context, id, 'overloaded');
  else {
    leading.reads.push({ id, round: leading.lastRound + 1 });
    leading.hasDeferredWork = true;
  }
}

/** Serves the confirmed reads, and starts a round for the rest unless too many are in flight. */
export function serveReads(context: StepContext, leading: Leadership): void {
  if (leading.reads.length === 0) return;
  // A round that was in flight when the last follower was removed gets no response.
  const { members } = activeConfiguration(context.state.log).configuration;
  if (members.length === 1) confirmRounds(context.state, leading);
  const inFlight = leading.lastRound - leading.confirmedRound;
  if (inFlight < context.state.settings.maxReadRounds && needsNewRound(leading)) {
    context.state.counters.readRounds += 1;
    startHeartbeatRound(context, leading);
  }
  if (!hasCommittedInTerm(context.state)) return;
  const waits = leading.reads.findIndex(({ round }) => round > leading.confirmedRound);
  const count = waits === -1 ? leading.reads.length : waits;
  for (const { id } of leading.reads.splice(0, count))
    markReadable(context, id, context.state.commitIndex);
}

/** Returns whether a read is waiting for a round that has not started. */
function needsNewRound({ reads, lastRound }: Leadership): boolean {
  return (reads.at(-1)?.round ?? 0) > lastRound;
}

/** Returns when the lease expires on this node's clock, which may be slower than the others. */
function leaseEndMs({ settings, leading }: RaftState): number {
  const { electionMs, clockDrift } = settings;
  if (leading?.isLeaseBroken === true) return -Infinity;
  const leaseMs = (electionMs * (1 - clockDrift)) / (1 + clockDrift);
  return (leading?.confirmedMs ?? -Infinity) + leaseMs;
}

/** A leader's commit index is current once an entry of its term is committed (§6.4, step 1). */
function hasCommittedInTerm({ log, commitIndex, term }: RaftState): boolean {
  return termAt(log, commitIndex) === term;
}

function markReadable(context: StepContext, id: number, index: number): void {
  context.state.counters.reads += 1;
  context.late.push({ kind: 'readable', id, index });
}
