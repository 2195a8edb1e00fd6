import { scheduleTickBy } from './call.ts';
import { resolveTransaction } from './resolution.ts';
import type { ShardMachine } from './shard.ts';
import type { OpenParts, StepContext } from './state.ts';

/**
 * Tracks how long each transaction has been unresolved on this node, and how long recovered ones
 * were blocked.
 */
export function trackOpenParts(context: StepContext): void {
  const { state } = context;
  for (const [shard, { replica }] of state.groups.entries()) {
    const open = state.open[shard];
    if (open === undefined || open.appliedIndex === replica.appliedIndex) continue;
    open.appliedIndex = replica.appliedIndex;
    updateOpenParts(context, open, replica.machine as ShardMachine);
  }
}

function updateOpenParts(
  context: StepContext,
  { byId }: OpenParts,
  { prepared, committed }: ShardMachine,
): void {
  const { state, nowMs } = context;
  for (const [id, part] of byId) {
    if (prepared.has(id)) continue;
    if (part.isRecovered) countBlocked(context, nowMs - part.sinceMs);
    part.isRecovered = false;
    if (!committed.has(id)) byId.delete(id);
  }
  for (const id of [...prepared.keys(), ...committed.keys()]) {
    if (byId.has(id)) continue;
    byId.set(id, { sinceMs: nowMs, isRecovered: false });
    scheduleTickBy(context, nowMs + state.settings.recoverMs);
  }
}

function countBlocked({ state: { counters } }: StepContext, blockedMs: number): void {
  counters.partsRecovered += 1;
  counters.blockedMs += Math.round(blockedMs);
  counters.longestBlockedMs = Math.max(counters.longestBlockedMs, Math.round(blockedMs));
}

/**
 * Resolves overdue transactions on the shards that this node leads, since their coordinator may be
 * dead. If it is alive, at worst an undecided transaction is aborted.
 */
export function recoverParts(context: StepContext): void {
  const { state, nowMs } = context;
  const { recoverMs } = state.settings;
  for (const [shard, { byId }] of state.open.entries()) {
    const replica = state.groups[shard]?.replica;
    if (replica === undefined || byId.size === 0) continue;
    const { prepared, committed } = replica.machine as ShardMachine;
    for (const [id, part] of byId) {
      const dueMs = part.sinceMs + recoverMs;
      if (dueMs > nowMs || !replica.view.leading) {
        // A follower may be the leader by then.
        scheduleTickBy(context, Math.max(dueMs, nowMs + recoverMs / 2));
        continue;
      }
      const others = committed.get(id);
      const home = others === undefined ? prepared.get(id)?.home : shard;
      scheduleTickBy(context, nowMs + recoverMs);
      if (home === undefined || state.resolutions.has(id)) continue;
      part.isRecovered = others === undefined;
      if (others !== undefined)
        resolveTransaction(context, { id, home, outcome: 'commit', left: others, isForAll: true });
      else
        resolveTransaction(context, {
          id,
          home,
          outcome: 'unknown',
          left: [shard],
          isForAll: false,
        });
    }
  }
}
