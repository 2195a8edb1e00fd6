import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { streamFileLogs } from '../local/file-logs.ts';
import { collectLogEnd } from '../local/log-file.ts';
import { ErasedLogs } from './erased-logs.ts';

const directory = createSuiteDirectory();

it('a log is reported once if a restart empties it, and not if it grows or is rotated', async () => {
  const logs = new ErasedLogs(() => streamFileLogs(directory, ['*.log']));
  const path = join(directory, 'kv.log');
  const restart = async (text: string): Promise<string> => {
    await logs.copyFiles();
    writeFileSync(path, text);
    return collectLogEnd(logs.stream());
  };
  expect(await restart('first\nhal')).toBe('');
  expect(await restart('first\nhalf\n')).toBe('');
  const erased = '==> erased by a restart <==\nfirst\nhalf\n';
  expect(await restart('second\n')).toBe(erased);
  await logs.copyFiles();
  renameSync(path, join(directory, 'old.log'));
  expect(await restart('third\n')).toBe(erased);
});
