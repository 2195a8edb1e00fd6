import {
  linkSync,
  mkdirSync,
  mkdtempDisposableSync,
  readFileSync,
  readdirSync,
  readlinkSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import {
  createDraftOfNamedFile,
  createFile,
  listFiles,
  moveFromInside,
  overwriteInside,
  removeInside,
  removeInsideSync,
  removeOwnDirectory,
  replaceInside,
  truncateInside,
} from './files.ts';

/** `own` has one file, and links to the user's directory and to the user's file. */
function createDirectories() {
  const root = mkdtempDisposableSync(join(tmpdir(), 'dtest-files-'));
  onTestFinished(() => root.remove());
  const own = join(root.path, 'own');
  const users = join(root.path, 'users');
  mkdirSync(join(own, 'data'), { recursive: true });
  mkdirSync(users);
  writeFileSync(join(own, 'data/log'), 'entries');
  writeFileSync(join(users, 'thesis'), 'draft');
  symlinkSync(users, join(own, 'data/vendor'));
  symlinkSync(join(users, 'thesis'), join(own, 'shortcut'));
  const expectUntouched = () => {
    expect(readdirSync(users)).toEqual(['thesis']);
    expect(readFileSync(join(users, 'thesis'), 'utf8')).toBe('draft');
  };
  return { own, users, expectUntouched };
}

it('a walk follows no link, not even at its start', () => {
  const { own } = createDirectories();
  expect(listFiles(own)).toEqual(['data/log']);
  expect(listFiles(join(own, 'data/vendor/'))).toEqual([]);
});

const changes = {
  removeInside,
  removeInsideSync,
  replaceInside: (own: string, path: string) => replaceInside(own, path, 'new'),
  overwriteInside: (own: string, path: string) => overwriteInside(own, path, 'new'),
  truncateInside: (own: string, path: string) => truncateInside(own, path, 0),
  moveFromInside: (own: string, path: string) => moveFromInside(own, path, join(own, 'moved')),
};

it.for(Object.entries(changes))('%s reaches nothing outside its directory', async ([, change]) => {
  const { own, users, expectUntouched } = createDirectories();
  const attempt = (path: string) => Promise.try<unknown, []>(() => change(own, path));
  await expect(attempt('data/vendor/thesis')).rejects.toThrow('got a symbolic link');
  await expect(attempt('../users/thesis')).rejects.toThrow('expected a path inside');
  await expect(attempt(join(users, 'thesis'))).rejects.toThrow('expected a path inside');
  await Promise.allSettled([attempt('shortcut')]);
  expectUntouched();
});

it('a file is overwritten without changing its other names', () => {
  const { own, users, expectUntouched } = createDirectories();
  linkSync(join(users, 'thesis'), join(own, 'config'));
  overwriteInside(own, 'config', 'new');
  expect(readFileSync(join(own, 'config'), 'utf8')).toBe('new');
  expectUntouched();
});

it('removing a directory leaves what its links lead to', async () => {
  const { own, users, expectUntouched } = createDirectories();
  await removeOwnDirectory(`${own}/data/vendor/`);
  await removeOwnDirectory(own);
  expect(readdirSync(join(users, '..'))).toEqual(['users']);
  expectUntouched();
});

it('neither a new file nor a moved one replaces another', async () => {
  const { own, users, expectUntouched } = createDirectories();
  expect(() => createFile(join(own, 'shortcut'), 'new')).toThrow('EEXIST');
  await expect(moveFromInside(own, 'data/log', join(users, 'thesis'))).rejects.toThrow('exists');
  expectUntouched();
});

it('a named file changes only when its draft is complete, and keeps its mode and its links', () => {
  const { own, users, expectUntouched } = createDirectories();
  const { mode } = statSync(join(users, 'thesis'));
  const write = (isComplete: boolean) => {
    using draft = createDraftOfNamedFile(join(own, 'shortcut'));
    createFile(draft.path, 'final', { mode: 0o600 });
    if (isComplete) draft.replace();
  };
  write(false);
  expectUntouched();
  write(true);
  expect(readdirSync(users)).toEqual(['thesis']);
  expect(readFileSync(readlinkSync(join(own, 'shortcut')), 'utf8')).toBe('final');
  expect(statSync(join(users, 'thesis')).mode).toBe(mode);
  expect(() => createDraftOfNamedFile(users)).toThrow('is not a regular file');
});
