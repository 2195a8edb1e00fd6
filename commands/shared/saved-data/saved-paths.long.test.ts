import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { inProcess } from '../../../cli/testing/in-process.ts';
import {
  type StagingCluster,
  startStagingCluster,
} from '../../../worlds/existing/testing/staging-cluster.ts';
import { makePortable } from './saved-paths.ts';
import type { SavedTest } from '../readers/read-test.ts';

const root = realpathSync(mkdtempSync(join(tmpdir(), 'dtest-checkouts-')));
const artifact = join(root, 'downloads/artifact');
const systemPath = 'test/tickets.system.mts';
let staging: StagingCluster;

/**
 * A checkout whose system has a custom workload. Unless it is fixed, it has only two tickets, so
 * that 12 operations on five keys always repeat one for some key.
 */
function createCheckout(name: string, { isFixed = false, file = systemPath } = {}): string {
  const checkout = join(root, name);
  mkdirSync(join(checkout, '.git'), { recursive: true });
  mkdirSync(dirname(join(checkout, file)), { recursive: true });
  const source = `let issued = 0;
export default {
  name: 'tickets',
  hasKeys: true,
  addresses: ${JSON.stringify(staging.addresses)},
  client: { generate: () => ${isFixed ? 'issued++' : 'issued++ % 2'} },
  workloads: [{ name: 'issue', operations: { generate: null }, checker: 'unique-ids' }],
};`;
  writeFileSync(join(checkout, file), source);
  return checkout;
}

const readSavedTest = (run: string) =>
  JSON.parse(readFileSync(join(run, 'test.json'), 'utf8')) as SavedTest;

beforeAll(async () => {
  staging = await startStagingCluster();
  const ci = createCheckout('ci');
  const commandLine = 'run -s ./tickets.system.mts --nemesis none --ops 12 --json';
  const { stdout, stderr, exitCode } = await inProcess(join(ci, 'test'), commandLine.split(' '));
  expect(exitCode, stderr).toBe(1);
  cpSync(resolve(ci, 'test', (JSON.parse(stdout) as { path: string }).path), artifact, {
    recursive: true,
  });
  rmSync(ci, { recursive: true });
});
afterAll(async () => {
  await staging[Symbol.asyncDispose]();
  rmSync(root, { recursive: true });
});

it('a saved run has paths relative to its project', () => {
  const saved = readSavedTest(artifact);
  expect(saved.plan.systemFile?.path).toBe(systemPath);
  const scheduled = makePortable({ ...saved.plan, nemesisFile: resolve('faults.json') }, artifact);
  expect(scheduled.plan.nemesisFile).toBe('faults.json');
  expect(JSON.stringify(saved)).not.toContain(root);
});

it.for(['check', 'shrink', 'replay'])(
  '%s finds the system file in another checkout',
  async (command) => {
    const { exitCode, stderr } = await inProcess(createCheckout(`for-${command}`), [
      command,
      artifact,
    ]);
    expect(exitCode, stderr).toBe(1);
  },
);

it('an older run, which has an absolute path, uses the file of the checkout that it was copied to', async () => {
  const original = createCheckout('original');
  const fixed = createCheckout('fixed', { isFixed: true });
  const run = join(fixed, 'store/issue-tickets/2026-01-01T00-00-00.000');
  cpSync(artifact, run, { recursive: true });
  const { projectDirectory: _, plan, ...rest } = readSavedTest(run);
  const systemFile = { ...plan.systemFile, path: join(original, systemPath) };
  writeFileSync(join(run, 'test.json'), JSON.stringify({ ...rest, plan: { ...plan, systemFile } }));

  const { exitCode, stdout, stderr } = await inProcess(fixed, ['replay', run]);
  // The original file would fail. One pass on a real cluster does not confirm a fix.
  expect([exitCode, stdout], stderr).toEqual([2, expect.stringContaining('--budget')]);
  expect(stdout.replaceAll(/\s+/gu, ' ')).toContain(`${join(fixed, systemPath)} has changed since`);
});

it.for(['check', 'shrink', 'replay'])(
  '%s needs --system for a file that was renamed',
  async (command) => {
    const checkout = createCheckout(`renamed-for-${command}`, { file: 'renamed.mts' });
    const missing = await inProcess(checkout, [command, artifact]);
    expect(missing.exitCode).toBe(254);
    expect(missing.stderr).toContain('name the file with --system');
    const named = await inProcess(checkout, [command, artifact, '--system', './renamed.mts']);
    expect(named.exitCode, named.stderr).toBe(1);
  },
);
