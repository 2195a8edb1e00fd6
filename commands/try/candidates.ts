// cspell:ignore succe
/*
 * Derives `ok` and `absent` conditions from responses. A response that may report an error yields
 * none, even if the operation worked: under faults, the same words may mean that it did not.
 */
import { type Json, isObject, tryParseJson } from '../../core/json.ts';
import {
  anyOf,
  findFailureSignal,
  isNotLeaderText,
  removeFieldNames,
  suggestsIndeterminate,
} from '../../systems/custom/clients/failure-signals.ts';
import { type RawResponse, escapeText, saysAbsent, toPattern } from './responses.ts';

/** A response, and the response to a read that returned a value. Their common lines say nothing. */
export interface Sample {
  readonly response: RawResponse;
  readonly reference: RawResponse | undefined;
}

const maxPatternLength = 500;
const maxForms = 3;
const successWord =
  /(?<![a-z])(?:ok|succe[a-z]+|stored|done|committed|saved|written|ack|acknowledged)(?![a-z])/i;
const negation = /(?<![a-z])(?:not|never|unsuccessful\w*|uncommitted|partial\w*|invalid)\b|n't\b/i;
const outageText = anyOf(
  /unavailable|unreachable|refused|denied|unauthorized|command not found|no such file/,
  /(?:no|lost|without) (?:quorum|majority)|(?:quorum|majority) (?:not|fail)/,
  /(?:not|failed to|unable to) (?:connect|reach)/,
);
/** These say that the request was not served, whatever the body is. */
const outageStatuses = new Set([401, 403, 405, 408, 429, 502, 503, 504]);

function hasSuccessWord(text: string): boolean {
  return successWord.test(text);
}

/** Whether a response has a word for success of its own, and no sign of an error. */
export function statesSuccess(sample: Sample): boolean {
  return mayMeanSuccess(sample) && listOwnLines(sample).some(hasSuccessWord);
}

/** Whether nothing in the response to a write reports an error, a refusal, or unfinished work. */
function mayMeanSuccess(sample: Sample): boolean {
  const { status = 0 } = sample.response;
  const text = listOwnLines(sample).join('\n');
  if (reportsOutage(text) || negation.test(removeFieldNames(text))) return false;
  if (findFailureSignal(toJson(text), { declaredPaths: [], kind: 'other' }) !== null) return false;
  return isSuccessStatus(status);
}

/** Whether the response to a read says that there is no value, or at least reports no error. */
export function mayMeanAbsence(sample: Sample): boolean {
  const { status = 0 } = sample.response;
  const text = listOwnLines(sample).join('\n');
  if (reportsOutage(text) || outageStatuses.has(status)) return false;
  if (saysAbsent(text)) return true;
  const signal = findFailureSignal(toJson(text), { declaredPaths: [], kind: 'read' });
  if (signal !== null) return signal.suggestsAbsence;
  return isSuccessStatus(status) || status === 404;
}

/** Lists conditions for the responses to writes. Empty if the first may be an error. */
export function listOkRules([first, ...others]: readonly Sample[]): readonly string[] {
  if (first === undefined || !mayMeanSuccess(first)) return [];
  return combine([first, ...others.filter(statesSuccess)], hasSuccessWord).map(
    (each) => `ok: ${each}`,
  );
}

/**
 * Returns a condition on the JSON fields that all of these acknowledgments share, if there are any.
 * The others may describe the previous value or the key, rather than the outcome.
 */
export function listSharedFieldRules(samples: readonly Sample[]): readonly string[] {
  const [first] = samples;
  if (first === undefined || !mayMeanSuccess(first)) return [];
  const body = formatSharedFields(samples.map(({ response }) => tryParseJson(response.body)));
  if (body === null) return [];
  const statuses = [...new Set(samples.flatMap(({ response }) => response.status ?? []))];
  const status = statuses.length > 1 ? `[${statuses.join(', ')}]` : statuses[0];
  return [`ok: { ${status === undefined ? '' : `status: ${status}, `}body: ${body} }`];
}

function formatSharedFields(bodies: readonly unknown[]): string | null {
  if (!bodies.every(isObject)) return null;
  const fields = Object.entries(bodies[0] ?? {}).flatMap(([name, value]) => {
    const label = /^[a-z_]\w*$/i.test(name) ? name : JSON.stringify(name);
    if (typeof value === 'object') {
      const inner = formatSharedFields(bodies.map((body) => body[name]));
      return inner === null ? [] : `${label}: ${inner}`;
    }
    // A term or the name of a leader is the same in all samples, but not after a failover.
    const text = JSON.stringify({ [name]: value });
    const isConstant = toPattern(text) === escapeText(text);
    const isShared = bodies.every((body) => body[name] === value);
    return isConstant && isShared ? `${label}: ${JSON.stringify(value)}` : [];
  });
  return fields.length === 0 ? null : `{ ${fields.join(', ')} }`;
}

/** Lists conditions for the responses to reads of missing keys. Empty if the first may be an error. */
export function listAbsentRules(samples: readonly Sample[]): readonly string[] {
  if (samples[0] === undefined || !mayMeanAbsence(samples[0])) return [];
  const isDecisive = (line: string): boolean => saysAbsent(line) || /[=:] ?""/.test(line);
  return combine(samples.filter(mayMeanAbsence), isDecisive).map((each) => `absent: ${each}`);
}

/** Nodes may word a response differently, so a list with a pattern for each form comes first. */
function combine(
  samples: readonly Sample[],
  isDecisive: (line: string) => boolean,
): readonly string[] {
  const lists = samples.map((sample) => listPatterns(sample, isDecisive));
  const forms = [...new Set(lists.flatMap(([best]) => best ?? []))];
  const isCombined = forms.length > 1 && forms.length <= maxForms;
  return [...(isCombined ? [`[${forms.join(', ')}]`] : []), ...new Set(lists[0])];
}

/** Each pattern extends to the end of a line or of the body, where an error may differ. */
function listPatterns(sample: Sample, isDecisive: (line: string) => boolean): readonly string[] {
  const { status, body } = sample.response;
  const isJson = tryParseJson(body) != null;
  // The other lines are a banner, a log or the route of the request.
  const line =
    isJson || !body.includes('\n') ? undefined : listOwnLines(sample).findLast(isDecisive);
  const exact = `'${JSON.stringify(body).slice(1, -1).replaceAll('\\"', '"').replaceAll("'", "\\'")}'`;
  const general = toPattern(body);
  const bodies = [
    ...(line === undefined ? [] : [String.raw`/^\s*${toPattern(line)}\s*$/m`]),
    ...(general === escapeText(body) ? [exact] : [`/^${general}$/`]),
  ];
  const prefix = status === undefined ? '' : `status: ${status}, `;
  return bodies
    .filter((pattern) => pattern.length <= maxPatternLength)
    .map((pattern) => `{ ${prefix}body: ${pattern} }`);
}

function listOwnLines({ response: { body }, reference }: Sample): readonly string[] {
  if (tryParseJson(body) != null || !body.includes('\n')) return [body];
  const split = (text: string): readonly string[] => text.split('\n').map((line) => line.trim());
  const common = new Set(split(reference?.body ?? '').map(toPattern));
  return split(body).filter((line) => !common.has(toPattern(line)));
}

function reportsOutage(text: string): boolean {
  return (
    isNotLeaderText(text) || suggestsIndeterminate(text) || outageText.test(removeFieldNames(text))
  );
}

/** 202 promises nothing (RFC 9110, 15.3.3). */
function isSuccessStatus(status: number): boolean {
  return status === 0 || (status >= 200 && status < 300 && status !== 202);
}

function toJson(text: string): Json {
  return tryParseJson(text) ?? text;
}
