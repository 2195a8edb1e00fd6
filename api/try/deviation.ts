import type { Outcome } from '../../core/event.ts';
import type { Json } from '../../core/json.ts';
import { sameData } from '../../core/same-data.ts';
import type { Change } from './finding.ts';
import type { ProbeStep, Expected } from './probe-cases.ts';

/** A response that differs from the expected one, with advice. */
export interface Deviation {
  readonly came: string;
  readonly expected: string;
  readonly next: string;
  readonly change?: Change;
}

/** Compares an outcome with the expected one. Returns null if they match. */
export function findDeviation(
  { op, value, wanted }: ProbeStep,
  outcome: Outcome,
): Deviation | null {
  const came = `${formatRequest(op, value)} → ${formatOutcome(outcome)}`;
  if ('needsCondition' in outcome) {
    // The client's error already says which condition is missing.
    return {
      came,
      expected: formatExpected(wanted),
      next: 'add the condition that this error names to the client, if that is what the response means',
      ...findConditionChange(op, outcome),
    };
  }
  if (wanted.kind === 'refused') {
    if (outcome.phase === 'fail') return null;
    return { came, expected: 'failure', next: adviceOnRefusal(outcome) };
  }
  const expected = formatExpected(wanted);
  const absence =
    op === 'read' && wanted.kind === 'answer' && wanted.value === null
      ? proposeAbsence(outcome)
      : null;
  if (absence !== null) return { came, expected, ...absence };
  if (outcome.phase !== 'ok') return { came, expected, next: adviceOnFailure(op, outcome) };
  if (matchesExpected(wanted, outcome.value)) return null;
  const path = findPath(getExpectedValue(wanted), outcome.value);
  const hasRequest = outcome.raw !== undefined && op === 'read';
  return {
    came,
    expected,
    next: adviceOnValue(getExpectedValue(wanted), outcome.value),
    ...(path !== null && hasRequest ? { change: { op, answer: path } } : {}),
  };
}

/** Finds the condition that the client's error suggests first. */
export function findConditionChange(op: string, outcome: Outcome): Pick<Deviation, 'change'> {
  const error = outcome.phase === 'ok' ? '' : outcome.error;
  const condition = /.*; (?:or |check the path, or )?add `((?:absent|fail): [^`…]+)`/s.exec(
    error,
  )?.[1];
  return condition === undefined ? {} : { change: { op, condition } };
}

/**
 * Proposes an `absent` condition from the response to a read of a missing key, if the client did not
 * understand it. A server error is no evidence of absence unless its body says so.
 */
function proposeAbsence(outcome: Outcome): Pick<Deviation, 'next' | 'change'> | null {
  const [, status = '', body = ''] =
    /(?:^|, then )(\d{3}) ((?:(?!, then ).)*)$/s.exec(outcome.raw?.response ?? '') ?? [];
  const phrase = /not[ _]?found|no such key|does(?: not|n.t) exist/i.exec(body)?.[0];
  if ((outcome.phase === 'ok' && outcome.value === null) || mentionsLeadership(outcome))
    return null;
  if (phrase !== undefined) {
    return {
      next: 'this is how the service reports a missing key: say so with an `absent` condition',
      change: { op: 'read', condition: `absent: { status: ${status}, body: /${phrase}/ }` },
    };
  }
  const field = /expected JSON with "([\w.]+)"/.exec(formatOutcome(outcome))?.[1];
  if (
    field === undefined ||
    status !== '200' ||
    !body.startsWith('{') ||
    /"error"\s*:\s*"[^"]/.test(body)
  )
    return null;
  const empty = /"(?!err|message|msg)(\w+)"\s*:\s*(?:""|null)/.exec(body)?.[1];
  if (empty !== undefined) {
    return {
      next: `the response has no \`${field}\`, but an empty \`${empty}\`. If that field holds the value of a key, select it`,
      change: { op: 'read', answer: empty },
    };
  }
  return {
    next: `if the service omits \`${field}\` only when a key has no value, mark the field as optional`,
    change: { op: 'read', answer: `${field}?` },
  };
}

/** Whether an operation did not succeed, and the response gives a leader or a quorum as the reason. */
export function mentionsLeadership(outcome: Outcome): boolean {
  if (outcome.phase === 'ok') return false;
  const text = outcome.raw?.response ?? outcome.error;
  return (
    /leader|quorum|majority|primary|\bMOVED\b|READONLY/i.test(text) &&
    !/not[ _]?found|no such key/i.test(text.replace(/leader[ _]not[ _]?found/i, ''))
  );
}

/** The advice if every node refuses an operation for lack of a leader or a quorum. */
export const noClusterAdvice =
  'every node reports that it is not the leader or has no quorum, so they have not formed a cluster: see their logs, the peers that they are given, and whether they find data of an earlier cluster outside `dataDir`';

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

/** Formats an outcome: `2`, `failed: connect ECONNREFUSED`, `indeterminate: …`. */
export function formatOutcome(outcome: Outcome): string {
  if (outcome.phase === 'ok') return formatValue(outcome.value);
  return `${outcome.phase === 'fail' ? 'failed' : 'indeterminate'}: ${outcome.error}`;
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
    return 'a rejected operation must not count as ok: respond with 409, return false, or throw DefiniteFailure';
  }
  return (
    'this response leaves the outcome indeterminate: let the service respond with 409 or false; ' +
    'add a `fail` condition, or throw DefiniteFailure, only if the operation can never take effect'
  );
}

function adviceOnFailure(
  op: string,
  outcome: Outcome & { readonly phase: 'fail' | 'info' },
): string {
  if (/: 404\b/.test(outcome.error)) return adviceOn404(op);
  if (/: 5\d\d\b/.test(outcome.error)) {
    return 'the service responded with a server error: see its log. If this is how it reports a missing key or a refusal, add an `absent` or a `fail` condition';
  }
  switch (outcome.reason) {
    case 'unreachable':
      return 'does the node listen on the port that `env` or `command` gives it?';
    case 'timeout':
      return 'check the log of the node; if it is only slow, raise --timeout';
    case 'mismatch':
      return op === 'cas'
        ? 'does the client send `from` and `to` in the right fields?'
        : 'does the service know a key that was never used before?';
    default:
      return `does the client send ${op} in the way that the service expects?`;
  }
}

/** A read of an unwritten key cannot distinguish a wrong path from a missing value. */
function adviceOn404(op: string): string {
  return `is the path of ${op} right, and does the service know a key that was never used before? A read that gets a 404 counts as no value, so its path may be wrong too`;
}

function adviceOnValue(wanted: Json, came: Json): string {
  const path = findPath(wanted, came);
  if (path !== null) {
    return `the value is at \`${path}\` in the response: end the request with \`-> ${path}\`, or return that`;
  }
  if (typeof wanted === 'number' && came === String(wanted)) {
    return 'a number came back as a string: write it as "{value}" in a JSON body, or send a plain body with the header `content-type: text/plain`; a client function must return it as it was written';
  }
  if (came === null) {
    return 'the update was acknowledged, but the read found no value: do both requests name the key in the way that the service expects?';
  }
  if (wanted === null && typeof came === 'object') {
    return 'select the value with `->`, as in `-> value?`, or describe this response with an `absent` condition';
  }
  if (typeof wanted === 'number' && came === wanted - 1) {
    return 'the read returned the previous value. If the request has a fixed request ID, version or timestamp, the service may ignore it as a duplicate: send a new one each time from a client function';
  }
  return 'does each key have a separate value, and does the client return that and nothing else?';
}

/**
 * The path of a value in a response, such as `data.value`. Null if it is absent or is the whole
 * response.
 */
export function findPath(wanted: Json, came: unknown, depth = 0): string | null {
  if (typeof came !== 'object' || came === null || depth > 4) return null;
  for (const [name, value] of Object.entries(came)) {
    if (sameData(value, wanted) || (typeof wanted === 'number' && value === String(wanted)))
      return name;
    const rest = findPath(wanted, value, depth + 1);
    if (rest !== null) return `${name}.${rest}`;
  }
  return null;
}
