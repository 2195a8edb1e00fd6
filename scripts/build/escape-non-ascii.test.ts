import { runInNewContext } from 'node:vm';
import { expect, it } from 'vitest';
import { escapeNonAscii } from './escape-non-ascii.js';

it('escapes characters beyond ASCII, except in a tagged template', () => {
  const code = 'JSON.stringify([{ µs: "→ 😀" }, /[→😀]/u.test("😀"), `…`, String.raw`✗`])';
  const chunk = { fileName: 'chunk.js', code };
  escapeNonAscii().generateBundle({}, { chunk });
  expect(chunk.code.replaceAll(/[ -~]/g, '')).toBe('✗');
  expect(runInNewContext(chunk.code)).toBe(runInNewContext(code));
});
