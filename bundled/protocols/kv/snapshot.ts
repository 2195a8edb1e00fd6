import type { Reply } from '../../../core/protocol/protocol.ts';
import { type KvMachine, emptyMachine, sizeOf } from './machine.ts';
import type { Session } from './sessions.ts';
import { isNatural } from '../fields.ts';

const header = 'dtest-kv-1';
const checksumLength = 8;
const refusals = new Set(['cas-mismatch', 'wrong-type', 'below-zero', 'overloaded']);

/**
 * Serializes the state as a byte string: header, key count, keys and values, session count,
 * sessions, checksum. Each field is written as `length:bytes`, so it may contain any byte. Map
 * insertion order depends only on the log, so equal logs give equal bytes, and sessions keep their
 * least-recently-used order.
 */
export function takeSnapshot(machine: KvMachine): string {
  const parts: string[] = [encodeField(header), encodeField(String(machine.values.size))];
  for (const [key, value] of machine.values) parts.push(encodeField(key), encodeField(value));
  parts.push(encodeField(String(machine.sessions.byId.size)));
  for (const [id, session] of machine.sessions.byId) {
    parts.push(encodeField(JSON.stringify([id, session.sequence, session.reply])));
  }
  const body = parts.join('');
  return body + computeChecksum(body, body.length);
}

/** Parses a snapshot. Throws with the offset and the reason if it is malformed. */
export function restoreSnapshot(bytes: string): KvMachine {
  const end = bytes.length - checksumLength;
  const checksum = end < 0 ? '' : computeChecksum(bytes, end);
  if (end < 0 || bytes.slice(end) !== checksum) {
    throw corruptionError(
      Math.max(end, 0),
      `a checksum of ${checksum}`,
      bytes.slice(Math.max(end, 0)),
    );
  }
  const reader: Reader = { bytes, at: 0, end };
  const found = nextField(reader);
  if (found !== header) throw corruptionError(0, header, found);
  const machine = emptyMachine();
  for (let left = nextCount(reader); left > 0; left--) {
    const key = nextField(reader);
    const value = nextField(reader);
    machine.values.set(key, value);
    machine.sizeBytes += sizeOf(key, value);
  }
  for (let left = nextCount(reader); left > 0; left--) {
    const [id, session] = nextSession(reader);
    machine.sessions.byId.set(id, session);
  }
  if (reader.at !== end)
    throw corruptionError(reader.at, 'the end', `${end - reader.at} bytes more`);
  return machine;
}

interface Reader {
  readonly bytes: string;
  at: number;
  readonly end: number;
}

function encodeField(bytes: string): string {
  return `${bytes.length}:${bytes}`;
}

function nextField(reader: Reader): string {
  const { bytes, at, end } = reader;
  let length = 0;
  let next = at;
  // A length has at most nine digits, since no string is longer than 2^29.
  for (; next < at + 9 && isDigit(bytes.charCodeAt(next)); next++) {
    length = length * 10 + bytes.charCodeAt(next) - zero;
  }
  if (next === at || bytes[next] !== ':' || next + 1 + length > end) {
    throw corruptionError(at, `a field of length:bytes before ${end}`, bytes.slice(at, at + 12));
  }
  reader.at = next + 1 + length;
  return bytes.slice(next + 1, reader.at);
}

const zero = 48;

function isDigit(code: number): boolean {
  return code >= zero && code < zero + 10;
}

function nextCount(reader: Reader): number {
  const at = reader.at;
  const text = nextField(reader);
  // Each item takes at least two bytes, which bounds the loop that follows.
  if (!/^\d{1,9}$/.test(text) || Number(text) > reader.end / 2)
    throw corruptionError(at, 'a count', text);
  return Number(text);
}

function nextSession(reader: Reader): [number, Session] {
  const at = reader.at;
  const text = nextField(reader);
  const parsed = parseJson(text);
  if (Array.isArray(parsed) && parsed.length === 3) {
    const [id, sequence, reply] = parsed as unknown[];
    if (isNatural(id) && isNatural(sequence) && isReply(reply)) return [id, { sequence, reply }];
  }
  throw corruptionError(at, 'a session as [id, sequence, reply]', text);
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text) as unknown;
  } catch {
    return undefined;
  }
}

/** Accepts only replies that the state machine can give to a write. */
function isReply(value: unknown): value is Reply {
  if (typeof value !== 'object' || value === null) return false;
  const { kind, value: result, reason } = value as Readonly<Record<string, unknown>>;
  // Only a transaction returns an array.
  if (kind === 'ok' && Array.isArray(result)) return isReplyValue(result);
  if (kind === 'ok') return result === null || Number.isSafeInteger(result);
  if (kind === 'unknown') return typeof reason === 'string';
  return kind === 'refused' && typeof reason === 'string' && refusals.has(reason);
}

/** Returns whether this is a valid result of a single command or a transaction. */
export function isReplyValue(value: unknown): boolean {
  if (Array.isArray(value)) return value.every(isValue);
  return isValue(value);
}

function isValue(value: unknown): boolean {
  return value === null || typeof value === 'string' || Number.isSafeInteger(value);
}

/** FNV-1a over the first `length` bytes. It detects corruption, not tampering. */
function computeChecksum(bytes: string, length: number): string {
  let hash = 0x811c9dc5;
  for (let at = 0; at < length; at++) hash = Math.imul(hash ^ bytes.charCodeAt(at), 0x01000193);
  return (hash >>> 0).toString(16).padStart(checksumLength, '0');
}

function corruptionError(at: number, expected: string, got: string): Error {
  return new Error(
    `expected ${expected} at byte ${at} of a key-value snapshot, got ${JSON.stringify(got.slice(0, 40))}; ` +
      'the snapshot is damaged or of another version: let the node fetch a new one from its peers',
  );
}
