import type { Reply } from '../../../core/protocol/protocol.ts';

/**
 * Client sessions (Ongaro, dissertation §6.3): each client's last sequence number and reply, so
 * that a retried write is applied once. The table is part of the replicated state and depends only
 * on the log, so all replicas agree on which writes are duplicates.
 */
export interface Sessions {
  /** Sessions by id, least recently used first. */
  readonly byId: Map<number, Session>;
}

export interface Session {
  /** Sequence number of the last applied write; 0 before the first. */
  readonly sequence: number;
  /** The reply to that write. */
  readonly reply: Reply;
}

/** Beyond this many sessions, the least recently used one (in log order) is evicted. */
export const maxSessions = 10_000;

/** Limit on a cached transaction reply. Snapshots have room for this much per session. */
const maxCachedReplyBytes = 2 ** 14;

const newSession: Session = { sequence: 0, reply: { kind: 'ok', value: null } };

/** Creates an empty table of client sessions. */
export function emptySessions(): Sessions {
  return { byId: new Map() };
}

/**
 * Opens a client session whose id is the log index, and evicts the least recently used one if there
 * are too many. Recency is measured in log order, never by a clock: replicas with different clocks
 * would evict different sessions and then disagree on which writes are duplicates.
 */
export function openSession(sessions: Sessions, id: number): void {
  sessions.byId.set(id, newSession);
  if (sessions.byId.size <= maxSessions) return;
  const oldest = sessions.byId.keys().next();
  if (oldest.done !== true) sessions.byId.delete(oldest.value);
}

/**
 * Applies a write at most once. A duplicate of the last write gets the cached reply, so a failed
 * cas stays failed. The outcome of an older write is unknown.
 */
export function applyOnce(
  sessions: Sessions,
  request: { readonly session: number; readonly sequence: number },
  apply: () => Reply,
): Reply {
  const last = sessions.byId.get(request.session);
  if (last === undefined) return { kind: 'refused', reason: 'no-session' };
  const isNew = request.sequence > last.sequence;
  const reply = isNew ? apply() : last.reply;
  const now = isNew ? { sequence: request.sequence, reply: cacheableReply(reply) } : last;
  // Deleting and reinserting marks the session as most recently used.
  sessions.byId.delete(request.session);
  sessions.byId.set(request.session, now);
  if (request.sequence >= last.sequence) return reply;
  return {
    kind: 'unknown',
    reason: `stale duplicate: session ${request.session} is at ${last.sequence}, this is ${request.sequence}`,
  };
}

/** Returns the reply to cache. A long reply is not cached, so a retry gets `unknown`. */
function cacheableReply(reply: Reply): Reply {
  if (reply.kind !== 'ok' || !Array.isArray(reply.value)) return reply;
  if (JSON.stringify(reply.value).length <= maxCachedReplyBytes) return reply;
  return { kind: 'unknown', reason: 'the answer was too long to be kept' };
}
