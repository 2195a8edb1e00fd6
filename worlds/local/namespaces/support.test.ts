import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { isLinux } from '../../../core/host/platform.ts';
import { detectNamespaces } from './support.ts';

const module = JSON.stringify(join(import.meta.dirname, 'support.ts'));
const printReason = ['-p', `require(${module}).detectNamespaces().problem.reason`];

it.skipIf(detectNamespaces().tools === undefined)(
  'a user who may not create namespaces gets the reason',
  async ({ skip }) => {
    // The kernel refuses further namespaces to a process whose user ID is not mapped.
    const { failed } = await execa('unshare', ['--user', 'true'], { reject: false });
    skip(failed, 'user namespaces are unavailable');
    const { stdout } = await execa('unshare', ['--user', process.execPath, ...printReason]);
    expect(stdout).toMatch(
      /^this user cannot set up network namespaces \(unshare: .*not permitted/,
    );
  },
);

it.runIf(isLinux())('missing programs are named', async () => {
  const { stdout } = await execa(process.execPath, printReason, {
    env: { PATH: '', DTEST_PLATFORM: '' },
  });
  expect(stdout).toMatch(/^network namespaces need .*\bperl$/);
});
