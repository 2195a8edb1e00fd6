// Reads the operations of `jepsen.tests.kafka`. Each `send`, `poll` and `txn` is one transaction.
import { type ExactNumber, isExactNumber } from '../../core/exact-json.ts';
import type { OpEvent } from '../../core/history/event.ts';
import type { Operation } from '../../core/history/history.ts';
import type { Json } from '../../core/json.ts';
import { outcomeOf } from '../violations.ts';
import { formatValue, sameValue } from '../models/value.ts';

export const kafkaOperations: readonly string[] = [
  'send',
  'poll',
  'txn',
  'assign',
  'subscribe',
  'crash',
  'debug-topic-partitions',
];

/** A message in the log of one key, as a send or a poll reported it. */
export interface Message {
  readonly key: string;
  /** Null if the response has no offset. */
  readonly offset: ExactNumber | null;
  readonly value: Json;
}

/** One operation. Those that only change a consumer, such as `assign`, have no sends and no polls. */
export interface Transaction {
  readonly invoke: OpEvent;
  /** The completion, or the invocation if the operation never completed. */
  readonly event: OpEvent;
  readonly outcome: 'ok' | 'fail' | 'info';
  readonly sends: readonly Message[];
  /** The messages of each poll, in the order of the response. Null if no result was recorded. */
  readonly polls: readonly (readonly Message[] | null)[];
}

/**
 * Parses an operation. A transaction that failed or timed out may still have recorded offsets and
 * polled messages, if it got as far as its commit.
 */
export function parseTransaction(operation: Operation): Transaction {
  const { invoke, complete: event = invoke } = operation;
  const outcome = outcomeOf(operation);
  const requested = listArrays(invoke.value);
  const answered = listArrays(event.value);
  const steps = answered.length > 0 ? answered : requested;
  const sends: Message[] = [];
  const polls: (readonly Message[] | null)[] = [];
  for (const [at, [kind, argument = null, sent = null]] of steps.entries()) {
    if (kind === 'poll') polls.push(parsePollResult(argument));
    if (kind !== 'send') continue;
    // A message may itself be a pair. Without a success, only a changed value contains an offset.
    const isAnswered = outcome === 'ok' || !sameValue(sent, requested[at]?.[2] ?? null);
    const hasOffset = isAnswered && Array.isArray(sent) && sent.length === 2;
    const pair = hasOffset ? (sent as readonly Json[]) : [null, sent];
    sends.push(toMessage(formatKey(argument), pair));
  }
  return { invoke, event, outcome, sends, polls };
}

/** Lists the messages of all polls of a transaction. */
export function listPolledMessages({ polls }: Transaction): readonly Message[] {
  return polls.flatMap((messages) => messages ?? []);
}

/** Returns the keys of an `assign` or a `subscribe`, or null for any other operation. */
export function parseAssignment({ invoke: { op, value } }: Transaction): Set<string> | null {
  if (op !== 'assign' && op !== 'subscribe') return null;
  return new Set(Array.isArray(value) ? (value as readonly Json[]).map(formatKey) : []);
}

export function describeMessage({ key, offset, value }: Message): string {
  return `${formatValue(value)}${offset === null ? '' : ` at offset ${offset}`} of key ${key}`;
}

/** Parses `{key: [[offset, value], …]}`. */
function parsePollResult(logs: Json): readonly Message[] | null {
  if (typeof logs !== 'object' || logs === null) return null;
  return Object.entries(logs).flatMap(([key, pairs]) =>
    listArrays(pairs ?? null).map((pair) => toMessage(key, pair)),
  );
}

/** Converts a key to a string, because polls report keys as the names of an object's fields. */
function formatKey(key: Json): string {
  return typeof key === 'string' ? key : JSON.stringify(key);
}

function toMessage(key: string, [offset, value = null]: readonly Json[]): Message {
  return { key, offset: isExactNumber(offset) ? offset : null, value };
}

function listArrays(value: Json): readonly (readonly Json[])[] {
  if (!Array.isArray(value)) return [];
  return (value as readonly Json[]).filter((part): part is readonly Json[] => Array.isArray(part));
}
