// cspell:ignore KUBECONFIG
// @module-tag gate
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { startTestRedis } from '../commands/campaign/queue/testing/redis.ts';
import { isInstalled } from '../core/testing/programs.ts';
import { createSuiteDirectory } from '../core/testing/temporary-directory.ts';
import { type CommandOutput, inProcess } from './testing/in-process.ts';
import { utilities } from './testing/utilities.ts';

const directory = createSuiteDirectory();

// `clean` and `doctor` must not reach this machine's engine or cluster, or the leftovers of other tests.
beforeEach(() => {
  vi.stubEnv('DOCKER_HOST', `unix://${join(directory, 'absent.sock')}`);
  vi.stubEnv('KUBECONFIG', join(directory, 'absent.yaml'));
  vi.stubEnv('TMPDIR', directory);
});
afterEach(() => void vi.unstubAllEnvs());

async function execute(command: string, args: string): Promise<CommandOutput> {
  await using redis = args.includes('QUEUE') ? await startTestRedis() : undefined;
  const line = `${command} ${args.replace('QUEUE', redis?.url ?? '')}`;
  return await inProcess(mkdtempSync(join(directory, 'project-')), line.trim().split(' '));
}

describe.each(Object.entries(utilities))('dtest %s', (command, { passing, failing }) => {
  const skip = passing[0].includes('QUEUE') && !isInstalled('redis-server');

  it('exits with 0 if it succeeds', { skip }, async () => {
    const [args, output] = passing;
    const { exitCode, stdout, stderr } = await execute(command, args);
    expect([exitCode, stdout], stderr).toEqual([0, expect.stringMatching(output)]);
  });

  it('says why it fails, and exits with another code', async () => {
    const [args, output, expected] = failing;
    const { exitCode, stdout, stderr } = await execute(command, args);
    expect([exitCode, stdout + stderr]).toEqual([expected, expect.stringMatching(output)]);
  });
});
