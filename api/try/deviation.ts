import type { Outcome } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';
import { sameData } from '../../core/collections/same-data.ts';
import { type TryCheck, quoteResponse, unknownCause } from './try-check.ts';
import type { ProbeStep, Expected } from './probe-cases.ts';
import { findPath } from './responses.ts';

/** Compares an outcome with the expected one. Returns null if they match. */
export function findDeviation(
  { op, value, wanted }: ProbeStep,
  outcome: Outcome,
): Pick<TryCheck, 'came' | 'expected' | 'next'> | null {
  const came = `${formatRequest(op, value)} → ${formatOutcome(outcome)}`;
  if (wanted.kind === 'refused' && !('needsCondition' in outcome)) {
    if (outcome.phase === 'fail' || 'failedAfterRedirect' in outcome) return null;
    return { came, expected: 'failure', next: adviceOnRefusal(outcome) };
  }
  const expected = formatExpected(wanted);
  if (outcome.phase !== 'ok') return { came, expected, next: adviceOnFailure(outcome) };
  if (matchesExpected(wanted, outcome.value)) return null;
  return { came, expected, next: adviceOnValue(getExpectedValue(wanted), outcome.value) };
}

/** Returns whether a result matches the expectation. Elements may be in any order. */
export function matchesExpected(wanted: Expected, value: Json): boolean {
  switch (wanted.kind) {
    case 'answer':
      return sameData(value, wanted.value);
    case 'elements':
      return (
        Array.isArray(value) && sameData([...(value as readonly Json[])].sort(), wanted.values)
      );
    default:
      return true;
  }
}

/** Formats a request: `write 1`, `cas from 1 to 2`, `read`. */
export function formatRequest(op: string, value: Json): string {
  if (op === 'cas') return `cas from ${(value as readonly Json[]).map(formatValue).join(' to ')}`;
  return value === null ? op : `${op} ${formatValue(value)}`;
}

/**
 * Formats an outcome: `2`, `failed: connect ECONNREFUSED`, `indeterminate: 500`. A response replaces
 * the client's error, whose advice has not been tried.
 */
export function formatOutcome(outcome: Outcome): string {
  if (outcome.phase === 'ok') return formatValue(outcome.value);
  const { error, raw, phase } = outcome;
  const redirect = /; the redirect (?:led|to) .*/s.exec(error)?.[0] ?? '';
  const isAnswered =
    raw?.response !== undefined && !['timeout', 'disconnected'].includes(outcome.reason);
  return `${phase === 'fail' ? 'failed' : 'indeterminate'}: ${isAnswered ? `${quoteResponse(outcome) ?? ''}${redirect}` : error}`;
}

/** Formats the outcome that `dtest try` expects of an operation. */
export function formatExpected(wanted: Expected): string {
  switch (wanted.kind) {
    case 'done':
      return 'ok';
    case 'refused':
      return 'failure';
    case 'answer':
      return formatValue(wanted.value);
    case 'elements':
      return `${formatValue(wanted.values)} in any order`;
  }
}

function getExpectedValue(wanted: Expected): Json {
  if (wanted.kind === 'answer') return wanted.value;
  return wanted.kind === 'elements' ? wanted.values : null;
}

function formatValue(value: Json): string {
  const text = JSON.stringify(value);
  return text.length <= 200 ? text : `${text.slice(0, 200)}…`;
}

/** Advice for an operation that had to fail, but succeeded or was indeterminate. */
function adviceOnRefusal(outcome: Outcome): string {
  if (outcome.phase === 'ok') {
    return 'the client reports a success. dtest does not know whether the service applied the operation, or the client misread a rejection';
  }
  return 'the client does not report a definite failure. Only if an operation never takes effect after this response, describe it with a `fail` condition, or throw DefiniteFailure';
}

function adviceOnFailure(outcome: Outcome): string {
  return 'needsCondition' in outcome
    ? 'no `ok`, `fail` or `absent` condition matches this response, and dtest does not know what it means'
    : unknownCause;
}

function adviceOnValue(wanted: Json, came: Json): string {
  const path = findPath(wanted, came);
  if (path !== null)
    return `the result has the expected value at \`${path}\`, but dtest compares the whole result`;
  if (typeof wanted === 'number' && came === String(wanted))
    return 'a number came back as a string, and the client must return it as it was written';
  return unknownCause;
}
