import { execFileSync } from 'node:child_process';
import { readFileSync, statSync, mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { createTar } from './tar.ts';

it('tar can extract an archive, with modes and arbitrary content', async () => {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'dtest-tar-'));
  const directory = temporary.path;
  const long = 'ü'.repeat(70_000);
  const archive = await createTar([
    { path: 'data/', mode: 0o777 },
    { path: 'data/empty', mode: 0o600, content: '' },
    { path: 'data/long.txt', mode: 0o644, content: long },
  ]);
  execFileSync('tar', ['-xp', '--no-same-owner', '-C', directory], { input: archive });
  expect(readFileSync(join(directory, 'data/long.txt'), 'utf8')).toBe(long);
  expect(readFileSync(join(directory, 'data/empty'), 'utf8')).toBe('');
  expect(statSync(join(directory, 'data')).mode & 0o777).toBe(0o777);
  expect(statSync(join(directory, 'data/empty')).mode & 0o777).toBe(0o600);
});
