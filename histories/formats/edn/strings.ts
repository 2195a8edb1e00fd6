import { type Cursor, backslash, quote, createSyntaxError } from './cursor.ts';

const escapes: Readonly<Record<string, string>> = {
  n: '\n',
  t: '\t',
  r: '\r',
  b: '\b',
  f: '\f',
  '"': '"',
  '\\': '\\',
  '/': '/',
};

/** Reads an EDN string literal at the cursor, and resolves its escapes. */
export function readString(cursor: Cursor): string {
  const { text } = cursor;
  let value = '';
  let from = ++cursor.at;
  for (; cursor.at < text.length; cursor.at++) {
    const next = text.charCodeAt(cursor.at);
    if (next === quote) return value + text.slice(from, cursor.at++);
    if (next !== backslash) continue;
    value += text.slice(from, cursor.at++) + readEscape(cursor);
    from = cursor.at + 1;
  }
  throw createSyntaxError(cursor, '"');
}

/** Stops at the escape's last character. */
function readEscape(cursor: Cursor): string {
  const { text, at } = cursor;
  const letter = text[at] ?? '';
  if (letter === 'u') {
    const digits = text.slice(at + 1, at + 5);
    if (!/^[0-9a-fA-F]{4}$/.test(digits))
      throw createSyntaxError(cursor, 'u and four hexadecimal digits');
    cursor.at += 4;
    return String.fromCharCode(parseInt(digits, 16));
  }
  const escaped = Object.hasOwn(escapes, letter) ? escapes[letter] : undefined;
  if (escaped === undefined) throw createSyntaxError(cursor, 'an escape such as \\n or \\u0041');
  return escaped;
}

/** Reads a regular expression such as #"\d+", keeping its backslashes. */
export function readPattern(cursor: Cursor): string {
  const { text, at: from } = cursor;
  for (cursor.at++; cursor.at < text.length; cursor.at++) {
    const next = text.charCodeAt(cursor.at);
    if (next === backslash) cursor.at++;
    else if (next === quote) return text.slice(from + 1, cursor.at++);
  }
  throw createSyntaxError(cursor, '"');
}

/** Reads an object as Clojure 1.6 and older print it: `#<Object java.lang.Object@1f>`. */
export function readUnreadable(cursor: Cursor): string {
  const { text, at: from } = cursor;
  let open = 0;
  for (; cursor.at < text.length; cursor.at++) {
    if (text[cursor.at] === '<') open++;
    if (text[cursor.at] === '>' && --open === 0) return `#${text.slice(from, ++cursor.at)}`;
  }
  throw createSyntaxError(cursor, '>');
}
