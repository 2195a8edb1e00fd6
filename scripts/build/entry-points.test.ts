import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { isThorough } from '../../core/testing/tries.ts';
import { findEntryPoints } from './entry-points.js';

const imports = `import { fork as start } from 'node:child_process';
import { Worker } from 'node:worker_threads';
import { entryPath, entryUrl } from './locate.ts';
`;

/** Searches a project that consists of these files, starting at `main.ts`. */
function findIn(files: Readonly<Record<string, string>>): string[] {
  const root = mkdtempSync(join(tmpdir(), 'dtest-entry-points-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  writeFileSync(join(root, 'locate.ts'), '');
  for (const [name, text] of Object.entries(files)) writeFileSync(join(root, name), imports + text);
  return findEntryPoints(root, ['main.ts']);
}

it('finds entry points behind dynamic imports and behind other entry points', () => {
  const found = findIn({
    'main.ts': "await import('./lazy.ts');",
    'lazy.ts': "new Worker(entryUrl('thread.ts'));",
    'thread.ts': "spawn(process.execPath, [entryPath('child.ts')]);",
    'child.ts': '',
    'unused.ts': "start(entryUrl('unused.ts'));",
  });
  expect(found).toEqual(['child.ts', 'main.ts', 'thread.ts']);
});

it.each([
  ['new Worker(path);', 'located with entryUrl'],
  ["start('child.js');", 'located with entryUrl'],
  ["spawn(node, [join(import.meta.dirname, 'child.ts')]);", 'located with entryUrl'],
  ['const url = new URL(`./child.${extension}`, import.meta.url);', 'located with entryUrl'],
  ['new Worker(entryUrl(`${name}.ts`));', 'a string literal'],
  ["start(entryUrl('missing.ts'));", 'an existing source file'],
])('rejects %s', (code, expected) => {
  expect(() => findIn({ 'main.ts': code })).toThrow(
    new RegExp(`^main.ts:4: expected .*${expected}`),
  );
});

it.runIf(isThorough)('resolves every entry point of dtest', () => {
  expect(findEntryPoints(join(import.meta.dirname, '../..'))).toContain(
    'commands/bench/load/thread/metronome.ts',
  );
});
