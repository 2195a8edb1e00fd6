import type { Json, JsonObject } from '../../../core/json.ts';
import { assertKnown } from '../../../core/options/nearest.ts';

// The package exports `ResponseRule` and `ResponseRules` as `Condition` and `Conditions`, so text
// that users read calls them conditions. They have nothing to do with the conditions of a verdict.

/** An HTTP status such as `503`, or the name of a gRPC status code such as `'ABORTED'`. */
type AnyStatus = number | string;

/** A response, as a predicate receives it. */
export interface ServiceResponse<Status = AnyStatus> {
  /** The HTTP status, or the name of the gRPC status. */
  readonly status: Status;
  /** The fields of the JSON body or gRPC message. Empty if the body is not a JSON object. */
  readonly body: JsonObject;
  /** The body as text. For a gRPC status other than `OK`, its message. */
  readonly text: string;
  /** HTTP headers or gRPC trailers, with lowercase names. */
  readonly headers: Readonly<Record<string, string | undefined>>;
}

/**
 * An object matches if each of its fields matches, and other fields are ignored. A regular
 * expression is searched for in the text. Any other value must be equal. `{key}` in the name of a
 * field stands for the key of the operation.
 */
export type BodyPattern =
  | null
  | boolean
  | number
  | string
  | RegExp
  | readonly BodyPattern[]
  | { readonly [field: string]: BodyPattern };

/** Matches a response that has one of the statuses and the body. */
export interface ResponsePattern<Status = AnyStatus> {
  readonly status?: Status | readonly Status[];
  readonly body?: BodyPattern;
}

/** Declared as a method, so that code for any status can take the conditions of either protocol. */
type Predicate<Status> = { test(response: ServiceResponse<Status>): unknown }['test'];

/** A status, a pattern, a predicate, or a list of conditions of which one must match. */
export type ResponseRule<Status = AnyStatus> =
  | Status
  | ResponsePattern<Status>
  | Predicate<Status>
  | readonly ResponseRule<Status>[];

/**
 * What the responses of a service mean. The conditions of an operation are tested before those of
 * the client, each in this order: `dataLoss`, `indeterminate`, `absent`, `fail`, `ok`.
 */
export interface ResponseRules<Status = AnyStatus> {
  /**
   * The operation took effect. If this is set, no other response is a success. Default: a success
   * status whose body reports no failure.
   */
  readonly ok?: ResponseRule<Status>;
  /**
   * The operation did not take effect, and never will. Default: a status that rejects the request,
   * such as most 4xx.
   */
  readonly fail?: ResponseRule<Status>;
  /**
   * The operation may have taken effect, or may still do so. Default: any response that is neither
   * a definite success nor a definite failure.
   */
  readonly indeterminate?: ResponseRule<Status>;
  /**
   * The key has no value, or the queue or range is empty. As a client option, it applies to `read`,
   * `scan` and `dequeue`. Default: a 404 or `NOT_FOUND` in response to a read or a scan.
   */
  readonly absent?: ResponseRule<Status>;
  /**
   * Stored data is gone for good, which makes the run invalid if a write to the key had been
   * acknowledged. Default: no response.
   */
  readonly dataLoss?: ResponseRule<Status>;
}

export const ruleNames = ['dataLoss', 'indeterminate', 'absent', 'fail', 'ok'] as const;

/**
 * Replaces `{key}` in a field name. Some services name a response field after the key: `{"17":
 * "value"}`.
 */
export function substituteKey(field: string, key: string): string {
  return field.replaceAll('{key}', () => key);
}

interface Candidate {
  readonly response: ServiceResponse;
  /** The parsed body, or undefined if it is not JSON. */
  readonly json: Json | undefined;
  readonly key: string;
}

/** Whether a response matches a user's condition. Throws if a predicate does. */
export function matchesRule(condition: ResponseRule, candidate: Candidate): boolean {
  const { response, json, key } = candidate;
  if (isList(condition)) return condition.some((each) => matchesRule(each, candidate));
  if (typeof condition === 'function') {
    const result = condition(response);
    if (result instanceof Promise) throw new Error('expected a boolean, got a promise');
    return Boolean(result);
  }
  if (typeof condition !== 'object') return condition === response.status;
  const { status, body } = condition;
  if (status !== undefined && ![status].flat().includes(response.status)) return false;
  if (body === undefined) return true;
  if (body instanceof RegExp) return matchesPattern(body, response.text.trim(), key);
  return body === response.text.trim() || matchesPattern(body, json, key);
}

function matchesPattern(pattern: BodyPattern, value: Json | undefined, key: string): boolean {
  if (value === undefined) return false;
  if (pattern instanceof RegExp) {
    // Unlike `test`, `search` keeps no state in a global expression.
    const text = typeof value === 'string' ? value : JSON.stringify(value);
    return value !== null && text.search(pattern) >= 0;
  }
  if (typeof pattern !== 'object' || pattern === null) return pattern === value;
  if (typeof value !== 'object' || value === null) return false;
  if (isList(pattern) && !(isList(value) && value.length === pattern.length)) return false;
  return Object.entries(pattern).every(([field, inner]) =>
    matchesPattern(inner, (value as JsonObject)[substituteKey(field, key)], key),
  );
}

function isList(value: unknown): value is readonly unknown[] {
  return Array.isArray(value);
}

/** Throws on a condition that would match every response or none, since it is a mistake. */
export function validateRules(
  conditions: ResponseRules,
  validateStatus: (status: unknown, where: string) => void,
): void {
  const validate = (condition: unknown, where: string): void => {
    if (condition === undefined || typeof condition === 'function') return;
    if (isList(condition)) {
      for (const each of condition) validate(each, where);
      return;
    }
    if (typeof condition !== 'object' || condition === null || condition instanceof RegExp) {
      validateStatus(condition, where);
      return;
    }
    const example = 'such as { body: { success: false } }';
    assertKnown(Object.keys(condition), ['status', 'body'], `${where} to be a pattern ${example}`);
    const { status, body } = condition as ResponsePattern;
    if (status === undefined && body === undefined) {
      throw new Error(`expected ${where} to have a status or a body, ${example}, got neither`);
    }
    for (const each of [status ?? []].flat()) validateStatus(each, where);
  };
  for (const name of ruleNames) validate(conditions[name], `\`${name}\``);
}
