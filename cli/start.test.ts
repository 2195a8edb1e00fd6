import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { bin } from './testing/installation.ts';

/** What Node.js does for a user without an entry in /etc/passwd. Only root could become one. */
const withoutPasswdEntry = `
import os from 'node:os';
import { syncBuiltinESMExports } from 'node:module';
const fail = () => { throw new Error('uv_os_get_passwd returned ENOENT'); };
Object.assign(os, { userInfo: fail, homedir: () => process.env.HOME ?? fail() });
syncBuiltinESMExports();`;

it('dtest starts for a user without HOME, SHELL and an entry in /etc/passwd', async () => {
  const preload = `data:text/javascript,${encodeURIComponent(withoutPasswdEntry)}`;
  const { stdout } = await execa(process.execPath, ['--import', preload, bin, '--version'], {
    env: { HOME: undefined, SHELL: undefined, XDG_CACHE_HOME: undefined },
  });
  expect(stdout).toMatch(/^dtest\/\d/);
});

it.for([bin, join(import.meta.dirname, '../index.ts')])(
  'Node.js 24 is rejected by %s',
  async (path) => {
    const preload = `data:text/javascript,Object.defineProperty(process.versions,'node',{value:'24.1.0'})`;
    await expect(execa(process.execPath, ['--import', preload, path])).rejects.toThrow(
      'dtest: expected Node.js 26 or newer, got 24.1.0; install one',
    );
  },
);

/** Timers are postponed, so that a slow machine does not reach the fallback. */
const forbidExit = `
const start = setTimeout;
globalThis.setTimeout = (callback) => start(callback, 1e9);
process.exit = () => process.abort();`;

const failAfterResult = `
const timer = setInterval(() => {
  if (process.listenerCount('beforeExit') > 0 || !process.exitCode) return;
  clearInterval(timer);
  process.exitCode = 0;
  throw new Error('late');
});`;

it.for([
  ['without process.exit, which can deadlock', forbidExit],
  ['despite a timer that stays active', 'setInterval(() => {}, 1000)'],
  ['despite an error after the result', failAfterResult],
] as const)('dtest ends with its exit code %s', async ([, code]) => {
  const args = [
    '--import',
    `data:text/javascript,${encodeURIComponent(code)}`,
    bin,
    'check',
    'missing.edn',
  ];
  expect(await execa(process.execPath, args, { reject: false })).toMatchObject({ exitCode: 254 });
});
