import {
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { createWorkDirectory } from './work-directory.ts';
import { createWorkingCopy, listWrittenFiles } from './working-copy.ts';

it('copies a project without its runs, and tells what a node wrote', async () => {
  const source = mkdtempSync(join(tmpdir(), 'copy-'));
  onTestFinished(() => rmSync(source, { recursive: true }));
  const run = 'store/rw/2030-01-01T00-00-00.000';
  for (const path of ['a.js', 'state', 'node_modules/b.js', 'store/c.go', `${run}/test.json`]) {
    mkdirSync(dirname(join(source, path)), { recursive: true });
    writeFileSync(join(source, path), 'old');
    utimesSync(join(source, path), 1, 1);
  }
  const copy = join(await createWorkDirectory(join(source, 'store'), 'now'), 'work');
  await createWorkingCopy(source, copy);
  expect(readdirSync(copy)).toEqual(['a.js', 'node_modules', 'state', 'store']);
  expect(readdirSync(join(copy, 'store'), { recursive: true })).toEqual(['c.go', 'rw']);
  writeFileSync(join(copy, 'state'), 'new');
  expect(listWrittenFiles(copy, 2000)).toEqual(['state']);
  expect(readFileSync(join(source, 'state'), 'utf8')).toBe('old');
});
