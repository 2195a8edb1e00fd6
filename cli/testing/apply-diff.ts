import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';

/** Reads a source file as the page shows it, without trailing comments. */
function readSource(path: string): string {
  return readFileSync(path, 'utf8').replaceAll(/(?<=\S) \/\/ .*/g, '');
}

/** Applies a diff whose first line is `@@ FILE @@`. */
export function applyDiff(directory: string, diff: string): void {
  const [header = '', ...lines] = diff.trimEnd().split('\n');
  const path = join(directory, header.replaceAll('@@', '').trim());
  const textWithout = (sign: string): string =>
    lines
      .filter((line) => !line.startsWith(sign))
      .map((line) => line.slice(1))
      .join('\n');
  const source = readSource(path);
  expect(source).toContain(textWithout('+'));
  writeFileSync(path, source.split(textWithout('+')).join(textWithout('-')));
}
