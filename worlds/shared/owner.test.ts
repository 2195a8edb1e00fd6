import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import { checkOwner, isOwnerAlive, ownerMark, readStartFromPs } from './owner.ts';

afterEach(() => {
  vi.unstubAllEnvs();
});

it('a process has the same start time in shells with different time zones and locales', () => {
  vi.stubEnv('TZ', 'AAA-9');
  const east = readStartFromPs(process.pid);
  vi.stubEnv('TZ', 'BBB+5');
  vi.stubEnv('LC_ALL', 'de_DE.UTF-8');
  expect(readStartFromPs(process.pid)).toBe(east);
});

const owner = JSON.stringify(join(import.meta.dirname, 'owner.ts'));
/** Prints its mark, and runs until its input ends. */
const script = `process.stdout.write(require(${owner}).ownerMark()); process.stdin.resume();`;
const inNewNamespace = ['--map-root-user', '--pid', '--fork', '--mount-proc'];

function withoutNamespace(mark: string): string {
  return mark.split(':').slice(0, 3).join(':');
}

it('an owner is alive until it exits, also if its mark has no PID namespace', () => {
  const exited = execFileSync(process.execPath, ['-e', script], { encoding: 'utf8', input: '' });
  const marks = [ownerMark(), exited];
  expect(marks.map(isOwnerAlive)).toEqual([true, false]);
  expect(marks.map(withoutNamespace).map(isOwnerAlive)).toEqual([true, false]);
});

it.each(['', 'macos'])(
  'an owner is checked under a former host name (platform "%s")',
  (platform) => {
    vi.stubEnv('DTEST_PLATFORM', platform);
    const exited = execFileSync(process.execPath, ['-e', script], { encoding: 'utf8', input: '' });
    const renamed = [ownerMark(), exited].map((mark) => mark.replace(/^[^:]*/, 'former-name'));
    expect(renamed.map(checkOwner)).toEqual(['running', 'exited']);
    const foreign = renamed.map((mark) => mark.replace(/[^:]*$/, 'another-machine'));
    expect(foreign.map(checkOwner)).toEqual(['unknown', 'unknown']);
  },
);

it('a mark without a machine ID is checked by its host name', () => {
  const exited = execFileSync(process.execPath, ['-e', script], { encoding: 'utf8', input: '' });
  const marks = [ownerMark(), exited].map((mark) => mark.replace(/:+[^:]*$/, ''));
  expect(marks.map(checkOwner)).toEqual(['running', 'exited']);
  expect(marks.map((mark) => checkOwner(`other-${mark}`))).toEqual(['unknown', 'unknown']);
});

it.runIf(spawnSync('unshare', [...inNewNamespace, 'true']).status === 0)(
  'a running owner in another PID namespace of this host is not taken for dead',
  async () => {
    const child = spawn('unshare', [...inNewNamespace, process.execPath, '-e', script]);
    const closed = once(child, 'close');
    try {
      const mark = String(await once(child.stdout, 'data'));
      expect(isOwnerAlive(mark)).toBe(true);
      // Its process ID belongs to another process here.
      expect(isOwnerAlive(withoutNamespace(mark))).toBe(false);
    } finally {
      child.stdin.end();
      await closed;
    }
  },
);
