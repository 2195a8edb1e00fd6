/*
 * Common ways in which a body contradicts its status. A signal never decides an outcome: it only
 * keeps dtest from recording `ok` or `fail` until the system file says what the response means.
 */
import type { Json, JsonObject } from '../../../core/json.ts';

export interface FailureSignal {
  /** A body pattern that matches the response, as source code for the error message. */
  readonly pattern: string;
  /** Whether it seems to report a missing key rather than an error. */
  readonly suggestsAbsence: boolean;
}

export interface SignalSearch {
  /** Dotted paths that the request reads with `->`, and whose meaning is therefore known. */
  readonly declaredPaths: readonly string[];
  /** A read may report a missing key. A conditional operation may name its result anything. */
  readonly kind: 'read' | 'conditional' | 'other';
}

const successFlag =
  /^(?:is_?)?(?:ok|success(?:ful)?|succeeded|status|result|done|committed|applied|accepted|ack|acknowledged|written|stored|saved|executed|processed)$/i;
const presenceFlag = /^(?:is_?|key_?)?(?:found|exists?|present)$/i;
const errorField =
  /^(?:(?:is|has)_?)?(?:err(?:ors?|no)?(?:_?(?:code|msg|message))?|exception|fail(?:ed|ure)|(?:wrong|not)_?leader|redirect|timed?_?out)$/i;
const statusField = /^(?:status(?:_?code)?|code|result|state|outcome|type|msg|message|reason)$/i;
const envelopeField = /^(?:results?|data|response|status|header|meta)$/i;

const maxPathLength = 40;

const noErrorText = /^(?:|0|ok|none|nil|<nil>|null|false|success|no[ _]?error)$/i;
const absenceText = /not[ _-]?(?:found|exist)|no[ _-]?(?:such[ _-]?)?key/i;
const failureText = anyOf(
  /^-?err/,
  /(?<![a-z])(?<!no[ _])(?:error|exception|fail(?:ed|ure)?|false|refused|rejected|denied|aborted|unavailable|mismatch|conflict|pending|queued|retry|redirect(?:ed)?|cannot|unable)(?![a-z])/,
  /(?:no|not|wrong)[ _-]?(?:the |a )?(?:leader|primary|master|quorum)/,
);
const indeterminateText =
  /timed?[ _-]?out|deadline|leadership (?:was )?lost|lost leadership|indeterminate|ambiguous|(?:outcome|result) (?:is )?unknown|unknown (?:outcome|result)/i;

const notLeaderText = anyOf(
  /(?<![a-z])(?:err)?(?:no|not|non|wrong|isn.t)[ _-]?(?:the |a )?(?:current |known |raft |cluster )?(?:leader|primary|master)(?!\w*"\s*:\s*(?:false|null|0|""))/,
  /leader (?:is )?(?:not (?:found|known|elected|available)|unknown)/,
  /^\W*(?:\d+ )?(?:ERR )?(?:MOVED|TRY|REDIRECT|READONLY|CLUSTERDOWN)\b/,
  /only (?:the )?(?:leader|primary|master)/,
);
const acknowledgmentLine = /^\W*(?:ok|success|stored|done|committed|ack|saved|written|true)\W*$/i;
const missingKeyText =
  /^\W*(?:err(?:or)?\W+)?(?:nil|null|none|(?:key[ _])?not[ _]?found|no such key)\W*$/i;

/** Combines alternatives into one expression that ignores case. */
export function anyOf(...patterns: readonly RegExp[]): RegExp {
  return new RegExp(patterns.map(({ source }) => source).join('|'), 'i');
}

/** Whether a node says that it does not lead. It may still have appended the write while it did. */
export function isNotLeaderText(text: string): boolean {
  return notLeaderText.test(text);
}

/**
 * Whether a line of a text response is one of the usual words for success, perhaps after a prompt.
 * In a sentence such as "not yet committed", the word proves nothing.
 */
export function isAcknowledgment(text: string): boolean {
  return text.split('\n').some((line) => acknowledgmentLine.test(line));
}

/** Whether a response of a text protocol says that a key has no value, and nothing else. */
export function isMissingKeyText(text: string): boolean {
  return missingKeyText.test(text);
}

/** Finds a sign of failure in the body of a response with a success status. */
export function findFailureSignal(body: Json, search: SignalSearch): FailureSignal | null {
  if (typeof body === 'object') return findInFields(body, search, '');
  const isRefusal = search.kind !== 'read' && body === false;
  return isRefusal || isFailureText(body) ? createSignal(JSON.stringify(body), body) : null;
}

/** Whether the text reports something, such as a timeout, after which a write may still commit. */
export function suggestsIndeterminate(text: string): boolean {
  // A field such as `"timeout": false` or `"timeoutMs": 500` reports nothing.
  return indeterminateText.test(text.replaceAll(/"[^"]*"\s*:(?!\s*true)/g, ''));
}

/** Whether an error seems to come from replication, which starts only after a node has accepted the write. */
export function mentionsReplication(text: string): boolean {
  return /commit|quorum|majority|replica|consensus|propose|proposal|internal/i.test(
    removeFieldNames(text),
  );
}

/** Returns JSON text without the names of its fields, which report nothing. */
export function removeFieldNames(json: string): string {
  return json.replaceAll(/"[^"]*"\s*:/g, '');
}

export function isHtml(text: string): boolean {
  return /^\s*<(?:!doctype\s+html|html|head|body|h1|title)\b/i.test(text);
}

/** Whether a 404 has the body of a router or proxy, which says nothing about the key. */
export function isRouterPage(text: string): boolean {
  const routerText =
    /\b(?:routes?|endpoint|handler|backend|upstream|leader)\b|^Cannot [A-Z]+ \/|\b(?:page|path|url) not found|(?:unknown|no such) (?:path|url)/i;
  return isHtml(text) || routerText.test(removeFieldNames(text));
}

function findInFields(body: Json, search: SignalSearch, prefix: string): FailureSignal | null {
  if (typeof body !== 'object' || body === null) return null;
  const isList = Array.isArray(body);
  // A batch API wraps the result of a single statement in a list. A longer list is data.
  if (isList && body.length > 1) return null;
  const signals = Object.entries(body as JsonObject).flatMap(([name, value = null]) => {
    const path = `${prefix}${name}`;
    if (search.declaredPaths.includes(path)) return [];
    if (isFailureField(name, value, search)) {
      return [createSignal(`{ ${JSON.stringify(name)}: ${JSON.stringify(value)} }`, value, name)];
    }
    const isEnvelope = (isList || envelopeField.test(name)) && path.length < maxPathLength;
    const inner = isEnvelope ? findInFields(value, search, `${path}.`) : null;
    if (inner === null) return [];
    const pattern = isList ? `[${inner.pattern}]` : `{ ${JSON.stringify(name)}: ${inner.pattern} }`;
    return [{ ...inner, pattern }];
  });
  return signals.find(({ suggestsAbsence }) => !suggestsAbsence) ?? signals[0] ?? null;
}

function isFailureField(name: string, value: Json, { kind }: SignalSearch): boolean {
  if (errorField.test(name)) return hasError(value);
  if (value === false) {
    if (kind === 'read' && presenceFlag.test(name)) return true;
    if (kind !== 'read' && /^(?:is_?)?(?:leader|primary)$/i.test(name)) return true;
    return kind === 'conditional' || successFlag.test(name);
  }
  // A `status` or `result` of 0 is a success code, whereas `ok: 0` is a flag.
  if (successFlag.test(name) && !statusField.test(name)) return value === 0 || value === 'false';
  if (typeof value === 'number') return /^(?:status|code)/i.test(name) && isErrorCode(value);
  return statusField.test(name) && isFailureText(value);
}

function hasError(value: Json): boolean {
  if (typeof value === 'string') return !noErrorText.test(value);
  if (typeof value !== 'object' || value === null) return Boolean(value);
  return Object.values(value as JsonObject).some((inner = null) => hasError(inner));
}

/** Services use 0, 1 or an HTTP status for success, so only these values are suspect. */
function isErrorCode(code: number): boolean {
  return code < 0 || (code >= 300 && code < 600);
}

function isFailureText(value: Json): boolean {
  if (typeof value !== 'string') return false;
  // Go prints the absence of an error like this.
  const text = value.replaceAll(/\berr(?:or)?\s*[=:]\s*(?:<nil>|(?:nil|null|none)\b)/gi, '');
  return failureText.test(text) || absenceText.test(value) || indeterminateText.test(value);
}

function createSignal(pattern: string, value: Json, name = ''): FailureSignal {
  const suggestsAbsence = presenceFlag.test(name) || absenceText.test(JSON.stringify(value));
  return { pattern, suggestsAbsence };
}
