// Removes what differs between the occurrences of one message: values, nodes and times.
import { isObject } from '../core/json.ts';
import { dropTimestamp } from '../core/cluster/log-line.ts';
import { tryParseExactJson } from '../core/exact-json.ts';

/** Any word of a user's sentence may tell two rules apart, and a bug that is listed twice is safer than a hidden one. */
export function classifyRule(summary: string): string {
  return maskNumbersAndNodes(summary).replaceAll(/#(?:,? ?#)+/gu, '#');
}

const maxLength = 240;

/** Reduces an error of a client or a library to its kind. Its parentheses hold only details. */
export function classifyMessage(text: string): string {
  let depth = 0;
  const outside = maskQuotes(text)
    .split(/( ?\(|\))/u)
    .filter((part) => {
      if (part.endsWith('(')) depth++;
      const isOutside = depth === 0;
      if (part === ')' && !isOutside) depth--;
      return isOutside;
    });
  return maskValues(outside.join(''));
}

/** Reduces a line of a node's log to its kind. A structured logger puts the message in quotes. */
export function classifyLogLine(whole: string): string {
  const line = extractMessage(whole) ?? dropTimestamp(whole);
  const withoutIds = line
    // Two plain words around a slash, as in `input/output`, are no path.
    .replaceAll(/\S+/gu, (word) =>
      /^[a-z]+\/[a-z]+$/iu.test(word) ? word : word.replace(/^.*\/(?=[\w.-])/u, ''),
    )
    .replaceAll(/\b(?:0x)?(?=[a-f]*\d)[\da-f]{6,}\b/giu, '0')
    .replaceAll(/(?<=[a-z])(?<!\bn)\d+/giu, '');
  const isStructured = /"[:=]|[:=]"/u.test(line);
  // What precedes the first word is a timestamp.
  return maskValues(isStructured ? withoutIds : maskQuotes(withoutIds)).replace(
    /^[#\s:.,TZ-]*\s/u,
    '',
  );
}

/** Returns the message and the error of a line in JSON, without its time, caller and stack. */
function extractMessage(line: string): string | undefined {
  if (!line.startsWith('{')) return undefined;
  // If the line is truncated, drop its last field, which is usually the stack.
  const record =
    tryParseExactJson(line) ?? tryParseExactJson(`${line.slice(0, line.lastIndexOf(',"'))}}`);
  if (!isObject(record)) return undefined;
  const { msg, message = msg, error } = record;
  if (typeof message !== 'string') return undefined;
  return typeof error === 'string' ? `${message}: ${error}` : message;
}

/** Reduces the stack trace of a JavaScript exception to its message and its innermost function. */
export function classifyException(stack: string): string {
  const [first = stack] = stack.split('\n');
  const [, where = ''] = /\n\s+at (?:async )?([^\n(]*?) ?\(?[^\n(]*\)?(?:\n|$)/u.exec(stack) ?? [];
  return `${maskValues(maskQuotes(first))}${where === '' ? '' : `, in ${where}`}`;
}

/** A quoted word is a name, such as that of a fault. */
function maskQuotes(text: string): string {
  return text.replaceAll(/"(?:[^"\\]|\\.)*"/gu, (quote) =>
    /^"[a-z-]{4,}"$/u.test(quote) ? quote : '…',
  );
}

/** Removes values, keys, nodes, processes and times, which differ between failures of one kind. */
function maskValues(text: string): string {
  const plain = maskNumbersAndNodes(text.replaceAll(/\[[^\]]*\]/gu, '…'));
  return plain.length > maxLength ? `${plain.slice(0, maxLength)}…` : plain;
}

function maskNumbersAndNodes(text: string): string {
  return text
    .replaceAll(/\bn\d+\b/gu, 'a node')
    .replaceAll(/-?\b\d[\d,]*(?:\.\d+)?(?:e[+-]?\d+)?/gu, '#')
    .replaceAll(/a node(?:(?:, | and )a node)+/gu, 'nodes')
    .replaceAll(/\s+/gu, ' ');
}

/** Returns the first of the reasons that are alike most often, or undefined if there is none. */
export function findCommonestReason(reasons: readonly string[]): string | undefined {
  const groups = [...Map.groupBy(reasons, (reason) => classifyMessage(reason)).values()];
  return groups.sort((one, other) => other.length - one.length)[0]?.[0];
}
