import { type ExactNumber, compareExact, isExactNumber } from '../core/exact-json.ts';
import type { OpEvent } from '../core/history/event.ts';
import type { Json } from '../core/json.ts';

/** A message in the log of one key, as a send or a poll reported it. */
export interface Message {
  readonly key: string;
  /** Null if the response has no offset. */
  readonly offset: ExactNumber | null;
  readonly value: Json;
}

export interface Send {
  readonly outcome: 'ok' | 'fail' | 'info';
  readonly message: Message;
  /** The completion of an acknowledged send; otherwise its invocation. */
  readonly event: OpEvent;
}

/** What the history shows of the log of one key. Values are identified by `valueKey`. */
export interface Log {
  readonly sends: Map<string | number, Send>;
  readonly polled: Set<string | number>;
  readonly valueAt: Map<ExactNumber, Json>;
  readonly offsetOf: Map<string | number, ExactNumber>;
  highestPolled: ExactNumber;
  /** The poll that returned the highest offset. */
  highestPoll?: OpEvent;
}

export function getOrCreateLog(logs: Map<string, Log>, key: string): Log {
  const known = logs.get(key);
  if (known !== undefined) return known;
  const log: Log = {
    sends: new Map(),
    polled: new Set(),
    valueAt: new Map(),
    offsetOf: new Map(),
    highestPolled: -Infinity,
  };
  logs.set(key, log);
  return log;
}

/** Maps each known offset of a log to the next one. Offsets can be arbitrarily far apart. */
export function linkOffsets({ valueAt }: Log): ReadonlyMap<ExactNumber, ExactNumber> {
  const offsets = [...valueAt.keys()].sort(compareExact);
  return new Map(offsets.map((offset, at) => [offset, offsets[at + 1] ?? Infinity]));
}

/** The messages of `["send", key, value]`, or of `["send", key, [offset, value]]` once acknowledged. */
export function listSentMessages({ phase, value }: OpEvent): readonly Message[] {
  return listArrays(value)
    .filter(([kind]) => kind === 'send')
    .map(([, key = null, sent = null]) => {
      const hasOffset = phase === 'ok' && Array.isArray(sent) && sent.length === 2;
      return toMessage(formatKey(key), hasOffset ? (sent as readonly Json[]) : [null, sent]);
    });
}

/** The messages of `["poll", {key: [[offset, value], …]}]`, in the order of the response. */
export function listPolledMessages({ value }: OpEvent): readonly Message[] {
  return listArrays(value).flatMap(([kind, logs]) => {
    if (kind !== 'poll' || typeof logs !== 'object' || logs === null) return [];
    return Object.entries(logs).flatMap(([key, pairs]) =>
      listArrays(pairs ?? null).map((pair) => toMessage(key, pair)),
    );
  });
}

/** Whether the event's value contains a `poll` micro-operation. */
export function hasPoll({ value }: OpEvent): boolean {
  return listArrays(value).some(([kind]) => kind === 'poll');
}

/** Whether the event is a successful poll whose messages were not recorded. */
export function lacksPollResult({ phase, value }: OpEvent): boolean {
  return (
    phase === 'ok' && listArrays(value).some((part) => part[0] === 'poll' && part.length === 1)
  );
}

/** Converts a key to a string, because polls report keys as the names of an object's fields. */
export function formatKey(key: Json): string {
  return typeof key === 'string' ? key : JSON.stringify(key);
}

function toMessage(key: string, [offset, value = null]: readonly Json[]): Message {
  return { key, offset: isExactNumber(offset) ? offset : null, value };
}

function listArrays(value: Json): readonly (readonly Json[])[] {
  if (!Array.isArray(value)) return [];
  return (value as readonly Json[]).filter((part): part is readonly Json[] => Array.isArray(part));
}
