// The built-in mapping: conventional field names and values. Names are compared after
// `normalizeName`, and the likelier name comes first.
import { type Json, isObject } from '../../core/json.ts';
import { type Role, formatValue } from './mapping.ts';
import { isZero } from './layout.ts';

/** Removes letter case and punctuation, so that `clientId`, `client_id` and `Client ID` are equal. */
export function normalizeName(name: string): string {
  // Compiling the Unicode classes takes milliseconds, and most names do not need them.
  if (/^[ -~]*$/.test(name)) return name.toLowerCase().replaceAll(/[^a-z\d]/g, '');
  return name.toLowerCase().replaceAll(/[^\p{L}\p{N}]/gu, '');
}

function splitWords(...lines: readonly string[]): readonly string[] {
  return lines.flatMap((line) => line.split(' ')).map((word) => word.replaceAll('-', ''));
}

const units = ['', ...splitWords('ns us µs ms s sec nanos micros millis seconds')];

function withUnits(names: readonly string[]): readonly string[] {
  return names.flatMap((name) => units.map((unit) => name + unit));
}

/** `start` becomes `start`, `start_time`, `t_start`, `start_ms`, `start_time_ns` and so on. */
function listTimeNames(stems: readonly string[]): readonly string[] {
  const suffixes = ['', 'time', 'timestamp', 'ts', 'at'];
  return withUnits(stems.flatMap((stem) => [...suffixes.map((end) => stem + end), `t${stem}`]));
}

/** `input` is also `input_value` and `input_val`. */
function withValueSuffix(line: string): readonly string[] {
  return ['', 'value', 'val'].flatMap((suffix) => splitWords(line).map((name) => name + suffix));
}

/** Jepsen's names. Using one of them is not a guess. */
export const standardNames: Readonly<Partial<Record<Role, string>>> = {
  process: 'process',
  type: 'type',
  operation: 'f',
  key: 'key',
  input: 'value',
  output: 'value',
  error: 'error',
  time: 'time',
  index: 'index',
  node: 'node',
};

const clientNames = splitWords(
  'process client client-id session session-id thread thread-id worker worker-id proc process-id pid',
  'connection connection-id conn tid goroutine caller client-name thread-name',
);
const operationIdNames = splitWords('op-id operation-id request-id call-id');

export const conventionalNames = {
  // An operation's own id can stand in for a process.
  process: [...clientNames, ...splitWords('actor user user-id'), ...operationIdNames, 'id'],
  type: splitWords('type phase event event-type kind state status stage action'),
  id: ['id'],
  operation: splitWords(
    'f op operation function func fn method command cmd action verb op-type op-name type kind',
  ),
  key: splitWords('key k register'),
  input: withValueSuffix('value val v args arg arguments input params data payload'),
  expected: withValueSuffix('from old expected expect prev previous compare'),
  replacement: withValueSuffix('to new desired next swap update'),
  output: withValueSuffix('result output out returned response resp answer reply res'),
  outcome: splitWords('outcome status status-code http-status'),
  error: splitWords('error err exception error-message'),
  start: listTimeNames(
    splitWords('call called invoke invoked inv invocation start started begin request'),
  ),
  end: listTimeNames(
    splitWords(
      'return returned ret complete completed completion end ended finish finished response res',
    ),
  ),
  duration: withUnits(splitWords('duration latency elapsed')),
  time: withUnits(splitWords('time timestamp ts at')),
  index: splitWords('index idx seq seq-no'),
  node: splitWords('node host server replica'),
} as const satisfies Record<Role, readonly string[]>;

/** The value inside a request or response object. */
export const nestedInputNames = splitWords('value val v data element item amount delta');
export const nestedOutputNames = splitWords('value val v result data element item');

/** Fields that are outcomes only if they contain nothing but outcome words. */
export const possibleOutcomeNames = splitWords('type phase event kind state stage action result');

/** An input object with one of these fields is a request, not a value. */
export const requestMarkers = [...conventionalNames.key, 'value', 'val'];

/** Diagnostic fields that do not affect the meaning of an operation. */
export const irrelevantNames: ReadonlySet<string> = new Set([
  ...conventionalNames.node,
  ...splitWords(
    'node-id server-id endpoint hostname leader term attempt attempts retries msg-id trace-id span-id',
    'debug exception trace stack-trace raw run run-id seed test',
  ),
]);

/**
 * Returns what a conventional field name suggests that the field holds (process, time, duration or
 * index), or undefined. Such a field is redundant if another field already provides that
 * information.
 */
export function findRedundantRole(name: string): Role | undefined {
  if (clientNames.includes(name) || operationIdNames.includes(name)) return 'process';
  return (['time', 'duration', 'index'] as const).find((role) =>
    conventionalNames[role].includes(name),
  );
}

/** Free text. It matters only if it is the sole source of an outcome or a value. */
export const commentNames: ReadonlySet<string> = new Set(
  splitWords(
    'message msg reason note notes remark remarks comment comments description detail details level logger',
  ),
);

/** Names that suggest a precondition or an expiry. */
export const conditionNames =
  /version|revision|^rev$|etag|expect|^cond|^if(?:match|not|none|absent)|^prev|^ttl|expiry|expire|expiration/;

/** Names that suggest a second part of the key. */
export const scopeNames: ReadonlySet<string> = new Set(
  splitWords('table namespace bucket collection database db tenant'),
);

/** Types of records that some programs write between their events. */
export const nonEventTypes: ReadonlySet<string> = new Set(
  splitWords('dump meta config log note comment'),
);

/** `return` means that a response arrived, without stating whether the operation succeeded. */
export type EventType = 'invoke' | 'ok' | 'fail' | 'info' | 'return';

/** The outcomes that a user can map a value to. */
export const outcomes = ['ok', 'fail', 'info', 'not-found'] as const;

/**
 * `refused` is a plain negative response, whose meaning depends on the operation. `none` carries no
 * information.
 */
export type OutcomeSignal = (typeof outcomes)[number] | 'refused' | 'none';

function tabulate<Meaning extends string>(
  words: Readonly<Partial<Record<Meaning, string>>>,
): ReadonlyMap<string, Meaning> {
  const entries = Object.entries(words) as [Meaning, string][];
  return new Map(
    entries.flatMap(([meaning, line]) => splitWords(line).map((word) => [word, meaning] as const)),
  );
}

const errorWords = 'error err exception';
const outcomeWords = {
  ok: 'ok okay success succeed succeeded successful ack acked committed',
  fail: 'fail failed failure reject rejected refused nack aborted abort assumed-fail',
  info: `info unknown timeout timed-out crash crashed indeterminate maybe ambiguous pending ${errorWords}`,
};
const returnWords =
  'return returned ret response responded resp respond reply replied complete completed completion done end ended finish finished result';
const notFoundWords =
  'not-found no-key err-no-key key-not-found err-not-found err-key-not-found no-such-key key-does-not-exist';

const typeValues = tabulate<EventType>({
  ...outcomeWords,
  invoke:
    'invoke invoked invocation inv call called request requested req start started begin begun began issue issued submit submitted',
  return: returnWords,
});

export type SignalTable = ReadonlyMap<string, OutcomeSignal>;

/** A field that names the outcome, in a word or as a successful HTTP status. */
export const statusValues: SignalTable = tabulate<OutcomeSignal>({
  ...outcomeWords,
  ok: `${outcomeWords.ok} ${returnWords} true 200 201 204`,
  refused: 'false',
  'not-found': notFoundWords,
});

/** Any other error leaves the outcome indeterminate. */
export const errorValues: SignalTable = tabulate<OutcomeSignal>({
  none: 'false ok nil none null 0',
  fail: 'err-version version-mismatch cas-mismatch mismatch precondition-failed',
  'not-found': notFoundWords,
});

/** An error that says that no answer arrived. Any other error of a read may be an answer: "no such key". */
export const transportError =
  /timed?.?out|deadline|context cancel|(?:^|service )unavailable|unreachable|(?:connection |conn)(?:refused|reset|closed|lost)|hang up|broken pipe|\beof\b/i;

/** The boolean fields that report an outcome, with what `true` asserts. */
export const outcomeFlags = tabulate({
  success: 'ok success succeeded applied swapped',
  presence: 'found exists',
  doubt: 'unknown indeterminate timeout timed-out partial-response persisted',
});

const flagValues = {
  success: statusValues,
  presence: tabulate<OutcomeSignal>({ none: 'true', 'not-found': 'false' }),
  doubt: tabulate<OutcomeSignal>({ info: 'true', none: 'false' }),
};

/** The `Op` numbers of the key-value model in Porcupine's tests and in courses that use it. */
export const porcupineOperations = { 0: 'get', 1: 'put', 2: 'append' } as const;

/** `Kind` of a `porcupine.Event`. */
export const porcupineKinds = { false: 'invoke', true: 'return' } as const;

/** Every field of the requests and responses of etcd's robustness tests. */
export const etcdNames: ReadonlySet<string> = new Set([
  'member-id',
  ...splitWords(
    'Type Range Txn LeaseGrant LeaseRevoke Defragment Compact Start End Limit KeysOnly Revision',
    'Conditions ExpectedRevision ExpectedVersion OperationsOnSuccess OperationsOnFailure Put Delete',
    'Key Value Hash LeaseID Failure Results KVs Count Deleted ModRevision Version ClientError Error',
    'PartialResponse Persisted PersistedRevision',
  ),
]);

/** Looks a value up regardless of letter case and punctuation, but keeps the sign of a number. */
export function lookUpValue<Meaning>(
  table: ReadonlyMap<string, Meaning>,
  value: Json | undefined,
): Meaning | undefined {
  if (typeof value === 'string') return table.get(value) ?? table.get(normalizeName(value));
  return typeof value === 'object' && value !== null ? undefined : table.get(formatValue(value));
}

/**
 * Returns the event type, such as an invocation or a completion, that a field's value names,
 * ignoring letter case and punctuation. Returns undefined for an unknown value.
 */
export function parseEventType(value: Json | undefined): EventType | undefined {
  return lookUpValue(typeValues, value);
}

/** Operations that have no input except a key. */
export const queries: ReadonlySet<string> = new Set(
  splitWords('read get dequeue pop drain generate'),
);

/** Operations that need an input. */
export const operationsWithInput: ReadonlySet<string> = new Set(
  splitWords('write put append add remove enqueue push cas transfer txn broadcast'),
);

/** Operations whose output is usually only an acknowledgement. */
export const updates: ReadonlySet<string> = new Set(
  splitWords('write put append add remove enqueue push cas delete'),
);

/** Operations that definitely had no effect if the response is negative. */
export const definiteRefusals: ReadonlySet<string> = new Set(
  splitWords('cas acquire release transfer enqueue push'),
);

/** The meanings of the values of an outcome field with this normalized name. */
export function findSignalTable(name: string): SignalTable {
  return flagValues[outcomeFlags.get(name) ?? 'success'];
}

/** Whether a field is an outcome, according to its normalized name and its values. */
export function isOutcomeField(name: string, values: readonly (Json | undefined)[]): boolean {
  const isFlag = values.length > 0 && values.every((value) => typeof value === 'boolean');
  return conventionalNames.outcome.includes(name) || (isFlag && outcomeFlags.has(name));
}

export function decidePhase(signal: OutcomeSignal, op: string): 'ok' | 'fail' | 'info' {
  switch (signal) {
    case 'refused':
      return definiteRefusals.has(op) ? 'fail' : 'info';
    case 'not-found':
      if (queries.has(op) || op === 'delete') return 'ok';
      return op === 'cas' ? 'fail' : 'info';
    case 'none':
      return 'ok';
    default:
      return signal;
  }
}

/**
 * Whether a value says only that an operation did not succeed. Jepsen's `fail` and words such as
 * `rejected` also say that it had no effect.
 */
export function isPlainNegative(value: Json | undefined): boolean {
  return /^(?:false|failed|failure|assumed-fail)$/i.test(formatValue(value));
}

/** Whether an outcome says that something went wrong, but not what. */
export function isVagueFailure(value: Json | undefined): boolean {
  return (
    isPlainNegative(value) || splitWords(errorWords).includes(formatValue(value).toLowerCase())
  );
}

/** After a server error, the outcome is indeterminate. Other statuses mean what the service decides. */
export function guessHttpOutcome(
  value: Json | undefined,
  op: string,
): 'info' | 'not-found' | undefined {
  const status = formatValue(value);
  if (status === '404' && queries.has(op)) return 'not-found';
  return /^5\d\d$/.test(status) ? 'info' : undefined;
}

/** Whether the output of an update says no more than that it succeeded. */
export function isAcknowledgement(output: Json): boolean {
  return (
    isZero(output) || (lookUpValue(statusValues, output) === 'ok' && typeof output !== 'number')
  );
}

const successFlags = ['ok', 'success', 'succeeded', 'applied', 'swapped'] as const;

/** Whether the result of an update is a negative response. */
export function isRefusal(value: Json): boolean {
  return value === false || (isObject(value) && successFlags.some((name) => value[name] === false));
}
