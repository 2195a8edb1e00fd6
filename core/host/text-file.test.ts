import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { readJsonFile, readTextFile } from './text-file.ts';

const directory = mkdtempDisposableSync(join(tmpdir(), 'dtest-text-'));
afterAll(() => directory.remove());
const path = join(directory.path, 'file');

const text = 'web: ./café --port 80\r\n';

it.each([
  ['UTF-8', Buffer.from(text)],
  ['UTF-8 with a byte order mark', Buffer.from(`\uFEFF${text}`)],
  ['UTF-16LE', Buffer.from(`\uFEFF${text}`, 'utf16le')],
  ['UTF-16BE', Buffer.from(`\uFEFF${text}`, 'utf16le').swap16()],
])('a file in %s gives its text', (_, bytes) => {
  writeFileSync(path, bytes);
  expect(readTextFile(path)).toBe(text);
});

it.each([
  ['a missing comma', '{\n"a": 1,\n"b": 2\n"c": 3\n}\n', 4],
  ['a comma too many', '[\n1,\n2,\n]\n\n', 4],
  ['a word without quotes', '{\n"a":\n[\nraft\n],\n"b": 2\n}', 4],
  ['an open string', '{\n"a": "b,\n"c": 1\n}', 2],
  ['a missing end', '{\n"a": 1\n', 2],
  ['text after the value', '{}\n\nmore\n{}', 3],
  ['no content', '', 1],
])('the error for JSON with %s names the file and the line', (_, content, line) => {
  writeFileSync(path, content);
  expect(() => readJsonFile(path)).toThrow(new RegExp(`${RegExp.escape(path)}:${line}$`));
});
