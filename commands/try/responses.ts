/* Reads raw responses, and derives candidates for what may follow `->`. */
import type { Outcome } from '../../core/history/event.ts';
import { tryParseJson } from '../../core/json.ts';
import { findPath } from '../../core/collections/find-path.ts';
import { isNotLeaderText } from '../../systems/custom/clients/failure-signals.ts';
import { getLongResponse } from '../../systems/custom/raw-exchange.ts';

/** The last response of an exchange. */
export interface RawResponse {
  /** Undefined for gRPC, whose statuses are names. */
  readonly status: number | undefined;
  readonly body: string;
}

const followedRedirects = /^(?:(?:30\d to|1 (?:ERR )?(?:MOVED(?: \d+)?|TRY)) \S+, then )+/;
const maxContextLength = 30;
/** The parts of escaped text that differ between responses, each with the pattern that replaces it. */
const varyingParts: readonly (readonly [RegExp, string | null])[] = [
  // A status code stays, because another one may be an error.
  [/(?<=(?:code|status|err[a-z]*|\brc)"?[ :=]+"?|(?:ok|success)(?:=|": ?))\d{1,3}\b/, null],
  [/(?<=^|result"?[ :=]+"?)(?:[01]|[245]0\d)(?![\w:-]|\\\.)/, null],
  [/(?<="(?:node|leader|server|served_?by|host)(?:_?(?:id|name|addr))?": ?")[^"]+/, '[^"]+'],
  [/\b(?:Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)(?= +\d)|(?<=\d )[AP]M\b/, '\\w+'],
  [/\d+(?:\\\.\d+)? ?(?:n|µ|u|m)?s\b/, String.raw`[\d.]+ ?\S?s`],
  [/\b(?=[\d-]*[a-f])(?=[a-f-]*\d)[\da-f-]{8,}\b|\b(?=[a-f]*\d)[\da-f]{6,8}\b/, '[\\w-]+'],
  [/\d+/, '\\d+'],
];
const varyingPart = new RegExp(varyingParts.map(([{ source }]) => `(${source})`).join('|'), 'gi');
const absencePhrase =
  /not[ _]?(?:found|present|set\b)|no such (?:key|entry)|(?:does(?: not|n.t)|not) exist|\bno[ _]?(?:key|value|entry)|unknown key|missing key|key (?:is )?missing|\(nil\)/i;

/** Returns undefined if there was no response, or the client does not record it. */
export function parseResponse(outcome: Outcome): RawResponse | undefined {
  const last = getLongResponse(outcome)?.replace(followedRedirects, '');
  if (last === undefined) return undefined;
  const [, digits, body = ''] = /^(?:(\d+)|[A-Z_]+:?)?(?: |$)(.*)$/s.exec(last) ?? [
    '',
    undefined,
    last,
  ];
  return { status: digits === undefined ? undefined : Number(digits), body };
}

/** Whether a node did not serve an operation, and referred to a leader or a quorum. */
export function isRefusal(outcome: Outcome): boolean {
  if (outcome.phase === 'ok') return false;
  const text = getLongResponse(outcome) ?? outcome.error;
  if (isNotLeaderText(text) || /^30\d\b/.test(text)) return true;
  return /leader|quorum|majority|primary|follower|read.?only/i.test(text) && !saysAbsent(text);
}

/** Whether a body has one of the usual phrases for a missing key. */
export function saysAbsent(body: string): boolean {
  return absencePhrase.test(body) && !isNotLeaderText(body);
}

/** Whether the response has this number, other than as a port. */
export function containsNumber(outcome: Outcome, value: number): boolean {
  return new RegExp(String.raw`(?<![\w.]:)\b${value}\b`).test(parseResponse(outcome)?.body ?? '');
}

/** Lists what may follow `->` so that a response yields this number, the simplest first. */
export function listAnswers({ body }: RawResponse, value: number): readonly string[] {
  const path = findPath(value, tryParseJson(body));
  const patterns = [...body.matchAll(new RegExp(String.raw`^(.*)\b${value}\b(.*)$`, 'gm'))].map(
    ([, before = '', after = '']) => {
      // The nearest word or the key names the value. What precedes it may differ between responses.
      const label = /(?:\b[A-Za-z_]+\W*(?:\d+\W+)?|\d{9,}\W+)$/.exec(before)?.[0] ?? before;
      const start = label === before ? '^' : '';
      const context = toPattern(label.slice(-maxContextLength));
      // Without a label, only the rest of the line tells a value from an error such as `503 Unavailable`.
      const end = after === '' || !/\w/.test(before) ? `${toPattern(after)}$` : '';
      return String.raw`/${label.length > maxContextLength ? '' : start}${context}(\d+)${end}/`;
    },
  );
  return [...(path === null ? [] : [path]), '', ...patterns];
}

/** Whether two responses differ at most in their numbers. */
export function isAlike(one: Outcome, other: Outcome): boolean {
  const [first, second] = [one, other].map(parseResponse);
  return (
    first?.status === second?.status &&
    toPattern(first?.body ?? '') === toPattern(second?.body ?? '')
  );
}

/** Returns the source of a regular expression that matches this text. */
export function escapeText(text: string): string {
  return text.replaceAll(/[$()*+./?[\\\]^{|}]/g, '\\$&').replaceAll(/\s*[\r\n]\s*/g, '\\s+');
}

/** As `escapeText`, but for any keys, terms, times and identifiers. */
export function toPattern(text: string): string {
  return escapeText(text).replaceAll(varyingPart, (match, ...groups: readonly unknown[]) => {
    return varyingParts[groups.findIndex((group) => group !== undefined)]?.[1] ?? match;
  });
}
