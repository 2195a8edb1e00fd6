// The installed dtest in the emulation of macOS, with the real engine.
import { cpSync, existsSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa, execaSync } from 'execa';
import { describe, expect, it } from 'vitest';
import { isRootUser } from '../../../core/host/platform.ts';
import { eventually } from '../../../core/testing/eventually.ts';
import { createSuiteDirectory } from '../../../core/testing/temporary-directory.ts';
import { connectEngine } from '../../../docker/engine.ts';
import { debianReference } from '../../../docker/images/debian.ts';
import { listResources } from '../../../docker/remove.ts';
import { bin } from '../../testing/installation.ts';

const root = join(import.meta.dirname, '../../..');
const project = createSuiteDirectory();
const outside = createSuiteDirectory();
const cache = createSuiteDirectory();

/** `script` gets dtest's command line as its arguments. The Mac has Go, and nothing else that is not standard. */
function startOnMac(args: readonly string[], script = 'exec "$@"') {
  const go = execaSync('go', ['env', 'GOROOT', 'GOCACHE']).stdout.split('\n');
  const prelude = `cd "$PROJECT" && PATH=$PATH:$GO_BIN && ${script}`;
  const env = {
    PROJECT: project,
    GO_BIN: `${go[0]}/bin`,
    GOCACHE: go[1] ?? '',
    XDG_CACHE_HOME: cache,
    CI: '',
  };
  const command = ['macos', 'sh', '-c', prelude, 'sh', 'node', bin, ...args];
  return execa(join(root, '.ci/emulate'), command, { env, all: true, reject: false });
}

function writeSystem(name: string, fields: string): string {
  writeFileSync(
    join(project, `${name}.system.mts`),
    `import { defineSystem, http } from 'dtest';
    export default defineSystem({ name: '${name}', nodes: 1, ${fields} });`,
  );
  return `./${name}.system.mts`;
}

async function listContainers(): Promise<unknown[]> {
  const resources = await listResources((await connectEngine()).docker);
  return resources.filter(({ mark }) => mark.runId.startsWith('simulator-'));
}

async function listLeftovers(): Promise<unknown[]> {
  const directories = readdirSync(join(cache, 'dtest'));
  return [
    ...(await listContainers()),
    ...directories.filter((name) => name.startsWith('exchange')),
  ];
}

async function expectNothingLeft(): Promise<void> {
  expect(await listLeftovers()).toEqual([]);
}

cpSync(join(root, 'worlds/simulator/go/testing/go.mod'), join(project, 'go.mod'));
cpSync(join(root, 'worlds/simulator/go/testing/durable'), join(project, 'durable'), {
  recursive: true,
});
cpSync(join(root, 'examples/key-value'), project, { recursive: true });
const server = `command: 'node server.js', env: ({ port, dataDir }) => ({ PORT: port, DATA_DIR: dataDir }),`;
const functions = `{
  read: async ({ key }, { url }) => (await (await fetch(url + '/kv/' + key)).json()).value,
  write: async ({ key, value }, { url }) =>
    (await fetch(url + '/kv/' + key, { method: 'PUT', body: JSON.stringify({ value }) })).json(),
}`;
const keyValue = `${server}
  client: http({ read: 'GET /kv/{key} -> value', write: 'PUT /kv/{key} {"value": {value}}' }),`;
const systems = {
  node: writeSystem('node', keyValue),
  go: writeSystem(
    'go',
    `go: './durable', fixedPorts: true, command: ({ program }) => [program, 'rename-unsynced'],
    client: http({ read: 'GET /{key}', write: 'PUT /{key}/{value}' }),`,
  ),
};
const load = [
  '--nemesis',
  'power',
  '--nemesis-interval',
  '600ms',
  '--time',
  '2s',
  '--rate',
  '30',
  '--swarm',
  'off',
];

// For root, the emulation has directories that the engine cannot see.
describe.skipIf(isRootUser())('on a Mac, without root,', () => {
  it.each(['go', 'node'] as const)(
    'a bug of a %s program is found, repeated and remembered',
    async (language) => {
      const junit = join(outside, `${language}.xml`);
      const campaign = await startOnMac([
        'campaign',
        systems[language],
        ...load,
        '--seeds',
        '1..4',
        '--fail-fast',
        '--workers',
        '1',
        '--junit',
        junit,
      ]);
      expect(campaign.exitCode, campaign.all).toBe(1);
      expect(campaign.stderr.match(/in a container/g)).toHaveLength(1);
      expect(readFileSync(junit, 'utf8')).toContain('<failure');
      const [, run = ''] = /dtest replay (\S+)/.exec(campaign.stdout) ?? [];
      for (const file of ['report.html', 'charts/throughput.png'])
        expect(existsSync(join(project, run, file)), file).toBe(true);

      const replay = await startOnMac(['replay', run, '--json']);
      expect(replay.exitCode, replay.all).toBe(1);
      expect(JSON.parse(replay.stdout)).toMatchObject({ notes: [expect.stringContaining('same')] });

      const remember = await startOnMac(['remember', run, '--budget', '4']);
      expect(remember.exitCode, remember.all).toBe(0);
      expect(
        existsSync(join(project, /dtest-bugs\/\S+\.json/.exec(remember.stdout)?.[0] ?? '-')),
      ).toBe(true);
      await expectNothingLeft();
    },
  );

  it.each([
    ["a program runs in its system's image, which gets Node.js for dtest", keyValue],
    ['so does a client of functions', `${server} client: ${functions},`],
  ])('%s', async (_, fields) => {
    const system = writeSystem('imaged', `image: '${debianReference}', ${fields}`);
    const { exitCode, all } = await startOnMac([
      'run',
      '--system',
      system,
      '--world',
      'sim',
      '--nemesis',
      'kill',
      '--time',
      '3s',
      '--nemesis-interval',
      '600ms',
      '--rate',
      '30',
      '--seed',
      '1',
    ]);
    expect(exitCode, all).toBe(0);
    expect(all).toContain(`in a container of ${debianReference}`);
  });

  it('a container that ends without dtest gives no verdict', async () => {
    const system = writeSystem(
      'killed',
      `${keyValue} setup: () => void process.kill(process.pid, 'SIGKILL'),`,
    );
    const { exitCode, stdout } = await startOnMac([
      'run',
      '--system',
      system,
      '--world',
      'sim',
      '--json',
    ]);
    expect(exitCode).toBe(255);
    expect(stdout).toContain('ended with the code 137');
    await expectNothingLeft();
  });

  it.each([
    ['INT', 2],
    ['KILL', 128 + 9],
  ])('SIG%s ends the container too, with the exit code %i', async (signal, code) => {
    const pidPath = join(outside, signal);
    const args = [
      'campaign',
      systems.node,
      '--nemesis',
      'kill',
      '--workers',
      '1',
      '--seeds',
      '1..100000',
      '--store',
      signal,
    ];
    const campaign = startOnMac(args, `echo $$ > ${pidPath} && exec "$@"`);
    await eventually('the campaign to start', () => existsSync(join(project, signal)));
    process.kill(Number(readFileSync(pidPath, 'utf8')), `SIG${signal}`);
    expect((await campaign).exitCode).toBe(code);
    // After SIGKILL, a watchdog removes the container and the directory, in no particular order.
    if (signal === 'KILL') await expect.poll(listLeftovers).toEqual([]);
    await expectNothingLeft();
  });
});
