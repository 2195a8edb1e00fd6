import type { Administration, Lookup, Request, Step } from '../../../core/protocol/protocol.ts';
import type { KvCommand } from '../kv/index.ts';
import { isNatural, isStringArray } from '../fields.ts';

/** The requests that a replica can serve or forward. */
export type ReplicaRequest = Exclude<Request, Lookup>;

/**
 * A log entry: a client's command with a globally unique name, so that a proposer can tell whether
 * the command applied at an index is the one that it proposed.
 */
export interface NamedCommand extends CommandName {
  readonly request: KvCommand;
  /** The forward that carried it, if the sender replies to its client when it applies the entry. */
  readonly via?: { readonly boot: string; readonly number: number };
}

/**
 * `by` identifies the proposer by node, incarnation and term. A node leads a term in only one
 * incarnation, so the name is unique even if two incarnations get the same random id.
 */
export interface CommandName {
  readonly by: string;
  readonly number: number;
}

/** Returns whether two command identifiers have the same origin and number. */
export function isSameCommandName(one: CommandName, other: CommandName): boolean {
  return one.number === other.number && one.by === other.by;
}

/**
 * Returns whether a log entry, which may come from another node, is a valid state machine command
 * tagged with its origin and number. Every replica treats an invalid one as a no-op.
 */
export function isNamedCommand(value: unknown): value is NamedCommand {
  if (typeof value !== 'object' || value === null) return false;
  const { by, number, request } = value as Readonly<Record<string, unknown>>;
  if (typeof by !== 'string' || !isNatural(number) || !isRequest(request)) return false;
  return request.op !== 'get' && !isAdministration(request);
}

/** Returns whether a log entry may affect the key. */
export function mayAffectKey(value: unknown, key: string): boolean {
  if (!isNamedCommand(value)) return false;
  const { request } = value;
  if (request.op === 'txn') return request.steps.some((step) => step.key === key);
  return 'key' in request && request.key === key;
}

/**
 * Returns whether the request is a membership change or leadership transfer, which the consensus
 * protocol handles.
 */
export function isAdministration(request: ReplicaRequest): request is Administration {
  return request.op === 'members' || request.op === 'transfer';
}

/** Whether an untrusted value is a valid client request. */
export function isRequest(value: unknown): value is ReplicaRequest {
  if (typeof value !== 'object' || value === null) return false;
  const request = value as Readonly<Record<string, unknown>>;
  if (request.op === 'open-session') return true;
  if (request.op === 'transfer') return typeof request.to === 'string';
  if (request.op === 'members') return isStringArray(request.nodes);
  if (request.op === 'get') return isByteString(request.key);
  if (!isInSession(request)) return false;
  return request.op === 'txn' ? isStepArray(request.steps) : isWrite(request);
}

function isStepArray(value: unknown): boolean {
  return Array.isArray(value) && value.every(isStep);
}

function isStep(value: unknown): value is Step {
  if (typeof value !== 'object' || value === null) return false;
  const step = value as Readonly<Record<string, unknown>>;
  return step.op === 'get' ? isByteString(step.key) : isWrite(step);
}

function isWrite(request: Readonly<Record<string, unknown>>): boolean {
  if (!isByteString(request.key)) return false;
  switch (request.op) {
    case 'set':
    case 'append':
      return isByteString(request.value);
    case 'cas':
      return (request.from === null || isByteString(request.from)) && isByteString(request.to);
    case 'add':
      return Number.isSafeInteger(request.amount);
    default:
      return request.op === 'del' || request.op === 'incr';
  }
}

function isInSession({ session, sequence }: Readonly<Record<string, unknown>>): boolean {
  return (
    (session === undefined || isNatural(session)) && (sequence === undefined || isNatural(sequence))
  );
}

function isByteString(value: unknown): value is string {
  return typeof value === 'string' && !/[^\0-\xff]/.test(value);
}

/**
 * Returns whether a request is safe to retry: a read, opening a session (a duplicate is never
 * used), or a write in a session.
 */
export function isIdempotent(request: ReplicaRequest): boolean {
  if (isAdministration(request)) return false;
  return (
    request.op === 'get' ||
    request.op === 'open-session' ||
    (request.session !== undefined && request.sequence !== undefined)
  );
}

/** Estimates the command's size in the log. */
export function sizeOfRequest(request: KvCommand): number {
  if (request.op === 'open-session') return baseBytes;
  if (request.op === 'txn') {
    return request.steps.reduce((sum, step) => sum + sizeOfStep(step), baseBytes);
  }
  return sizeOfStep(request);
}

function sizeOfStep(request: Step): number {
  const value = request.op === 'cas' ? request.to : 'value' in request ? request.value : '';
  return baseBytes + request.key.length + value.length;
}

const baseBytes = 64;
