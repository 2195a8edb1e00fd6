import type { ConsensusSnapshot } from '../consensus.ts';

/**
 * The leader's view of one follower.
 *
 * - `probe`: the point where the logs diverge is unknown. The leader sends one message at a time to
 *   find it.
 * - `replicate`: the logs match up to `matchIndex`. The leader pipelines up to `maxInflight`
 *   messages.
 * - `snapshot`: the follower needs compacted entries, and receives a snapshot one chunk at a time.
 */
export interface Progress {
  mode: 'probe' | 'replicate' | 'snapshot';
  /** The highest index known to be durably replicated on the follower. It never decreases. */
  matchIndex: number;
  /** The next entry to send. In `replicate` it runs ahead of what is acknowledged. */
  nextIndex: number;
  /** In `probe`: whether a message is in flight. */
  probing: boolean;
  /** In `replicate`: the last index of each in-flight message, oldest first. */
  inflight: number[];
  /** When the follower last made progress, or was sent a message while none was in flight. */
  lastProgressMs: number;
  /** The highest commit index sent to the follower. */
  sentCommitIndex: number;
  /** When the last message of this term arrived from the follower. */
  heardMs: number;
  /** The last heartbeat round that the follower acknowledged. */
  round: number;
  transfer: SnapshotTransfer | undefined;
}

/**
 * A snapshot being sent. The transfer keeps the same snapshot even if the leader compacts again.
 */
export interface SnapshotTransfer {
  readonly snapshot: ConsensusSnapshot;
  /** Number of characters that the follower has received. */
  offset: number;
  /** Whether a chunk is in flight. */
  isSent: boolean;
}

/**
 * Creates a new leader's replication state for one follower. It starts in probe mode, because the
 * logs probably match but that is not confirmed.
 */
export function createProgress(nextIndex: number, nowMs: number): Progress {
  return {
    mode: 'probe',
    matchIndex: 0,
    nextIndex,
    probing: false,
    inflight: [],
    lastProgressMs: nowMs,
    sentCommitIndex: 0,
    heardMs: nowMs,
    round: 0,
    transfer: undefined,
  };
}

/** Resets a follower's replication to probe mode, starting at `nextIndex`. */
export function probeFrom(progress: Progress, nextIndex: number): void {
  progress.mode = 'probe';
  progress.nextIndex = Math.max(nextIndex, progress.matchIndex + 1);
  progress.probing = false;
  progress.inflight = [];
  progress.transfer = undefined;
}

/**
 * Resets a follower's replication state if it has made no progress since `sinceMs`, so that
 * in-flight entries or snapshot chunks are presumed lost and sent again.
 */
export function retryIfStalled(progress: Progress, sinceMs: number): void {
  if (progress.lastProgressMs > sinceMs) return;
  if (progress.transfer !== undefined) progress.transfer.isSent = false;
  else if (progress.probing || progress.inflight.length > 0) {
    const nextIndex = progress.mode === 'probe' ? progress.nextIndex : progress.matchIndex + 1;
    probeFrom(progress, nextIndex);
  }
}

/** Records an acknowledgement up to `matchIndex`. Returns whether it advanced the match index. */
export function acknowledge(progress: Progress, matchIndex: number, nowMs: number): boolean {
  const hasAdvanced = matchIndex > progress.matchIndex;
  if (hasAdvanced) {
    progress.matchIndex = matchIndex;
    progress.lastProgressMs = nowMs;
  }
  if (matchIndex < progress.matchIndex) return false;
  progress.nextIndex = Math.max(progress.nextIndex, matchIndex + 1);
  while ((progress.inflight[0] ?? Infinity) <= matchIndex) progress.inflight.shift();
  const waitsForSnapshot = matchIndex < (progress.transfer?.snapshot.index ?? 0);
  if (!waitsForSnapshot) {
    if (progress.mode === 'snapshot') progress.nextIndex = matchIndex + 1;
    progress.mode = 'replicate';
    progress.probing = false;
    progress.transfer = undefined;
  }
  return hasAdvanced;
}
