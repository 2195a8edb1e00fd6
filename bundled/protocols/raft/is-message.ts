import { type Check, isBoolean, isCounter, isObject, isPositive, isString } from '../fields.ts';
import type { RaftMessage } from './messages.ts';

type Unchecked = Readonly<Record<string, unknown>>;

/** A snapshot must fit in one string. */
const maxSnapshotLength = 2 ** 29 - 32;

const areNames: Check = (value) =>
  Array.isArray(value) && value.length > 0 && value.every(isString);
const isConfiguration: Check = (value) =>
  isObject(value) &&
  areNames(value.members) &&
  (value.former === undefined || areNames(value.former));

/**
 * Returns whether an untrusted value has the fields, types and ranges of a Raft message. It runs for
 * every message, and a table of validators would take several times as long.
 */
export function isRaftMessage(value: unknown): value is RaftMessage {
  if (!isObject(value)) return false;
  const { term } = value;
  const kind = value.kind as RaftMessage['kind'];
  const isTermValid =
    kind === 'pre-vote-reply' || kind === 'heartbeat-reply' ? isCounter : isPositive;
  if (!isTermValid(term)) return false;
  switch (kind) {
    case 'heartbeat':
      return isCounter(value.commitIndex) && isCounter(value.round);
    case 'heartbeat-reply':
      return isCounter(value.round);
    case 'append':
      return isAppend(value, term);
    case 'append-reply':
      return isCounter(value.matchIndex);
    case 'append-refusal':
      return isAppendRefusal(value);
    case 'commit':
      return isCounter(value.index);
    case 'pre-vote':
      return isCounter(value.lastIndex) && isCounter(value.lastTerm);
    case 'vote':
      return isCounter(value.lastIndex) && isCounter(value.lastTerm) && isBoolean(value.handover);
    case 'pre-vote-reply':
    case 'vote-reply':
      return isBoolean(value.granted);
    case 'snapshot':
      return isSnapshot(value, term);
    case 'snapshot-reply':
      return isPositive(value.index) && isCounter(value.offset);
    case 'timeout-now':
      return true;
    default:
      kind satisfies never;
      return false;
  }
}

function isAppend(message: Unchecked, term: number): boolean {
  const { previousIndex, previousTerm, entries, commitIndex } = message;
  if (!isCounter(previousIndex) || !isCounter(previousTerm) || !isCounter(commitIndex))
    return false;
  return Array.isArray(entries) && areEntries(entries, previousTerm, term);
}

function isAppendRefusal({ previousIndex, hintIndex, hintTerm }: Unchecked): boolean {
  if (!isCounter(previousIndex) || !isCounter(hintIndex) || !isCounter(hintTerm)) return false;
  return hintIndex <= previousIndex;
}

function isSnapshot(message: Unchecked, term: number): boolean {
  const { index, indexTerm, configuration, size, offset, chunk } = message;
  if (!isPositive(index) || !isPositive(indexTerm) || !isConfiguration(configuration)) return false;
  if (!isCounter(size) || !isCounter(offset) || typeof chunk !== 'string') return false;
  return (
    indexTerm <= term &&
    size <= maxSnapshotLength &&
    offset + chunk.length <= size &&
    (chunk.length > 0 || size === 0)
  );
}

/** Terms never decrease along a log, and never exceed the leader's term. */
function areEntries(entries: readonly unknown[], previousTerm: number, term: number): boolean {
  let minTerm = previousTerm;
  for (const entry of entries) {
    if (!isObject(entry) || !isPositive(entry.term) || !('command' in entry)) return false;
    if (entry.term < minTerm) return false;
    if (entry.configuration !== undefined && !isConfiguration(entry.configuration)) return false;
    minTerm = entry.term;
  }
  return minTerm <= term;
}
