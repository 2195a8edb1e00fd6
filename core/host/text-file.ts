// Every text file of a user is decoded here, so that all commands accept the same files.
import { readFileSync } from 'node:fs';
import { findPartitionPoint } from '../collections/binary-search.ts';
import type { Json } from '../json.ts';
import { messageOf } from '../message-of.ts';

/** Thrown if a file is not valid text. */
export class NotText extends Error {
  override readonly name = 'NotText';
}

/** Reads a file in UTF-8 or UTF-16, without its byte order mark. */
export function readTextFile(path: string): string {
  const bytes = readFileSync(path);
  return new TextDecoder(detectEncoding(bytes, path)).decode(bytes);
}

/** Reads a JSON file. A syntax error names the file and the line. */
export function readJsonFile(path: string, parse: (text: string) => Json = JSON.parse): Json {
  const text = readTextFile(path);
  try {
    return parse(text);
  } catch (cause) {
    throw new Error(`expected JSON in ${path}:${findInvalidLine(text)}`, { cause });
  }
}

/** `JSON.parse` gives no position for an unexpected token, so this finds the first lines that it rejects. */
function findInvalidLine(text: string): number {
  const lines = text.trimEnd().split('\n');
  const validLines = findPartitionPoint(lines.length - 1, (last) =>
    canBeginJson(`${lines.slice(0, last + 1).join('\n')}\n`),
  );
  return validLines + 1;
}

function canBeginJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch (error) {
    const message = messageOf(error);
    return message.startsWith('Unexpected end') || message.includes(`position ${text.length} `);
  }
}

/**
 * Chooses the decoder by a file's first bytes: by the byte order mark, or by the zero bytes beside
 * ASCII characters. PowerShell and Notepad write UTF-16. Throws `NotText` for UTF-32, which has no decoder.
 */
export function detectEncoding(bytes: Uint8Array, name: string): 'utf-8' | 'utf-16le' | 'utf-16be' {
  const [first = 1, second = 1, third = 1, fourth = 1] = bytes;
  const beginsWith = (...wanted: readonly number[]): boolean =>
    wanted.every((byte, at) => bytes[at] === byte);
  if (beginsWith(0xff, 0xfe, 0, 0) || beginsWith(0, 0, 0xfe, 0xff)) {
    throw new NotText(`${name}: expected UTF-8 or UTF-16 text, got UTF-32; save it as UTF-8`);
  }
  if (beginsWith(0xff, 0xfe)) return 'utf-16le';
  if (beginsWith(0xfe, 0xff)) return 'utf-16be';
  if (first !== 0 && second === 0 && third !== 0 && fourth === 0) return 'utf-16le';
  if (first === 0 && second !== 0 && third === 0 && fourth !== 0) return 'utf-16be';
  return 'utf-8';
}
