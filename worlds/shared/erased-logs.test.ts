import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { streamFileLogs } from '../local/file-logs.ts';
import { collectLogEnd } from '../local/log-file.ts';
import { ErasedLogs } from './erased-logs.ts';

const directory = createSuiteDirectory();

it('a log is reported once if a restart empties it, and not if it grows or is rotated', async () => {
  const logs = new ErasedLogs(() =>
    streamFileLogs({ directory, patterns: ['*.log'], locate: String }),
  );
  const path = join(directory, 'kv.log');
  const restart = async (text: string): Promise<string> => {
    await logs.copyFiles();
    writeFileSync(path, text);
    const [erased = ''] = (await collectLogEnd(logs.stream())).split(/==> \w+\.log/);
    return erased;
  };
  expect(await restart('first\nhal')).toBe('');
  expect(await restart('first\nhalf\n')).toBe('');
  const erased = '==> erased by a restart <==\nfirst\nhalf\n';
  expect(await restart('second\n')).toBe(erased);
  await logs.copyFiles();
  renameSync(path, join(directory, 'old.log'));
  expect(await restart('third\n')).toBe(erased);
});

it('a log that is too large to copy may grow, and is unreadable once a restart empties it', async () => {
  const large = join(directory, 'large');
  mkdirSync(large);
  const write = (name: string, text: string): void => writeFileSync(join(large, name), text);
  const logs = new ErasedLogs(
    () => streamFileLogs({ directory: large, patterns: ['big.log', 'small.log'], locate: String }),
    1 << 20,
  );
  const lines = 'the same line\n'.repeat(100_000);
  write('big.log', `${lines}failure\n`);
  write('small.log', 'assertion failed\n');
  await logs.copyFiles();
  write('big.log', `${lines}failure\nrecovered\n`);
  write('small.log', '');
  expect(await Readable.from(logs.stream()).toArray()).toContain(
    '==> erased by a restart <==\nassertion failed\n',
  );

  write('big.log', `${lines}${lines}the end\n`);
  await expect(Readable.from(logs.stream()).toArray()).rejects.toThrow(
    'big.log was emptied or removed',
  );
  expect(await collectLogEnd(logs.stream())).toMatch(/the end\n==> small/);
});
