import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { NotText } from '../core/host/text-file.ts';
import { textChunks } from './lines.ts';

let directory = '';
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'dtest-lines-'));
});
afterAll(() => {
  rmSync(directory, { recursive: true });
});

function file(content: string | Uint8Array): string {
  const path = join(directory, 'history');
  writeFileSync(path, content);
  return path;
}

const textOf = (content: string | Uint8Array): string => [...textChunks(file(content))].join('');

describe('textChunks', () => {
  it.each(['', 'a', 'é', '€', '😀'])('decodes %j at any chunk boundary', (character) => {
    for (let before = 0; before < 4; before++) {
      const text = 'x'.repeat((1 << 16) - before) + character.repeat(5);
      expect(textOf(text) === text).toBe(true);
    }
  });

  it('strips a byte order mark', () => {
    expect(textOf('\uFEFF{}\n\uFEFF')).toBe('{}\n\uFEFF');
  });

  it('reports the number of bytes read', () => {
    let bytes = 0;
    const path = file('é'.repeat(200_000));
    expect([...textChunks(path, { onBytes: (count) => (bytes += count) })].join('')).toHaveLength(
      200_000,
    );
    expect(bytes).toBe(400_000);
  });

  it.each([
    [[0x61, 0x0a, 0x62, 0xff, 0x63]],
    [[0x0a, 0x0a, 0xe2, 0x82, 0x0a]],
    [[0x61, 0xe2, 0x82]],
    [[...Array.from({ length: (1 << 16) + 5 }, () => 0x0a), 0x80]],
  ])('rejects invalid UTF-8 (%#)', (bytes) => {
    const path = file(Uint8Array.from(bytes));
    expect(() => [...textChunks(path)]).toThrow(NotText);
    expect(() => [...textChunks(path)]).toThrow(
      `${path}: expected UTF-8 text, got other bytes within the first ${bytes.length};`,
    );
  });

  const samples = ['', 'a', '{"a":1}\n', 'é€😀\n'];
  it.each(['utf16le', 'utf16be'])('reads %s, with or without a byte order mark', (encoding) => {
    const encoded = (text: string): Buffer => {
      const bytes = Buffer.from(text, 'utf16le');
      return encoding === 'utf16be' ? bytes.swap16() : bytes;
    };
    for (const sample of samples) {
      expect(textOf(encoded(`\uFEFF${sample}`))).toBe(sample);
      const long = `{"text":"${'x'.repeat(1 << 17)}${sample.repeat(3)}"}`;
      expect(textOf(encoded(long)) === long).toBe(true);
    }
  });

  it('treats carriage returns as line breaks if there are no line feeds', () => {
    expect(textOf('{"a":1}\r{"a":2}\r')).toBe('{"a":1}\n{"a":2}\n');
    expect(textOf('{"a":1}\r\n{"a":2}\r')).toBe('{"a":1}\r\n{"a":2}\r');
  });

  it.each<[string, readonly number[], string]>([
    ['half of a character in UTF-16', [0xff, 0xfe, 0x7b, 0x00, 0x0a], 'expected UTF-16 text'],
    ['UTF-32', [0xff, 0xfe, 0, 0, 0x7b, 0, 0, 0], 'got UTF-32; save it as UTF-8'],
    ['a zip archive', [0x50, 0x4b, 0x03, 0x04, 0x14, 0x00], 'unpack it first with unzip'],
  ])('rejects %s with a suggested fix', (_, bytes, message) => {
    expect(() => textOf(Uint8Array.from(bytes))).toThrow(NotText);
    expect(() => textOf(Uint8Array.from(bytes))).toThrow(message);
  });
});
