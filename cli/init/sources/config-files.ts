/* Reads the configuration files that start commands name, in any text format. */
import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { readTextFile } from '../../../core/host/text-file.ts';
import type { SourceFile } from './project.ts';
import { type Setting, isConfigPath } from './settings.ts';

/** A piece of a configuration file. The pieces of a file add up to its text. */
export interface Token {
  readonly text: string;
  /**
   * For a value, the key before it, or its position in the line if there is none. Undefined for
   * keys, comments and punctuation.
   */
  readonly name: string | undefined;
}

const maxBytes = 20_000;
/** A comment, an address such as `localhost:7001`, a word or path, or any other character. */
const piece = /(?<=^|\s)#.*|(?:\w+:\/\/)?(?:[\w.-]+|(?<!\w["']?)):\d{4,5}\b|[\w./-]+|[^]/gm;
/** `[raft]` */
const sectionHeader = /^\[[\w.-]+\]$/m;
/** What precedes a line: `\n`, or nothing. */
const startOfLine = /^\n?$/;
/** A piece that is neither a comment nor punctuation: `data_dir` */
const wordPiece = /^(?!#).*\w/;
/** What follows a key: ` =` */
const afterKey = /^["']?[ \t]*[:=]/;
/** The number in `node12`. */
const digits = /\d+/g;

/** Reads the file that a setting names. Returns undefined if it is not a configuration file. */
export function readConfigFile(
  directory: string,
  setting: Setting | undefined,
): SourceFile | undefined {
  const path = setting?.values.join(' ') ?? '';
  if (!isConfigPath(path)) return undefined;
  const stats = statSync(resolve(directory, path), { throwIfNoEntry: false });
  if (stats?.isFile() !== true || stats.size > maxBytes) return undefined;
  return { path, text: readTextFile(resolve(directory, path)).replaceAll('\r\n', '\n') };
}

/** Splits the text of a configuration file, and names each value after its key. */
export function tokenize(text: string): readonly Token[] {
  const tokens: Token[] = [];
  let key: string | undefined;
  let position = 0;
  for (const { 0: word, index } of text.matchAll(piece)) {
    const isSection =
      sectionHeader.test(text.slice(Math.max(0, index - 1), index + word.length + 1)) &&
      startOfLine.test(text[index - 2] ?? '');
    const isWord = wordPiece.test(word) && !isSection;
    const isKey = isWord && afterKey.test(text.slice(index + word.length));
    // The members `node1 = …` and `node2 = …` of a list have the same name.
    if (isKey) key = word.replaceAll(digits, '');
    if (word === '\n') position = 0;
    tokens.push({ text: word, name: isWord && !isKey ? (key ?? `#${position++}`) : undefined });
  }
  return tokens;
}
