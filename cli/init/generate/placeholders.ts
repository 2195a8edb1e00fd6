/* Finds the key and the value in a write and a read of any syntax, and replaces them by placeholders. */

/** A part of a string. */
interface Span {
  readonly start: number;
  readonly text: string;
}

export interface Templates {
  readonly write: string;
  readonly read: string;
  /** Whether both examples name the same key. */
  readonly isSameKey: boolean;
}

const writeVerb =
  /(?<![\w.]|\w-)(?:set|put|write|store|insert|add)(?![\w.-])|(?<=\.)(?:set|put)(?=\()/gi;
const readVerb = /(?<![\w.]|\w-)(?:get|read|query|fetch|lookup)(?![\w.-])|(?<=\.)get(?=\()/gi;
const keyLabel = /(?:(?<![\w-])--?(?:key|k)[ =]|\b(?:key|k)\\?["']?\s*[:=]\s*)\\?["']?(?=[\w<])/i;
const valueLabel = /(?<![\w-])--?(?:value|val|v|data)[ =]|\b(?:value|val|v)\\?["']?\s*[:=]\s*/i;
/** A word, or a placeholder of a manual such as `<key>`. Colons are allowed as in `user:1`. */
const word = /<[\w-]+>|[\w@-](?:[\w.@-]|:(?=\w))*/g;
const value = /^(?:\{.*\}|<[\w-]+>|[A-Za-z]+(?: [a-z]+)+$|[^\s"'&,|;)}\]\\]+)/;

/** Whether a request has a usual verb for this operation. */
export function hasVerb(request: string, operation: 'read' | 'write'): boolean {
  return blankEscapes(request).search(operation === 'read' ? readVerb : writeVerb) >= 0;
}

/** Returns null unless the write has a key and a value, and the read has a key. */
export function insertPlaceholders(write: string, read: string): Templates | null {
  const isMarked =
    write.includes('{value}') && [write, read].every((each) => each.includes('{key}'));
  if (isMarked) return { write, read, isSameKey: true };
  const counted = insertLengths(write, read);
  if (counted !== null) return counted;
  const spans = findSpans(blankEscapes(write), blankEscapes(read));
  if (spans === undefined) return null;
  const { writeKey, written, readKey } = spans;
  return {
    write: replaceSpans(write, [
      { ...writeKey, name: 'key' },
      { ...written, name: 'value' },
    ]),
    read: replaceSpans(read, [{ ...readKey, name: 'key' }]),
    isSameKey: writeKey.text === readKey.text,
  };
}

/** Finds the key and the value of a write by its verb or its labels alone. */
export function insertWritePlaceholders(write: string): string | null {
  const key = findKey(write, writeVerb);
  const written = key && findValue(write, key);
  if (key === undefined || written === undefined) return null;
  return replaceSpans(write, [
    { ...key, name: 'key' },
    { ...written, name: 'value' },
  ]);
}

/** In the argument of `printf`, `\n` separates words. The positions stay the same. */
function blankEscapes(text: string): string {
  return text.replaceAll(/\\[nr]/g, '  ');
}

interface Spans {
  readonly writeKey: Span;
  readonly written: Span;
  readonly readKey: Span;
}

function findSpans(write: string, read: string): Spans | undefined {
  const readKey = findKey(read, readVerb);
  if (readKey === undefined) return findDifference(write, read);
  const writeKey = findWord(write, readKey.text) ?? findKey(write, writeVerb);
  const written = writeKey && findValue(write, writeKey);
  return writeKey && written && { writeKey, written, readKey };
}

/** Without a verb, the key is a word of both requests after which only the write has a value. */
function findDifference(write: string, read: string): Spans | undefined {
  const readWords = listWords(read, 0).slice(1);
  const pairs = listWords(write, 0).flatMap((writeKey) => {
    const readKey = readWords.findLast(({ text }) => text === writeKey.text);
    const isLast = readWords.at(-1) === readKey;
    const written = isLast ? findValue(write, writeKey) : findNextValue(write, writeKey);
    if (readKey === undefined || written === undefined || !mayBeKey(writeKey)) return [];
    const isNew = isLast || readWords.every(({ text }) => text !== written.text);
    return isNew && mayBeKey(written) ? [{ writeKey, written, readKey }] : [];
  });
  return pairs.at(-1);
}

function listWords(text: string, offset: number): readonly Span[] {
  return [...text.slice(offset).matchAll(word)].map((match) => ({
    start: offset + match.index,
    text: match[0],
  }));
}

/** Excludes options and addresses. */
function mayBeKey({ text }: Span): boolean {
  return !/^-|^(?:https?|\d{4,5})$|^(?:localhost|\d+(?:\.\d+){3})(?::\d+)?$/.test(text);
}

/** Handles protocols in which a length precedes the value, and perhaps the key: `SET 3 foo 5 hello`. */
function insertLengths(write: string, read: string): Templates | null {
  const [, start = '', length, gap = '', text = ''] =
    /^(.*\S )(\d+)(\s+)(\S.*)$/s.exec(write) ?? [];
  const key = /\s(\S+)$/.exec(read)?.[1];
  if (key === undefined || Number(length) !== text.length || !start.includes(` ${key} `))
    return null;
  const replaceKey = (request: string): string =>
    `${request} `
      .replace(` ${key} `, ' {key} ')
      .replace(` ${key.length} {key}`, ' {keyLength} {key}')
      .slice(0, -1);
  return {
    write: `${replaceKey(start)}{valueLength}${gap}{value}`,
    read: replaceKey(read),
    isSameKey: true,
  };
}

/** Returns where the last verb that has arguments ends, or 0. */
function findArguments(request: string, verb: RegExp): number {
  const ends = [...request.matchAll(verb)].map((match) => match.index + match[0].length);
  return ends.findLast((end) => /\w/.test(request.slice(end))) ?? 0;
}

/** Finds the key after its label, or else after the verb. */
function findKey(request: string, verb: RegExp): Span | undefined {
  const label = keyLabel.exec(request);
  if (label !== null) return listWords(request, label.index + label[0].length)[0];
  const offset = findArguments(request, verb);
  if (offset === 0) return undefined;
  // The program after a pipe is not the key.
  return listWords(request.replace(/["']\s*\| .*/s, ''), offset).find((span) => {
    const isOptionValue = /(?:^|\s)--?[\w-]+[ =]["']?$/.test(request.slice(offset, span.start));
    const isName = /^\\?["']\s*:/.test(request.slice(span.start + span.text.length));
    return mayBeKey(span) && !isName && !isOptionValue;
  });
}

/** Finds the read's key in the write, after its verb if it is there. */
function findWord(write: string, text: string): Span | undefined {
  const escaped = text.replaceAll('.', '\\.');
  const pattern = new RegExp(String.raw`(?<![\w.@-])${escaped}(?![\w.@-]|\\?["']\s*:)`, 'g');
  const starts = [...write.matchAll(pattern)].map(({ index }) => index);
  const offset = findArguments(write, writeVerb);
  const start = starts.find((each) => each >= offset) ?? starts.at(-1);
  return start === undefined ? undefined : { start, text };
}

/** Finds the value after its label, or else after the key. */
function findValue(write: string, key: Span): Span | undefined {
  const label = valueLabel.exec(write);
  if (label === null || label.index === key.start) return findNextValue(write, key);
  const found = readValue(write, label.index + label[0].length);
  return found?.start === key.start ? undefined : found;
}

function findNextValue(write: string, key: Span): Span | undefined {
  const end = key.start + key.text.length;
  const separator = /^(?:\\?["'])?[\s=:,|;/]+/.exec(write.slice(end))?.[0];
  // The end of a quoted line, and a pipe.
  if (separator === undefined || /^["']\s*\|/.test(separator)) return undefined;
  return readValue(write, end + separator.length);
}

function readValue(write: string, offset: number): Span | undefined {
  const [, quote = '', quoted] = /^(\\?["'])(.*?)\1/.exec(write.slice(offset)) ?? [];
  const text = quoted ?? value.exec(write.slice(offset))?.[0];
  return text === undefined ? undefined : { start: offset + quote.length, text };
}

function replaceSpans(text: string, spans: readonly (Span & { readonly name: string })[]): string {
  return spans
    .toSorted((one, other) => other.start - one.start)
    .reduce(
      (result, { start, text: old, name }) =>
        `${result.slice(0, start)}{${name}}${result.slice(start + old.length)}`,
      text,
    );
}

const requestId = /(?:req|request|op|command|cmd|msg|txn)[-_]?id|idempotency[-_]?key|nonce|uuid/;
const clientId = /client[-_]?id/;
const sequence =
  /(?:sequence|seq)(?:[-_]?(?:id|no|num(?:ber)?))?|serial(?:[-_]?(?:no|num(?:ber)?))?/;

/** Whether a header identifies a request, so that a service may ignore its repetition. */
export function isRequestIdName(name: string): boolean {
  return [requestId, clientId].some((pattern) => pattern.test(name.toLowerCase()));
}

/** Makes every request a new one. A new client may keep the sequence number of the example. */
export function makeIdsUnique(request: string): string {
  const names = [requestId, clientId.test(request.toLowerCase()) ? clientId : sequence];
  const field = String.raw`(\b(?:${names.map(({ source }) => source).join('|')})\\?"?\s*[:= ]\s*\\?"?)[\w-]+`;
  return request.replaceAll(new RegExp(field, 'gi'), '$1{unique}');
}
