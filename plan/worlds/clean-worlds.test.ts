import { join } from 'node:path';
import { expect, it, vi, afterEach } from 'vitest';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { cleanWorlds } from './clean-worlds.ts';

const directory = createSuiteDirectory();
afterEach(() => vi.unstubAllEnvs());

it('names a world that it could not look into, with the remedy', async () => {
  vi.stubEnv('DOCKER_HOST', `unix://${join(directory, 'absent.sock')}`);
  const { skippedWorlds } = await cleanWorlds({ includeKept: false, isAlive: () => true });
  expect(skippedWorlds).toEqual([expect.stringMatching(/^docker: Cannot connect .*: start it/)]);
});
