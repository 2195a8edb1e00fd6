import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { isLinux } from '../../core/host/platform.ts';
import { explainNoBootstrap } from './debian.ts';
import { getCacheDirectory } from '../../core/host/platform.ts';

afterEach(() => vi.unstubAllEnvs());

describe('a base image built from packages', () => {
  it.skipIf(!isLinux())('needs debootstrap, and says how to install it', async () => {
    const empty = mkdtempSync(join(tmpdir(), 'dtest-path-'));
    vi.stubEnv('PATH', empty);
    expect(await explainNoBootstrap()).toContain('apt-get install debootstrap');
    rmSync(empty, { recursive: true });
  });
});

describe('a slow build artifact', () => {
  it('is stored in the user’s cache directory', () => {
    vi.stubEnv('XDG_CACHE_HOME', '/somewhere/cache');
    expect(getCacheDirectory()).toBe('/somewhere/cache/dtest');
    vi.stubEnv('XDG_CACHE_HOME', '');
    vi.stubEnv('HOME', '/home/me');
    expect(getCacheDirectory()).toBe('/home/me/.cache/dtest');
  });
});
