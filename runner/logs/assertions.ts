import { type JsonObject, isObject } from '../../core/json.ts';
import type { NodeLog } from '../../checkers/log-patterns.ts';

// The Antithesis SDKs write one JSON object for each assertion to ANTITHESIS_SDK_LOCAL_OUTPUT.

const field = 'antithesis_assert';

/** An `Always` whose condition was false, or an `Unreachable` that was reached. */
export interface FailedAssertion {
  readonly message: string;
  /** Its file and line, if the SDK recorded them. */
  readonly location?: string;
}

/**
 * Parses a line of a log as the record of an assertion. Returns `passed` for one that shows no
 * failure, `unreadable` for a damaged one, and undefined for any other line.
 */
export function parseAssertion(
  line: string,
): FailedAssertion | 'passed' | 'unreadable' | undefined {
  const start = findRecord(line);
  if (start < 0) return undefined;
  const record = parseRecord(line.slice(start));
  if (record === undefined) return 'unreadable';
  const { hit, must_hit: mustHit, assert_type: type, condition, id, message = id } = record;
  if (typeof hit !== 'boolean' || typeof message !== 'string') return 'unreadable';
  // A record without a hit only announces the assertion.
  if (!hit || type === 'sometimes') return 'passed';
  if (type !== 'always' && type !== 'reachability') return 'unreadable';
  if ((type === 'always' ? condition : mustHit) === true) return 'passed';
  if (message === messageOfGoSdk) return 'passed';
  const { file, begin_line: number } = isObject(record.location) ? record.location : noLocation;
  const hasLocation = typeof file === 'string' && file !== '' && typeof number === 'number';
  return { message, ...(hasLocation && { location: `${file}:${number}` }) };
}

/**
 * Parses a line as the record of a `Sometimes` or a `Reachable`, which some run should satisfy. Returns
 * undefined for any other line.
 */
export function parseGoal(
  line: string,
): { readonly message: string; readonly hasHeld: boolean } | undefined {
  const start = findRecord(line);
  const record = start < 0 ? undefined : parseRecord(line.slice(start));
  if (record === undefined) return undefined;
  const { hit, must_hit: mustHit, assert_type: type, condition, id, message = id } = record;
  const isReachable = type === 'reachability' && mustHit === true;
  if (typeof message !== 'string' || (type !== 'sometimes' && !isReachable)) return undefined;
  return { message, hasHeld: hit === true && (isReachable || condition === true) };
}

/** Returns for each goal in the logs whether it has held. */
export function collectGoals(logs: readonly NodeLog[]): Record<string, boolean> {
  const goals = new Map<string, boolean>();
  for (const line of logs.flatMap(({ lines }) => [...lines])) {
    const goal = parseGoal(line);
    if (goal !== undefined && goals.get(goal.message) !== true)
      goals.set(goal.message, goal.hasHeld);
  }
  return Object.fromEntries(goals);
}

function findRecord(line: string): number {
  const fieldAt = line.indexOf(`"${field}"`);
  return fieldAt < 0 ? -1 : line.lastIndexOf('{', fieldAt);
}

const noLocation: JsonObject = {};

/** The Go SDK fails this at each start without cgo, which only its own platform needs. */
const messageOfGoSdk = 'Go application under test compiled with CGO enabled';

function parseRecord(text: string): JsonObject | undefined {
  try {
    const record = (JSON.parse(text) as JsonObject)[field];
    return isObject(record) ? record : undefined;
  } catch {
    return undefined;
  }
}
