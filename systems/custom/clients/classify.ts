/* Decides the outcome of an operation from its HTTP or gRPC response. `ok` and `fail` need certainty. */
import type { Op, Outcome } from '../../../core/history/event.ts';
import { type Json, isObject } from '../../../core/json.ts';
import type { IndeterminateReason } from '../../../core/history/reason.ts';
import {
  type ResponseRules,
  type ServiceResponse,
  ruleNames,
  matchesRule,
  substituteKey,
} from './response-rules.ts';
import {
  findFailureSignal,
  isHtml,
  isNotLeaderText,
  mentionsReplication,
  suggestsIndeterminate,
} from './failure-signals.ts';
import { type ParsedRequest, extractValues } from './http-requests.ts';
import {
  okOutcome,
  hasResult,
  indeterminateOutcome,
  isConditional,
  failOutcome,
  rejectedOutcome,
  formatError,
} from '../outcomes.ts';
import { getKey, isLookup } from './client-call.ts';

/** What a status means according to the specification of its protocol. */
export type StatusMeaning =
  | { readonly kind: 'success' | 'not-found' | 'mismatch' | 'refused' }
  | { readonly kind: 'indeterminate'; readonly reason: IndeterminateReason };

export interface Classification {
  readonly op: Op;
  readonly request: ParsedRequest;
  readonly client: ResponseRules & { readonly notDone?: readonly ServiceResponse['status'][] };
  readonly response: ServiceResponse;
  /** The parsed body, or undefined if it is not JSON. */
  readonly json: Json | undefined;
  readonly meaning: StatusMeaning;
  /** Why the response may concern something other than the key. Only a condition overrides it. */
  readonly caveat?: string | undefined;
  /** Set if the response certainly does not concern the key, so that `absent` cannot apply. */
  readonly isKeyLost?: boolean;
  /** Whether the request had a header such as `If-Match`. */
  readonly hasConditionHeader?: boolean;
  /** Set if the response is the protocol's own value for nothing, such as a nil reply of Redis. */
  readonly isNil?: boolean;
  /** Set if the protocol has no status for success, and the text is not a usual acknowledgment. */
  readonly isUnacknowledged?: boolean;
  /** Set if an error can look like a success, so that a text which is no value may be an error message. */
  readonly lacksStatus?: boolean;
  /** Describes the exchange at the start of an error message. */
  readonly summarize: () => string;
}

/** The other built-in operations whose result is JSON, besides lookups. Those of a custom workload may have none. */
const queries: ReadonlySet<string> = new Set(['add-and-get', 'acquire', 'watch', 'delete-watched']);

/**
 * Classifies a response as ok, failed or indeterminate, first by the rules in the user's system
 * file and then by the defaults. If a rule throws, the effect counts as unknown.
 */
export function classifyResponse(exchange: Classification): Outcome {
  const outcome = decideOutcome(exchange);
  const { op } = exchange.op;
  const isUnclearRead =
    (op === 'read' || op === 'dequeue') && outcome.phase !== 'ok' && outcome.reason === 'unclear';
  const unparsedResult = isUnclearRead ? findUnparsedResult(exchange) : undefined;
  if (unparsedResult === undefined) return outcome;
  const isUnparsed = unparsedResult !== '' && exchange.lacksStatus !== true;
  return { ...outcome, unparsedResult, ...(isUnparsed && { isUnparsed }) };
}

/** Returns what a read has found if that may be a text that a run wrote in place of a number. */
function findUnparsedResult(exchange: Classification): string | undefined {
  const { request, response, json, meaning, caveat, isUnacknowledged } = exchange;
  if (meaning.kind !== 'success' || caveat !== undefined) return undefined;
  try {
    if (
      findRule(
        exchange,
        ruleNames.filter((name) => name !== 'ok'),
      )
    )
      return undefined;
    // Only the Redis protocol has a reply that is empty and yet a value.
    if (json === undefined) return response.text || (isUnacknowledged === true ? '' : undefined);
    // Beside any other field, an empty string may only be the default of a response without a result.
    const fields = request.answers[0]?.condition === undefined ? 1 : 2;
    return readValue(exchange) === '' && countLeaves(json) === fields ? '' : undefined;
  } catch {
    return undefined;
  }
}

function countLeaves(json: Json | undefined): number {
  if (typeof json !== 'object' || json === null) return 1;
  return Object.values<Json | undefined>(json).reduce<number>(
    (sum, each) => sum + countLeaves(each),
    0,
  );
}

function decideOutcome(exchange: Classification): Outcome {
  try {
    return applyRules(exchange) ?? applyDefaults(exchange);
  } catch (error) {
    return indeterminateOutcome(
      exchange.op,
      'unclear',
      `${exchange.summarize()}; ${formatError(error)}`,
    );
  }
}

/**
 * Returns whether the node served the request, but the user's system file lacks a rule for
 * classifying the response.
 */
export function needsRule(outcome: Outcome): boolean {
  return 'needsCondition' in outcome;
}

function askForRule(exchange: Classification, advice: string): Outcome {
  const { op, response, summarize } = exchange;
  // A follower's refusal is certainly neither a success nor a missing key, so a run can do without.
  const isFollower = isNotLeaderText(response.text);
  if (isFollower && isLookup(op)) return reportNotLeader(exchange);
  const outcome = indeterminateOutcome(op, 'unclear', `${summarize()}; ${advice}`);
  return isFollower ? outcome : Object.assign(outcome, { needsCondition: true });
}

/** An `absent` condition for this response would turn each refusal into a lost write. */
function reportNotLeader({ op, summarize }: Classification): Outcome {
  return indeterminateOutcome(op, 'unclear', `${summarize()}; the node is not the leader`);
}

/** Finds the first of these conditions that matches: among the operation's, then the client's. */
export function findRule<Name extends keyof ResponseRules>(
  { op, request, client, response, json, isKeyLost }: Omit<Classification, 'summarize'>,
  names: readonly Name[],
): { readonly name: Name; readonly isForClient: boolean } | undefined {
  for (const conditions of [request.conditions, client]) {
    const isForClient = conditions === client;
    const canBeAbsent = isKeyLost !== true && (!isForClient || isLookup(op));
    const matched = names.find((name) => {
      const condition = conditions[name];
      if (condition === undefined || (name === 'absent' && !canBeAbsent)) return false;
      try {
        return matchesRule(condition, { response, json, key: getKey(op) });
      } catch (cause) {
        throw new Error(`the \`${name}\` condition threw an error`, { cause });
      }
    });
    if (matched !== undefined) return { name: matched, isForClient };
  }
  return undefined;
}

function applyRules(exchange: Classification): Outcome | null {
  const { op, summarize } = exchange;
  const matched = findRule(exchange, ruleNames);
  if (matched === undefined) return null;
  switch (matched.name) {
    case 'dataLoss':
      return indeterminateOutcome(op, 'data-loss', summarize());
    case 'indeterminate':
      return indeterminateOutcome(op, 'unclear', summarize());
    case 'absent':
      return hasResult(op) && !isConditional(op)
        ? okOutcome(op, null)
        : rejectedOutcome(op, summarize());
    case 'fail':
      return matched.isForClient
        ? failOutcome('refused', summarize())
        : rejectedOutcome(op, summarize());
    case 'ok':
      return createResult(exchange, readValue(exchange));
  }
}

function applyDefaults(exchange: Classification): Outcome {
  const { op, client, response, meaning, summarize } = exchange;
  if (meaning.kind === 'not-found' && isLookup(op) && op.op !== 'dequeue')
    return classifyMissingKey(exchange);
  if (exchange.isNil === true && isLookup(op)) return classifyMissingKey(exchange);
  if (client.notDone?.includes(response.status) === true)
    return failOutcome('refused', summarize());
  if (meaning.kind === 'success') return classifySuccess(exchange);
  const status = JSON.stringify(response.status);
  if (meaning.kind === 'indeterminate') {
    const advice =
      response.status === 202
        ? 'add `ok: 202` only if the operation has already taken effect by then'
        : `add \`fail: ${status}\` only if the operation never takes effect after this status`;
    return indeterminateOutcome(
      op,
      meaning.reason,
      op.op === 'read' ? summarize() : `${summarize()}; ${advice}`,
    );
  }
  const isMismatch = isConditional(op) && meaning.kind !== 'refused';
  if (suggestsIndeterminate(response.text) || (!isMismatch && mentionsReplication(response.text))) {
    return reportPossibleCommit(exchange);
  }
  // This status means that a condition in a header was false (RFC 9110, section 15.5.13). Without one,
  // it may be any refusal: gateways of RPC protocols send it for FAILED_PRECONDITION.
  const isFalseCondition = response.status === 412 && exchange.hasConditionHeader === true;
  if (op.op === 'cas' && isFalseCondition && !isNotLeaderText(response.text))
    return failOutcome('mismatch', summarize());
  if (isMismatch || op.op === 'read') return rejectedOutcome(op, summarize());
  // If the service misuses the status, this failure is the evidence of a false violation.
  const assumption = `counted as failed because of its status; if it can still take effect, add \`indeterminate: ${status}\``;
  return failOutcome('refused', `${summarize()}; ${assumption}`);
}

function reportPossibleCommit({ op, summarize }: Classification): Outcome {
  const advice = 'the operation may still take effect; if it cannot, add a `fail` condition';
  return indeterminateOutcome(
    op,
    'unclear',
    op.op === 'read' ? summarize() : `${summarize()}; ${advice}`,
  );
}

function classifyMissingKey(exchange: Classification): Outcome {
  const { op, request, client, response, caveat } = exchange;
  const status = JSON.stringify(response.status);
  if (exchange.isKeyLost === true) {
    return askForRule(exchange, `${caveat ?? ''}, so this is not a missing key`);
  }
  if ((request.conditions.absent ?? client.absent) !== undefined) {
    return askForRule(exchange, 'the response does not match the `absent` condition');
  }
  if (caveat === undefined) return okOutcome(op, null);
  return askForRule(
    exchange,
    `${caveat}; check the path, or add \`absent: ${status}\` if this is how the service reports a missing key`,
  );
}

function classifySuccess(exchange: Classification): Outcome {
  const { op, request, client, response, caveat } = exchange;
  if ((request.conditions.ok ?? client.ok) !== undefined) {
    return askForRule(
      exchange,
      'the response does not match the `ok` condition; add it to `ok`, `fail` or `absent`',
    );
  }
  const value = readValue(exchange);
  if (caveat !== undefined || isHtml(response.text)) {
    return askForRule(
      exchange,
      `${caveat ?? 'the response is an HTML page'}; check the path, or add an \`ok\` condition if this is a success`,
    );
  }
  if (isRefusal(exchange, value)) {
    const mayCommit = suggestsIndeterminate(response.text);
    return mayCommit ? reportPossibleCommit(exchange) : createResult(exchange, value);
  }
  const advice = findContradiction(exchange, value);
  if (advice !== null) return askForRule(exchange, advice);
  return exchange.isUnacknowledged === true
    ? askForRule(exchange, 'add an `ok` or `absent` condition that says what this response means')
    : okOutcome(op, value);
}

/** Says which condition to add if the body casts doubt on a success status. */
function findContradiction(exchange: Classification, value: Json): string | null {
  const { op, request, response, json } = exchange;
  if (request.pattern !== undefined) return null;
  // A custom operation may return `false` as its result.
  if (hasResult(op) && typeof json === 'boolean') return null;
  const isDeclared = hasResult(op) || value === true;
  const places = isDeclared ? request.answers : [];
  const signal = findFailureSignal(json === undefined ? response.text.trim() : json, {
    declaredPaths: places.flatMap(({ path, condition = path }) =>
      [path, condition].map((each) => substituteKey(each.join('.'), getKey(op))),
    ),
    kind: isLookup(op)
      ? 'read'
      : isConditional(op) && places.length === 0
        ? 'conditional'
        : 'other',
  });
  if (signal !== null) {
    if (isLookup(op) && signal.suggestsAbsence && value === null) return null;
    const pattern = `{ body: ${signal.pattern.length > 100 ? '…' : signal.pattern} }`;
    return isLookup(op)
      ? `the body reports a failure; add \`absent: ${pattern}\` if it means that there is no value, or an \`ok\` condition if it is a success`
      : `the body reports a failure; add \`fail: ${pattern}\` if it means that the operation never takes effect, or an \`ok\` condition if it is a success`;
  }
  const atValue = (request.answers[0]?.path ?? []).reduceRight(
    (inner, field) => `{ ${JSON.stringify(field)}: ${inner} }`,
    JSON.stringify(value),
  );
  if (isLookup(op) && value === '') {
    return `the value is an empty string; add \`absent: { body: ${atValue} }\` if it means that there is no value`;
  }
  const isStated = request.answers.length > 0 || json === 0;
  const isFalsy = value === 0 || value === '' || value === null;
  if (isConditional(op) && !hasResult(op) && isStated && isFalsy) {
    return `expected true or false; add \`fail: { body: ${atValue} }\` if it means that the operation was refused, or an \`ok\` condition if it is a success`;
  }
  return null;
}

/** Throws if the body lacks a value that the operation needs. */
function readValue({ op, request, response, json }: Classification): Json {
  const text = response.text.trim();
  const isScan = op.op === 'scan' && isLookup(op);
  // Protobuf's JSON and many Go services leave out an empty list. Any other field might be an error.
  const isEmptyObject = isObject(json) && Object.keys(json).length === 0;
  if (isScan && (response.status === 204 || isEmptyObject)) return [];
  if (request.pattern !== undefined) {
    const match = request.pattern.exec(text);
    if (match === null) throw new Error(`expected text that matches ${String(request.pattern)}`);
    const [whole, found = whole] = match;
    return request.codec.parse(found) ?? found;
  }
  if (request.answers.length === 0) {
    if (text === '') return null;
    // Identifiers such as UUIDs are often sent as plain text.
    if (json === undefined && op.op === 'generate' && /^(?=.*\d)[\w.:-]+$/.test(text)) return text;
    if (json === undefined && op.op !== 'generate' && !queries.has(op.op) && !isLookup(op))
      return null;
  }
  try {
    const [first = null, second = null] = extractValues(json, request, getKey(op));
    return isScan && request.answers.length > 1 ? pairUp(first, second) : first;
  } catch (error) {
    const condition = isLookup(op) && !isNotLeaderText(text) ? 'an `absent`' : 'a `fail`';
    const optional = request.answers.map(({ path }) => `${path.join('.')}?`).join(', ');
    const ifOmitted =
      isScan && optional !== ''
        ? ` write \`-> ${optional}\` if the service omits an empty list,`
        : '';
    throw new Error(
      `${formatError(error)}; check the request's \`->\`,${ifOmitted} or add ${condition} condition`,
    );
  }
}

/** Combines the keys and the values of a scan, for a request such as `-> rows.*.id, rows.*.data`. */
function pairUp(keys: Json, values: Json): Json {
  if (keys === null && values === null) return [];
  if (!Array.isArray(keys) || !Array.isArray(values) || keys.length !== values.length)
    throw new Error('expected a list of keys, and a list with as many values');
  return (keys as readonly Json[]).map((key, at) => [key, values[at] as Json]);
}

/** `false` is a refusal for a conditional operation, and for a write whose `->` points at it. */
function isRefusal({ op, request }: Classification, value: Json): boolean {
  return value === false && (isConditional(op) || (!hasResult(op) && request.answers.length > 0));
}

function createResult(exchange: Classification, value: Json): Outcome {
  const { op, summarize } = exchange;
  if (!isRefusal(exchange, value)) return okOutcome(op, value);
  if (op.op === 'cas' && mayBeRefusal(exchange)) return rejectedOutcome(op, summarize());
  return failOutcome(isConditional(op) ? 'mismatch' : 'refused', summarize());
}

/** Whether the `false` of a cas may have another cause than its comparison. */
function mayBeRefusal({ request, response, json }: Classification): boolean {
  if (request.mayRefuseWrites === true || isNotLeaderText(response.text)) return true;
  const declaredPaths = request.answers.map(({ path }) => path.join('.'));
  return (
    typeof json === 'object' && findFailureSignal(json, { declaredPaths, kind: 'other' }) !== null
  );
}
