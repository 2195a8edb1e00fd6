import type {
  Administration,
  Reply,
  Lookup,
  Request,
  Step,
  Transaction,
  Value,
  Write,
} from '../../../core/protocol/protocol.ts';
import { type Sessions, emptySessions, applyOnce, openSession } from './sessions.ts';

/**
 * The replicated key-value store: a deterministic state machine over byte strings (one character
 * per byte). Replicas that apply the same commands at the same indexes have the same state.
 */
export interface KvMachine {
  readonly values: Map<string, string>;
  readonly sessions: Sessions;
  /** Bytes of all keys and values, with `entryOverheadBytes` for each. */
  sizeBytes: number;
}

/** A command in the log: any client request that can modify the data. */
export type KvCommand = Exclude<Request, Administration | Lookup | { readonly op: 'get' }>;

/**
 * A snapshot must fit in one string, and V8 limits strings to 2^29 characters. Every replica
 * rejects a write that would grow the state beyond this size.
 */
export const maxSizeBytes = 2 ** 28;

/** Upper bound on an entry's overhead in a snapshot: two lengths and their separators. */
export const entryOverheadBytes = 24;

const done: Reply = { kind: 'ok', value: null };
const wrongType: Reply = { kind: 'refused', reason: 'wrong-type' };
const mismatch: Reply = { kind: 'refused', reason: 'cas-mismatch' };
const belowZero: Reply = { kind: 'refused', reason: 'below-zero' };
const full: Reply = { kind: 'refused', reason: 'overloaded' };
const noSession: Reply = { kind: 'refused', reason: 'no-session' };

/** Creates a key-value state machine without keys or sessions. */
export function emptyMachine(): KvMachine {
  return { values: new Map(), sessions: emptySessions(), sizeBytes: 0 };
}

export function readKey(machine: KvMachine, key: string): Reply {
  return { kind: 'ok', value: machine.values.get(key) ?? null };
}

/**
 * Applies the command at log index `index` to the key-value store and returns its reply. A write in
 * a client session takes effect at most once.
 */
export function applyCommand(machine: KvMachine, index: number, command: KvCommand): Reply {
  if (command.op === 'open-session') {
    openSession(machine.sessions, index);
    return { kind: 'ok', value: index };
  }
  const { session, sequence } = command;
  if (session === undefined && sequence === undefined) return write(machine, command);
  // A request with only one of the two would appear to be deduplicated, but would not be.
  if (session === undefined || sequence === undefined) return noSession;
  return applyOnce(machine.sessions, { session, sequence }, () => write(machine, command));
}

/** Executes the steps in order, and rolls all of them back if one is rejected. */
function executeTransaction(machine: KvMachine, steps: readonly Step[]): Reply {
  const before = new Map<string, string | undefined>();
  const values: Value[] = [];
  for (const step of steps) {
    if (step.op !== 'get' && !before.has(step.key)) {
      before.set(step.key, machine.values.get(step.key));
    }
    const reply = executeStep(machine, step);
    if (reply.kind !== 'ok') {
      rollBack(machine, before);
      return reply;
    }
    values.push(reply.value as Value);
  }
  return { kind: 'ok', value: values };
}

/** Restores the previous values. All keys are removed first, so that the size limit is not hit. */
function rollBack(machine: KvMachine, before: ReadonlyMap<string, string | undefined>): void {
  for (const key of before.keys()) remove(machine, key);
  for (const [key, value] of before) if (value !== undefined) put(machine, key, value);
}

function executeStep(machine: KvMachine, step: Step): Reply {
  return step.op === 'get' ? readKey(machine, step.key) : write(machine, step);
}

function write(machine: KvMachine, command: Write | Transaction): Reply {
  if (command.op === 'txn') return executeTransaction(machine, command.steps);
  const { key } = command;
  if (command.op === 'set') return put(machine, key, command.value) ? done : full;
  const current = machine.values.get(key);
  switch (command.op) {
    case 'cas':
      if ((current ?? null) !== command.from) return mismatch;
      return put(machine, key, command.to) ? done : full;
    case 'del':
      return { kind: 'ok', value: remove(machine, key) ? 1 : 0 };
    case 'append': {
      // Check before concatenating, because V8 throws if a string exceeds its length limit.
      if ((current?.length ?? 0) + command.value.length > maxSizeBytes) return full;
      const value = (current ?? '') + command.value;
      return put(machine, key, value) ? { kind: 'ok', value: value.length } : full;
    }
    case 'incr':
    case 'add': {
      const amount = command.op === 'incr' ? 1 : command.amount;
      const sum = (parseInteger(current ?? '0') ?? NaN) + amount;
      if (!Number.isSafeInteger(sum)) return wrongType;
      if (amount < 0 && sum < 0) return belowZero;
      return put(machine, key, String(sum)) ? { kind: 'ok', value: sum } : full;
    }
  }
}

function put(machine: KvMachine, key: string, value: string): boolean {
  const before = machine.values.get(key);
  const sizeBytes =
    machine.sizeBytes + sizeOf(key, value) - (before === undefined ? 0 : sizeOf(key, before));
  if (sizeBytes > maxSizeBytes) return false;
  machine.values.set(key, value);
  machine.sizeBytes = sizeBytes;
  return true;
}

function remove(machine: KvMachine, key: string): boolean {
  const before = machine.values.get(key);
  if (before === undefined) return false;
  machine.values.delete(key);
  machine.sizeBytes -= sizeOf(key, before);
  return true;
}

/** Estimates the size of a key-value entry in bytes. */
export function sizeOf(key: string, value: string): number {
  return key.length + value.length + entryOverheadBytes;
}

/** Parses a safe integer in Redis's format: no plus sign, leading zeros or spaces. */
function parseInteger(text: string): number | undefined {
  if (text.length > 17 || !/^(0|-?[1-9][0-9]*)$/.test(text)) return undefined;
  const number = Number(text);
  return Number.isSafeInteger(number) ? number : undefined;
}
