import { mkdtempDisposable, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { createFileJournal } from './journal-file.ts';

it('writes all chunks in order before it ends', async () => {
  await using directory = await mkdtempDisposable(join(tmpdir(), 'dtest-journal-'));
  const path = join(directory.path, 'journal');
  const journal = createFileJournal(path, vi.fn());
  for (const text of ['one ', 'two ', 'three']) journal.take(Buffer.from(text));
  await journal.end();
  expect(await readFile(path, 'utf8')).toBe('one two three');
});

it('fails once if the disk falls too far behind', async () => {
  await using directory = await mkdtempDisposable(join(tmpdir(), 'dtest-journal-'));
  const onError = vi.fn();
  const journal = createFileJournal(join(directory.path, 'journal'), onError);
  const megabyte = new Uint8Array(1 << 20);
  for (let count = 0; count < 70; count++) journal.take(megabyte);
  await expect(journal.end()).rejects.toThrow('the disk is slower than the load');
  expect(onError).toHaveBeenCalledOnce();
});
