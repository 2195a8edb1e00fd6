import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Effect } from '../../../core/protocol/protocol.ts';
import { splitIntoBundles } from '../bundles.ts';
import { maxSizeBytes } from '../kv/index.ts';
import { sizeOfRequest } from '../replica/command.ts';
import type { RingMessage, BatchItem } from './messages.ts';
import { createSnapshot } from './records.ts';
import type { RingRecord, RingState } from './state.ts';

/**
 * Queues items to send to a node at the next flush. Without items, it queues an empty message that
 * serves as a heartbeat.
 */
export function enqueue({ outbox }: RingState, to: NodeId, ...items: BatchItem[]): void {
  const waiting = outbox.get(to);
  if (waiting === undefined) outbox.set(to, items);
  else waiting.push(...items);
}

/** Returns whether any records, messages or replies are buffered. */
export function needsFlush({ unwritten, outbox, replies }: RingState): boolean {
  return unwritten.length > 0 || outbox.size > 0 || replies.length > 0;
}

/**
 * Empties the buffers and returns the effects for the pending disk write, messages and replies. All
 * wait for the disk, because each key has only one copy.
 */
export function flush(state: RingState): Effect<RingMessage>[] {
  const { life, roster, calls, outbox } = state;
  const effects = state.unwritten.length === 0 ? [] : [write(state)];
  const [floor = state.numbers + 1] = calls.keys();
  for (const [to, all] of outbox) {
    for (const items of splitIntoBundles(all, sizeOf)) {
      effects.push({ kind: 'send', to, message: { life, floor, roster, said: items } });
    }
  }
  for (const { id, reply } of state.replies) effects.push({ kind: 'reply', id, reply });
  outbox.clear();
  state.replies = [];
  return effects;
}

function write(state: RingState): Effect<RingMessage> {
  const { unwritten: records, sinceSnapshot: since, settings } = state;
  state.unwritten = [];
  since.entries += records.length;
  for (const each of records) since.bytes += sizeOf(each);
  if (since.entries < settings.snapshotEntries && since.bytes < maxSizeBytes) {
    return { kind: 'persist', records };
  }
  Object.assign(since, { entries: 0, bytes: 0 });
  return { kind: 'compact', snapshot: createSnapshot(state), records: [] };
}

/** Estimates the size of a message or record from its keys and values. */
function sizeOf(part: BatchItem | RingRecord): number {
  if ('keys' in part) return part.keys?.length ?? 0;
  if ('request' in part) {
    return part.request.op === 'get' ? part.request.key.length : sizeOfRequest(part.request);
  }
  const value = part.kind === 'answer' && part.reply?.kind === 'ok' ? part.reply.value : null;
  return typeof value === 'string' ? value.length : 0;
}
