import type { Json } from '../../../core/json.ts';
import { BadInput, type SourceLocation } from '../../bad-input.ts';

/** A position in the text of one form. */
export interface Cursor {
  readonly text: string;
  readonly where: SourceLocation;
  /** A cache of parsed tokens. */
  readonly words: Map<string, Json>;
  at: number;
}

/** The classes of characters between values. Any other character is part of a token. */
export const [blank, delimiter] = [1, 2];
export const classes = new Uint8Array(128);
for (const character of ' \t\n\r\f\v,') classes[character.charCodeAt(0)] = blank;
for (const character of '()[]{}";') classes[character.charCodeAt(0)] = delimiter;

const code = (character: string): number => character.charCodeAt(0);
export const [quote, backslash, semicolon, hash] = [code('"'), code('\\'), code(';'), code('#')];
export const [zero, nine, minus, newline] = [code('0'), code('9'), code('-'), code('\n')];

/** Consumes a token and returns its source text. */
export function readToken(cursor: Cursor, skipped = 0): string {
  const { text, at: from } = cursor;
  cursor.at += skipped;
  // In a character literal such as \( or \space, the backslash escapes the next character.
  if (text.charCodeAt(from) === backslash) cursor.at += 2;
  for (; cursor.at < text.length; cursor.at++) {
    if ((classes[text.charCodeAt(cursor.at)] ?? 0) !== 0) break;
  }
  if (cursor.at === from + skipped) throw createSyntaxError(cursor, 'a value');
  return text.slice(from, cursor.at);
}

/** Creates the error for invalid EDN at the cursor, or `back` characters before it. */
export function createSyntaxError(
  { text, at, where }: Cursor,
  expected: string,
  back = 0,
): BadInput {
  const lines = text.slice(0, at).split('\n').length - 1;
  return new BadInput({ ...where, line: where.line + lines }, expected, text.slice(at - back));
}
