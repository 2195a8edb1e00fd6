import type { Json } from '../../../core/json.ts';
import { toCanonicalJson } from '../../../checkers/models/value.ts';
import type { SourceLocation } from '../../bad-input.ts';
import {
  type Cursor,
  blank,
  classes,
  hash,
  newline,
  readToken,
  semicolon,
  createSyntaxError,
} from './cursor.ts';
import { readPattern, readString, readUnreadable } from './strings.ts';
import { splitFlatMap } from './flat-map.ts';
import { maxCachedTokenLength, readAtom } from './atoms.ts';

/** Deeper nesting is rejected, so that no input can overflow the stack. */
const maxDepth = 100;

/** Parses one EDN form of a file. */
export type EdnParser = (text: string, where: SourceLocation) => Json;

/**
 * Creates a parser from EDN to JSON data. Keywords and symbols become strings without the colon,
 * maps become objects with string keys, sets become arrays, tagged values lose their tag, and nil
 * becomes null. Integers beyond 2^53 become strings, because rounding would make different values
 * equal. Equal tokens share one string.
 */
export function createEdnParser(): EdnParser {
  const words = new Map<string, Json>();
  const parse: EdnParser = (text, where) => {
    // The columns of `history.txt` and the parts of a flat map are mostly single tokens.
    const known = text.length > maxCachedTokenLength ? undefined : words.get(text);
    if (known !== undefined) return known;
    const cursor = { text, at: 0, where, words };
    const value = readValue(cursor, 0);
    skipBlank(cursor, 0);
    if (cursor.at < text.length) throw createSyntaxError(cursor, 'nothing more');
    // Small numbers, such as process IDs, repeat often. Times and indexes would fill the cache.
    if (typeof value === 'number' && text.length <= 2) words.set(text, value);
    return value;
  };
  return (text, where) => {
    const tokens = text.startsWith('{') ? splitFlatMap(text) : null;
    if (tokens === null) return parse(text, where);
    const map: Record<string, Json> = {};
    for (let at = 0; at < tokens.length; at += 2) {
      const value = tokens[at + 1] as string;
      const name = parse(tokens[at] as string, where) as string;
      map[name] = value.startsWith('"') ? value.slice(1, -1) : parse(value, where);
    }
    return map;
  };
}

/**
 * Returns the end position of the first form, or the length of the text if it has no complete form.
 */
export function findEndOfFirstForm(text: string): number {
  if (/^(?:\w+|\[[\w ]*\])$/.test(text)) return text.length;
  const cursor = { text, at: 0, where: { file: '', line: 1 }, words: new Map<string, Json>() };
  try {
    readValue(cursor, 0);
    return cursor.at;
  } catch {
    return text.length;
  }
}

function readValue(cursor: Cursor, depth: number): Json {
  if (depth > maxDepth) throw createSyntaxError(cursor, `at most ${maxDepth} levels of nesting`);
  skipBlank(cursor, depth);
  const { text } = cursor;
  switch (text[cursor.at]) {
    case '[':
      return readSequence(cursor, ']', depth);
    case '(':
      return readSequence(cursor, ')', depth);
    case '{':
      return readMap(cursor, depth);
    case '"':
      return readString(cursor);
    case '#':
      return readTagged(cursor, depth);
    default:
      return readAtom(cursor);
  }
}

/**
 * Reads a form that starts with `#`, such as a set. Forms that are not data keep their source text.
 */
function readTagged(cursor: Cursor, depth: number): Json {
  const { text, at: from } = cursor;
  cursor.at++;
  switch (text[cursor.at]) {
    // Symbolic values such as ##NaN, which JSON does not have.
    case '#':
      return `#${readToken(cursor, 1)}`;
    case '{':
      return sortSet(readSequence(cursor, '}', depth));
    case '"':
      return readPattern(cursor);
    case "'":
      return `#${readToken(cursor)}`;
    case '<':
      return readUnreadable(cursor);
    default: {
      const tag = readToken(cursor);
      const value = readValue(cursor, depth + 1);
      return tag === 'object' ? text.slice(from, cursor.at) : value;
    }
  }
}

function readSequence(cursor: Cursor, closer: string, depth: number): Json[] {
  const values: Json[] = [];
  cursor.at++;
  while (!closes(cursor, closer, depth)) values.push(readValue(cursor, depth + 1));
  // An array that has grown keeps spare capacity, and a history may have millions of them.
  return values.slice();
}

/** Sorts the elements, so that equal sets become equal arrays. */
function sortSet(set: Json[]): Json[] {
  const isSorted = set.every((each, at) => at === 0 || comesBefore(set[at - 1] ?? null, each));
  return isSorted ? set : set.sort((one, other) => (comesBefore(one, other) ? -1 : 1));
}

function comesBefore(one: Json, other: Json): boolean {
  if (typeof one === 'number' && typeof other === 'number') return one < other;
  const [first, second] = [toCanonicalJson(one), toCanonicalJson(other)];
  return first < second;
}

function readMap(cursor: Cursor, depth: number): Json {
  const map: Record<string, Json> = {};
  cursor.at++;
  while (!closes(cursor, '}', depth)) {
    const key = readValue(cursor, depth + 1);
    skipBlank(cursor, depth);
    if (cursor.text[cursor.at] === '}')
      throw createSyntaxError(cursor, 'a value for every key of a map');
    const name = typeof key === 'string' ? key : JSON.stringify(key);
    const value = readValue(cursor, depth + 1);
    if (name !== '__proto__') map[name] = value;
    else Object.defineProperty(map, name, { value, enumerable: true, configurable: true });
  }
  return map;
}

/** Consumes the closing bracket if it is next. */
function closes(cursor: Cursor, closer: string, depth: number): boolean {
  skipBlank(cursor, depth);
  if (cursor.at >= cursor.text.length) throw createSyntaxError(cursor, closer);
  if (cursor.text[cursor.at] !== closer) return false;
  cursor.at++;
  return true;
}

function skipBlank(cursor: Cursor, depth: number): void {
  const { text } = cursor;
  for (;;) {
    while (isBlank(text.charCodeAt(cursor.at))) cursor.at++;
    const next = text.charCodeAt(cursor.at);
    if (next === semicolon) {
      while (cursor.at < text.length && text.charCodeAt(cursor.at) !== newline) cursor.at++;
    } else if (next === hash && text[cursor.at + 1] === '_') {
      cursor.at += 2;
      readValue(cursor, depth + 1);
    } else return;
  }
}

/** Includes no-break spaces and Unicode line separators, which editors may insert. */
function isBlank(next: number): boolean {
  return next < 128 ? classes[next] === blank : next === 0xa0 || next === 0x2028 || next === 0x2029;
}
