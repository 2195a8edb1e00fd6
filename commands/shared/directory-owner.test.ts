import { spawnSync } from 'node:child_process';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { claimDirectory, isInUse, ownerFile } from './directory-owner.ts';
import { ownerMark } from '../../worlds/shared/owner.ts';

const parent = createSuiteDirectory();

function createOwnedBy(mark: string): string {
  const directory = mkdtempSync(join(parent, 'result-'));
  writeFileSync(join(directory, ownerFile), mark);
  return directory;
}

it('a directory has one owner until that releases it, however long it is quiet', async () => {
  const claim = await claimDirectory(parent);
  expect(await isInUse(parent, Date.now() + 3_600_000)).toBe(true);
  await expect(claimDirectory(parent)).rejects.toThrow('still writing');
  await claim[Symbol.asyncDispose]();
  expect(await isInUse(parent)).toBe(false);
});

it('the directory of a process that has ended can be claimed at once', async () => {
  const { pid } = spawnSync('true');
  const directory = createOwnedBy(ownerMark().replace(`:${process.pid}:`, `:${pid}:`));
  expect(await isInUse(directory)).toBe(false);
  await using _ = await claimDirectory(directory);
  expect(await isInUse(directory)).toBe(true);
});

it('an owner on another machine counts as running while it touches its file', async () => {
  const directory = createOwnedBy('elsewhere:7:100::other-machine');
  expect(await isInUse(directory)).toBe(true);
  expect(await isInUse(directory, Date.now() + 120_000)).toBe(false);
});
