import { isMicroOperation } from '../events/transactions.ts';
import {
  type HistoryEvent,
  type Key,
  type OpEvent,
  isFaultEvent,
} from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';

/** One value that an operation wrote or read. */
export interface Access {
  readonly key: Key | undefined;
  readonly value: Json;
}

/** The results of these operations do not depend on the state, so they cannot show a violation. */
const blindUpdates: ReadonlySet<string> = new Set([
  'write',
  'put',
  'append',
  'delete',
  'add',
  'remove',
  'enqueue',
  'push',
  'transfer',
  'broadcast',
  'send',
  'assign',
  'subscribe',
  'crash',
]);

/** Operations that add nothing to the state. An operation with any other name counts as a write. */
const reads: ReadonlySet<string> = new Set([
  'read',
  'get',
  'contains',
  'read-accounts',
  'watch',
  'dequeue',
  'pop',
  'drain',
]);

/** Whether an operation changes the state without returning anything about it, as a write does. */
export function isBlindUpdate(op: string): boolean {
  return blindUpdates.has(op);
}

/** Whether an operation returns something about the state without adding to it. */
export function isRead(op: string): boolean {
  return reads.has(op);
}

/** Lists the values that an invocation tries to write. */
export function listWrites(event: OpEvent): readonly Access[] {
  const { op, key, value } = event;
  if (hasMicroOperations(event)) return listMicroOperations(event, 'write');
  if (reads.has(op)) return [];
  const written = op === 'cas' && Array.isArray(value) ? (value as readonly Json[]).at(-1) : value;
  return [{ key, value: written ?? null }];
}

/** Lists the values that a successful operation read. */
export function listReads(event: OpEvent): readonly Access[] {
  const { op, key, value } = event;
  if (hasMicroOperations(event)) return listMicroOperations(event, 'read');
  return reads.has(op) ? [{ key, value }] : [];
}

/** Whether an event's value is a list of accesses to keys, such as `[["r", "x", 1]]`. */
export function hasMicroOperations({ op, value }: OpEvent): boolean {
  const mayHave = op === 'txn' || op === 'read' || op === 'write';
  return mayHave && Array.isArray(value) && value.length > 0 && value.every(isKeyAccess);
}

/** Kafka's sends have the same shape, but its polls do not; its checker reports unread messages. */
function isKeyAccess(part: unknown): boolean {
  return isMicroOperation(part) && part[0] !== 'send';
}

function listMicroOperations({ value }: OpEvent, wanted: 'read' | 'write'): readonly Access[] {
  return (value as readonly Json[])
    .filter(isMicroOperation)
    .filter(([kind]) => (kind === 'r' || kind === 'read' ? 'read' : 'write') === wanted)
    .map(([, key, own]) => ({
      key: typeof key === 'number' || typeof key === 'string' ? key : JSON.stringify(key),
      value: own,
    }));
}

/** Whether a result shows no value. */
export function isEmpty(value: Json): boolean {
  return value === null || value === '' || (Array.isArray(value) && value.length === 0);
}

/** Whether any event of an operation passes a test. */
export function someEvent(
  events: Iterable<HistoryEvent>,
  test: (event: OpEvent) => boolean,
): boolean {
  for (const event of events) if (!isFaultEvent(event) && test(event)) return true;
  return false;
}

/** Converts the events of operations, and keeps those of faults. */
export function* mapEvents(
  events: Iterable<HistoryEvent>,
  convert: (event: OpEvent) => OpEvent,
): Generator<HistoryEvent> {
  for (const event of events) yield isFaultEvent(event) ? event : convert(event);
}
