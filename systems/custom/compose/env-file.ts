import { readFileSync } from 'node:fs';
import { ComposeError } from './compose-error.ts';
import { type Variables, interpolate } from './interpolate.ts';
import { withLocation } from './model.ts';

/** A comment, a blank line, a name, or a name with a double-quoted, single-quoted or plain value. */
const statement =
  /\s*(?:#[^\n]*|$|(?:export[ \t]+)?([\p{L}\p{N}_.[\]-]+)[ \t]*(?:[=:][ \t]*(?:"((?:\\.|[^"\\])*)"|'((?:\\.|[^'\\])*)'|(?!["'])([^\n]*))|(?=\n|$)))/suy;

const escapes: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
  '"': '"',
  '\\': '\\',
  $: '$$',
};

/** Reads a text file without its byte order mark, and with Unix line endings. */
export function readText(path: string): string {
  return readFileSync(path, 'utf8')
    .replace(/^\uFEFF/, '')
    .replaceAll(/\r\n?/g, '\n');
}

/**
 * Reads a `.env` file or an `env_file`. A value may refer to the `outer` variables and to earlier
 * lines, unless it is in single quotes. A name without a value is taken from `outer`.
 */
export function readEnvFile(path: string, outer: Variables): Record<string, string> {
  const text = readText(path);
  const values: Record<string, string> = {};
  let position = 0;
  while (position < text.length) {
    const start = position + Math.max(0, text.slice(position).search(/\S/));
    const location = `${path}:${text.slice(0, start).split('\n').length}`;
    statement.lastIndex = position;
    const match = statement.exec(text);
    if (match === null) {
      throw new ComposeError(
        `${location}: expected NAME=value, got an invalid name or an unclosed quote`,
      );
    }
    position = statement.lastIndex;
    const [, name, doubleQuoted, singleQuoted, plain] = match;
    if (name === undefined) continue;
    const template =
      doubleQuoted?.replaceAll(/\\(.)/gs, (whole, letter: string) => escapes[letter] ?? whole) ??
      plain?.replace(/ #.*/s, '').trimEnd();
    const value =
      template === undefined
        ? (singleQuoted?.replaceAll("\\'", "'") ?? outer[name])
        : withLocation(location, () => interpolate(template, { ...values, ...outer }));
    if (value !== undefined) values[name] = value;
  }
  return values;
}

/** Reads an `env_file` with `format: raw`, whose values keep their quotes and dollar signs. */
export function readRawEnvFile(path: string): Record<string, string> {
  const lines = readText(path).matchAll(/^[ \t]*([^#=\s]+)=(.*)$/gm);
  return Object.fromEntries([...lines].map(([, name = '', value = '']) => [name, value]));
}
