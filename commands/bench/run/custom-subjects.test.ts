import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { loadSubjects } from './custom-subjects.ts';
import { parseSubjects } from './subjects.ts';

const file = resolve(import.meta.dirname, '../../../systems/custom/testing/kv.system.ts');

it('a custom system is benchmarked by its file, alongside other systems', async () => {
  const { args, known, custom } = await loadSubjects(['raft', file, `${file}:reads=own`]);
  expect(custom?.name).toBe('small-kv');
  expect(parseSubjects(args, [], known).map(({ name, system }) => [name, system])).toEqual([
    ['raft', 'raft'],
    ['small-kv', 'small-kv'],
    ['small-kv:reads=own', 'small-kv'],
  ]);
});

function writeSystemFiles(paths: readonly string[]): string[] {
  const root = mkdtempSync(join(tmpdir(), 'dtest-checkouts-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  return paths.map((each) => {
    const path = join(root, each);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, `export default { name: 'kv', command: 'kv', client: { read: () => 1 } };`);
    return path;
  });
}

it.each([
  { paths: ['base/a.mjs', 'a.mjs'], names: ['kv-base', 'kv'] },
  { paths: ['base/api/a.mjs', 'api/a.mjs'], names: ['kv-base', 'kv'] },
  { paths: ['v1.2/api/a.mjs', 'Next/api/a.mjs'], names: ['kv-v1-2', 'kv-next'] },
])('checkouts of one system are named after their directories: $names', async (each) => {
  const files = writeSystemFiles(each.paths);
  const { args, known } = await loadSubjects(files);
  expect(args).toEqual(each.names);
  expect(args.map((name) => known[name]?.file?.path)).toEqual(files);
});

it('two systems with the same name in one directory are rejected', async () => {
  await expect(loadSubjects(writeSystemFiles(['a.mjs', 'b.mjs']))).rejects.toThrow(
    'rename one of them',
  );
});

it('gives each benchmark its own instance of a database, which remembers addresses', async () => {
  const [first, second] = await Promise.all([loadSubjects(['mongodb']), loadSubjects(['mongodb'])]);
  expect(first.known.mongodb?.launch).not.toBe(second.known.mongodb?.launch);
});
