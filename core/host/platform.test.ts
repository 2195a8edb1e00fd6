import { existsSync } from 'node:fs';
import { afterEach, expect, it, vi } from 'vitest';
import { getArch, getOs, procPath, readPidNamespace, readSysctl, sysPath } from './platform.ts';

afterEach(() => vi.unstubAllEnvs());

it('the platform is the real one by default', () => {
  vi.stubEnv('DTEST_PLATFORM', undefined);
  expect([getOs(), getArch()]).toEqual([process.platform, process.arch]);
  expect(existsSync(procPath('self'))).toBe(process.platform === 'linux');
});

it('the emulated macOS has neither /proc nor /sys', () => {
  vi.stubEnv('DTEST_PLATFORM', 'macos');
  expect([getOs(), getArch()]).toEqual(['darwin', 'arm64']);
  expect([procPath(), sysPath('fs')].filter(existsSync)).toEqual([]);
  expect([readPidNamespace(), readSysctl('kernel.ostype')]).toEqual([undefined, undefined]);
});

it('an unknown platform is rejected', () => {
  vi.stubEnv('DTEST_PLATFORM', 'darwin');
  expect(getOs).toThrow('to be macos, ubuntu or empty, got "darwin"');
});
