import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { cleanWorlds } from './clean-worlds.ts';

it('names a world that it could not look into, with the remedy', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'dtest-clean-'));
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(directory, { recursive: true });
  });
  vi.stubEnv('DOCKER_HOST', `unix://${join(directory, 'absent.sock')}`);
  const { skippedWorlds } = await cleanWorlds({ includeKept: false, isAlive: () => true });
  expect(skippedWorlds).toEqual([expect.stringMatching(/^docker: Cannot connect .*: start it/)]);
});
