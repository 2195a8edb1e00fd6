import { inspect } from 'node:util';
import type { Op, Outcome } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';
import type { IndeterminateReason, Reason } from '../../core/history/reason.ts';

/*
 * A wrong `fail` or `ok` reports a violation in a correct system. A change is therefore
 * indeterminate after any error, unless the protocol or the system file says otherwise.
 */

/** Operations without a result: their completion repeats the value of the invocation. */
const withoutResult = new Set([
  'write',
  'cas',
  'append',
  'add',
  'enqueue',
  'delete',
  'delete-range',
  'release',
  'guarded-write',
]);

/** Operations that the object's state can refuse, which a client reports as `false`. */
const conditional = new Set([
  'cas',
  'acquire',
  'release',
  'guarded-write',
  'renew-lease',
  'transfer',
]);

/**
 * Updates whose result is never a Boolean. A read may find `false`, and a custom operation may have
 * that result, so neither is listed.
 */
const withOtherResult = new Set([
  'increment',
  'generate',
  'change',
  'delete-watched',
  'put',
  'broadcast',
  'open-accounts',
  'txn',
  'txn-with-deletes',
]);

/** Whether this kind of operation returns a value. */
export function hasResult({ op }: Op): boolean {
  return !withoutResult.has(op);
}

/** Whether this kind of operation can be rejected because of the object's state, as a cas can. */
export function isConditional({ op }: Op): boolean {
  return conditional.has(op);
}

/** Whether the result is the `false` with which a conditional operation is rejected. */
export function isRejection(op: Op, result: unknown): boolean {
  return result === false && isConditional(op);
}

/** Whether a function has refused its operation, with a `false` that cannot be the result. */
export function isRefusal(op: Op, result: unknown): boolean {
  return result === false && (isConditional(op) || !hasResult(op) || withOtherResult.has(op.op));
}

/** Creates the outcome of an operation whose function has returned. */
export function returnedOutcome(op: Op, result: Json | undefined): Outcome {
  if (isRejection(op, result)) return failOutcome('mismatch', 'its state does not allow it');
  if (isRefusal(op, result)) return failOutcome('refused', 'its function returned false');
  return okOutcome(op, result);
}

/** Creates a successful outcome. An operation without a result keeps its input value. */
export function okOutcome({ op, value }: Op, result: Json | undefined): Outcome {
  return { phase: 'ok', value: withoutResult.has(op) ? value : (result ?? null) };
}

/** Creates the outcome of an operation that did not take effect, and never will. */
export function failOutcome(reason: Reason, why: string): Outcome {
  return { phase: 'fail', reason, error: why };
}

/**
 * Creates the outcome of an operation that was definitely rejected. For a cas, the likely reason is
 * a failed comparison, but the response does not prove that.
 */
export function rejectedOutcome({ op }: Op, why: string): Outcome {
  if (op !== 'cas') return failOutcome('refused', why);
  return { phase: 'fail', reason: 'mismatch', error: why, mayBeRefusal: true };
}

/**
 * Creates the outcome of an operation whose effect is unknown. A read changes nothing, so it is
 * recorded as failed.
 */
export function indeterminateOutcome(
  { op }: Op,
  reason: IndeterminateReason,
  why: string,
): Outcome {
  return op === 'read' ? failOutcome(reason, why) : { phase: 'info', reason, error: why };
}

/** Joins the messages of an error and its causes, since `fetch failed` alone explains nothing. */
export function formatError(error: unknown): string {
  const messages: string[] = [];
  let each = error;
  for (let depth = 0; each !== undefined && depth < 4; depth++) {
    const own =
      each instanceof Error ? each.message || getErrorCode(each) || each.name : stringify(each);
    if (!messages.some((word) => word.includes(own))) messages.push(own);
    each = each instanceof Error ? each.cause : undefined;
  }
  return messages.join(': ');
}

/** Returns a string unchanged, and any other value as JSON. */
export function stringify(value: unknown): string {
  return typeof value === 'string' ? value : JSON.stringify(value ?? null);
}

/** Formats any value of user code. Never throws, because recording must not change an outcome. */
export function formatRecorded(value: unknown): string {
  if (typeof value === 'string') return value;
  if (value instanceof Uint8Array) return Buffer.from(value).toString();
  if (value instanceof Error) return String(value);
  try {
    return JSON.stringify(value ?? null);
  } catch {
    return inspect(value, { breakLength: Infinity });
  }
}

export function getErrorCode(error: unknown): string {
  const { code } = (error ?? {}) as { readonly code?: unknown };
  return typeof code === 'string' ? code : '';
}
