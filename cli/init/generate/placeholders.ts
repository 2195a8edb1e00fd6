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

/** The verb in `SET a 1` or `client.put(`. */
const writeVerb =
  /(?<![\w.]|\w-)(?:set|put|write|store|insert|add)(?![\w.-])|(?<=\.)(?:set|put)(?=\()/gi;
/** The verb in `GET a` or `client.get(`. */
const readVerb = /(?<![\w.]|\w-)(?:get|read|query|fetch|lookup)(?![\w.-])|(?<=\.)get(?=\()/gi;
/** What precedes the key in `--key a` or `"key": "a"`. */
const keyLabel = /(?:(?<![\w-])--?(?:key|k)[ =]|\b(?:key|k)\\?["']?\s*[:=]\s*)\\?["']?(?=[\w<])/i;
/** What precedes the value in `--value 5` or `"value": 5`. */
const valueLabel = /(?<![\w-])--?(?:value|val|v|data)[ =]|\b(?:value|val|v)\\?["']?\s*[:=]\s*/i;
/** A word such as `user:1`, or a placeholder of a manual such as `<key>`. */
const word = /<[\w-]+>|[\w@-](?:[\w.@-]|:(?=\w))*/g;
/** A value without quotes: `hello world`, `{"a": 1}` or `<value>` */
const value = /^(?:\{.*\}|<[\w-]+>|[A-Za-z]+(?: [a-z]+)+$|[^\s"'&,|;)}\]\\]+)/;
/** `a` */
const wordCharacter = /\w/;
/** The end of `echo "get a" | ./client`. */
const pipeAfterQuote = /["']\s*\| .*/s;
/** An option that awaits its value: `get --to ` */
const trailingOption = /(?:^|\s)--?[\w-]+[ =]["']?$/;
/** What follows the name of a JSON field: `": ` */
const endOfFieldName = /^\\?["']\s*:/;
/** `localhost:7001` */
const optionOrAddress = /^-|^(?:https?|\d{4,5})$|^(?:localhost|\d+(?:\.\d+){3})(?::\d+)?$/;
/** What separates a key from its value: ` = ` */
const valueSeparator = /^(?:\\?["'])?[\s=:,|;/]+/;
/** `" |` */
const endOfPipedLine = /^["']\s*\|/;
/** `"a b"` */
const quotedValue = /^(\\?["'])(.*?)\1/;

/** Whether a request has a usual verb for this operation. */
export function hasVerb(request: string, operation: 'read' | 'write'): boolean {
  return blankEscapes(request).search(operation === 'read' ? readVerb : writeVerb) >= 0;
}

/**
 * Returns null unless a verb or a label shows the key of the read, and the write has a key and a value.
 * If the user has marked the write, the read may lack a key, since it may return all keys.
 */
export function insertPlaceholders(write: string, read: string): Templates | null {
  if (write.includes('{key}') && write.includes('{value}'))
    return { write, read, isSameKey: read.includes('{key}') };
  const readKey = findKey(blankEscapes(read), readVerb);
  if (readKey === undefined) return null;
  const blanked = blankEscapes(write);
  const writeKey = findWord(blanked, readKey.text) ?? findKey(blanked, writeVerb);
  const written = writeKey && findValue(blanked, writeKey);
  if (writeKey === undefined || written === undefined) return null;
  return {
    write: replaceSpans(write, [
      { ...writeKey, name: 'key' },
      { ...written, name: 'value' },
    ]),
    read: replaceSpans(read, [{ ...readKey, name: 'key' }]),
    isSameKey: writeKey.text === readKey.text,
  };
}

/** In the argument of `printf`, `\n` separates words. The positions stay the same. */
function blankEscapes(text: string): string {
  return text.replaceAll('\\n', '  ').replaceAll('\\r', '  ');
}

function listWords(text: string, offset: number): readonly Span[] {
  return [...text.slice(offset).matchAll(word)].map((match) => ({
    start: offset + match.index,
    text: match[0],
  }));
}

/** Returns where the last verb that has arguments ends, or 0. */
function findArguments(request: string, verb: RegExp): number {
  const ends = [...request.matchAll(verb)].map((match) => match.index + match[0].length);
  return ends.findLast((end) => wordCharacter.test(request.slice(end))) ?? 0;
}

/** Finds the key after its label, or else after the verb. */
function findKey(request: string, verb: RegExp): Span | undefined {
  const label = keyLabel.exec(request);
  if (label !== null) return listWords(request, label.index + label[0].length)[0];
  const offset = findArguments(request, verb);
  if (offset === 0) return undefined;
  // The program after a pipe is not the key.
  return listWords(request.replace(pipeAfterQuote, ''), offset).find((span) => {
    const isOptionValue = trailingOption.test(request.slice(offset, span.start));
    const isName = endOfFieldName.test(request.slice(span.start + span.text.length));
    return !optionOrAddress.test(span.text) && !isName && !isOptionValue;
  });
}

/** Finds the read's key in the write, after its verb if it is there. */
function findWord(write: string, text: string): Span | undefined {
  const escaped = text.replaceAll('.', '\\.');
  // The `a` in `SET a 1`, but not in `ab` or in `"a": 1`.
  const wholeWord = new RegExp(String.raw`(?<![\w.@-])${escaped}(?![\w.@-]|\\?["']\s*:)`, 'g');
  const starts = [...write.matchAll(wholeWord)].map(({ index }) => index);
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
  const separator = valueSeparator.exec(write.slice(end))?.[0];
  // The end of a quoted line, and a pipe.
  if (separator === undefined || endOfPipedLine.test(separator)) return undefined;
  return readValue(write, end + separator.length);
}

function readValue(write: string, offset: number): Span | undefined {
  const [, quote = '', quoted] = quotedValue.exec(write.slice(offset)) ?? [];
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

/** `request_id` */
const requestId = /(?:req|request|op|command|cmd|msg|txn)[-_]?id|idempotency[-_]?key|nonce|uuid/;
/** `client-id` */
const clientId = /client[-_]?id/;
/** `seq_no` */
const sequence =
  /(?:sequence|seq)(?:[-_]?(?:id|no|num(?:ber)?))?|serial(?:[-_]?(?:no|num(?:ber)?))?/;

/** Whether a header identifies a request, so that a service may ignore its repetition. */
export function isRequestIdName(name: string): boolean {
  return [requestId, clientId].some((pattern) => pattern.test(name.toLowerCase()));
}

/** Makes every request a new one. A new client may keep the sequence number of the example. */
export function makeIdsUnique(request: string): string {
  const names = [requestId, clientId.test(request.toLowerCase()) ? clientId : sequence];
  // For example, `"request_id": "r1`.
  const idField = String.raw`(\b(?:${names.map(({ source }) => source).join('|')})\\?"?\s*[:= ]\s*\\?"?)[\w-]+`;
  return request.replaceAll(new RegExp(idField, 'gi'), '$1{unique}');
}
