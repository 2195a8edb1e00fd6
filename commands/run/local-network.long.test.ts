import { chmod, writeFile, mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa, execaSync } from 'execa';
import { describe, it } from 'vitest';

const dtest = join(import.meta.dirname, '../../bin/dtest.js');
const system = join(import.meta.dirname, 'testing/advertising.system.ts');

/** Root runs these tests as the user `nobody`. */
const asUser =
  process.getuid?.() === 0
    ? ['setpriv', '--reuid=65534', '--regid=65534', '--clear-groups']
    : ['env'];
const [launcher = '', ...launcherArgs] = asUser;

/** Whether the user can read this checkout and create namespaces. */
function canUserIsolateNodes(): boolean {
  const support = join(import.meta.dirname, '../../worlds/local/namespaces/support.ts');
  const script = `process.exit(require(${JSON.stringify(support)}).detectNamespaces().tools ? 0 : 1)`;
  return !execaSync(launcher, [...launcherArgs, process.execPath, '-e', script], { reject: false })
    .failed;
}

async function runPartition(prefix: readonly string[], network: string) {
  await using directory = await mkdtempDisposable(join(tmpdir(), 'dtest-local-network-'));
  const cwd = directory.path;
  await chmod(cwd, 0o777);
  const faults = [{ fault: 'partition', nodes: ['n1'], at: '1s', for: '6s' }];
  await writeFile(join(cwd, 'faults.json'), JSON.stringify(faults));
  const flags = '--world local --nemesis-file faults.json --time 7s --rate 60 --seed 3 --json';
  const [file = '', ...args] = [
    ...prefix,
    process.execPath,
    dtest,
    'run',
    '--system',
    system,
    ...flags.split(' '),
  ];
  const env = { HOME: cwd, TMPDIR: cwd, DTEST_LOCAL_NETWORK: network };
  const { exitCode, stdout } = await execa(file, args, { cwd, env, reject: false });
  return { exitCode, stdout, facts: (JSON.parse(stdout) as { facts: object }).facts };
}

describe.concurrent('a service whose nodes advertise their addresses', () => {
  it.skipIf(!canUserIsolateNodes())('is partitioned without root', async ({ expect }) => {
    const { exitCode, stdout, facts } = await runPartition(asUser, 'auto');
    expect(facts).toMatchObject({ network: 'namespaces' });
    expect(stdout).toContain('not linearizable');
    expect(exitCode).toBe(1);
  });

  it('is not valid behind proxies, although they block some of its traffic', async ({ expect }) => {
    const { exitCode, stdout, facts } = await runPartition([], 'proxies');
    expect(facts).toMatchObject({
      network: 'proxies',
      networkFallback: 'DTEST_LOCAL_NETWORK is "proxies"',
    });
    expect(stdout).toMatch(/connected to each other directly.*--world docker/);
    expect(stdout).toContain('faults on UDP');
    expect(exitCode).toBe(2);
  });
});
