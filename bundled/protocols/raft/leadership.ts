import {
  advanceChange,
  finishChange,
  abortOverdueChange,
  findUnfinishedChange,
} from './member-change.ts';
import { jointQuorumValue, votersOf } from './membership.ts';
import { advanceHandover, abortOverdueHandover } from './leadership-transfer.ts';
import { activeConfiguration, lastIndexOf, termAt } from './log.ts';
import { createProgress } from './progress.ts';
import { serveReads } from './reads.ts';
import { appendAsLeader, replicate } from './replication.ts';
import { becomeFollower } from './roles.ts';
import { startHeartbeatRound } from './heartbeats.ts';
import type { Leadership, RaftState } from './state.ts';
import { type StepContext, sendEarly } from './step-context.ts';

/**
 * Becomes leader and appends a no-op. A leader learns the commit index only by committing an entry
 * of its term (§5.4.2, §8), and must not wait for a client to supply one.
 */
export function becomeLeader(context: StepContext): void {
  const { state, nowMs } = context;
  const nextIndex = lastIndexOf(state.log) + 1;
  const current = activeConfiguration(state.log);
  const others = votersOf(current.configuration).filter((voter) => voter !== state.self);
  const progress = others.map((voter) => [voter, createProgress(nextIndex, nowMs)] as const);
  state.role = 'leader';
  state.leader = state.self;
  state.incoming = undefined;
  state.counters.electionsWon += 1;
  state.leading = {
    progress: Object.fromEntries(progress),
    firstIndex: nextIndex,
    hasDeferredWork: false,
    heartbeatDueMs: nowMs + state.settings.heartbeatMs,
    rounds: [],
    lastRound: 0,
    confirmedRound: 0,
    confirmedMs: -Infinity,
    reads: [],
    change: findUnfinishedChange(current, state.commitIndex),
    handover: undefined,
    isLeaseBroken: false,
  };
  appendAsLeader(context, null);
}

/** Does the leader's pending work at the end of a step: commits, replicates and serves reads. */
export function runLeader(context: StepContext, leading: Leadership): void {
  const { state } = context;
  leading.hasDeferredWork = false;
  state.commitIndex = Math.max(state.commitIndex, quorumCommitIndex(state, leading));
  const isChanged = leading.change !== undefined && advanceChange(context, leading);
  for (const peer in leading.progress) {
    const progress = leading.progress[peer];
    if (progress === undefined) continue;
    replicate(context, peer, progress);
    const known = Math.min(state.commitIndex, progress.matchIndex);
    // If another append will follow, it carries the commit index.
    if (progress.inflight.length > 0 || progress.probing || known <= progress.sentCommitIndex)
      continue;
    progress.sentCommitIndex = known;
    sendEarly(context, peer, { kind: 'commit', term: state.term, index: known });
  }
  serveReads(context, leading);
  advanceHandover(context, leading);
  if (isChanged) finishChange(context, leading);
}

/**
 * Returns the highest index that is durable on a quorum, if its entry is of the leader's term,
 * otherwise 0. Earlier entries commit with it; counting their replicas would be unsafe (§5.4.2,
 * figure 8). The leader counts once its disk has the entry, and not at all if it is no longer a
 * member (§6).
 */
function quorumCommitIndex({ self, log, disk, term }: RaftState, { progress }: Leadership): number {
  const index = jointQuorumValue(activeConfiguration(log).quorums, (node) =>
    node === self ? disk.durableIndex : (progress[node]?.matchIndex ?? 0),
  );
  return termAt(log, index) === term ? index : 0;
}

/**
 * Runs the leader's timers: overdue transfers and membership changes, the quorum check and
 * heartbeats.
 */
export function onLeaderTick(context: StepContext, leading: Leadership): void {
  const { state, nowMs } = context;
  abortOverdueHandover(context, leading);
  abortOverdueChange(context, leading);
  if (nowMs >= quorumDueMs(state, leading)) becomeFollower(context, state.term, undefined);
  else if (nowMs >= leading.heartbeatDueMs && hasFollowers(leading))
    startHeartbeatRound(context, leading);
}

/** Returns the time of the leader's next timer, or Infinity if it has none. */
export function nextLeaderTimerMs(state: RaftState, leading: Leadership): number {
  const { change, handover, heartbeatDueMs, hasDeferredWork } = leading;
  if (hasDeferredWork) return -Infinity;
  const deadlineMs = Math.min(change?.deadlineMs ?? Infinity, handover?.deadlineMs ?? Infinity);
  if (!hasFollowers(leading)) return deadlineMs;
  return Math.min(heartbeatDueMs, quorumDueMs(state, leading), deadlineMs);
}

function hasFollowers({ progress }: Leadership): boolean {
  for (const _ in progress) return true;
  return false;
}

/**
 * Returns when the leader must step down: one election timeout after its last contact with a quorum
 * (CheckQuorum, dissertation §6.2).
 */
function quorumDueMs({ settings, self, log }: RaftState, { progress }: Leadership): number {
  if (!settings.checkQuorum) return Infinity;
  const heardMs = jointQuorumValue(activeConfiguration(log).quorums, (node) =>
    node === self ? Infinity : (progress[node]?.heardMs ?? -Infinity),
  );
  return heardMs + settings.electionMs;
}
