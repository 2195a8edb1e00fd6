import { mkdirSync, writeFileSync, mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readFileLogs } from './file-logs.ts';

it('a node’s log files are concatenated, and missing ones are skipped', async () => {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'dtest-file-logs-'));
  const directory = temporary.path;
  mkdirSync(join(directory, 'logs'));
  writeFileSync(join(directory, 'logs/a.log'), 'one\n');
  writeFileSync(join(directory, 'b.txt'), 'two\n');
  const patterns = ['logs/*.log', join(directory, 'b.*'), 'none/*.log'];
  const told = await readFileLogs({ directory, patterns, locate: String });
  expect(told).toContain('==> logs/a.log <==\none\n');
  expect(told).toContain('b.txt <==\ntwo\n');
  expect(told.match(/==>/g)).toHaveLength(2);
});
