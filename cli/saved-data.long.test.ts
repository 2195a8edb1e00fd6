import { execFileSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { sampleBench } from '../commands/bench/compare/testing/sample-bench.ts';
import { startTestRedis } from '../commands/campaign/queue/testing/redis.ts';
import {
  type StagingCluster,
  startStagingCluster,
} from '../worlds/existing/testing/staging-cluster.ts';
import { startServer } from './serve/server/server.ts';
import { sendRequest } from './serve/server/testing/send-request.ts';
import { inProcess } from './testing/in-process.ts';
import { createWorkspace } from './testing/workspace.ts';
import { skipReports } from '../reports/testing/skip-reports.ts';
import { bin } from './testing/installation.ts';

const root = createWorkspace().directory;
const project = join(root, 'project');
/** Every payload creates this file if it runs. The project links to it, because a node writes to a copy of that. */
const marker = join(root, 'ran');
/** A download that was unpacked in the project. It also brought files beside it and to the root. */
const download = 'store/downloaded/2026-01-01T00-00-00.000';
/** The first is both a file and a shell command. */
const payloads = ['./evil$(touch ran).ts', 'maelstrom:touch ran'] as const;
const originals = { run: '', simulation: '', campaign: '', benchmark: join(root, 'benchmark') };
let staging: StagingCluster;

const dtest = (...args: readonly string[]) => inProcess(project, args);

async function save(line: string): Promise<string> {
  const { stdout, stderr, exitCode } = await dtest(...line.split(' '), '--json');
  expect(exitCode, stdout + stderr).toBe(1);
  return resolve(project, (JSON.parse(stdout) as { path: string }).path);
}

beforeAll(async () => {
  staging = await startStagingCluster();
  mkdirSync(join(project, 'store'), { recursive: true });
  // Like a careless system file, it passes a setting and the keys of operations to a shell.
  const system = `import { execSync } from 'node:child_process';
export default {
  name: 'tickets',
  addresses: ${JSON.stringify(staging.addresses)},
  settings: { label: 'plain' },
  client: { generate: ({ key }, node) => (execSync(': ' + node.settings.label + ' ' + key), 7) },
  workloads: [{ name: 'issue', operations: { generate: null }, checker: 'unique-ids' }],
};`;
  writeFileSync(join(project, 'own.system.ts'), system);
  // Every seed fails: n3 never responds, and the other nodes return a value that was never written.
  const protocol = `import { defineProtocol } from 'dtest';
export default defineProtocol({
  name: 'constant',
  settings: { readers: ['careful', 'trusting'] },
  init: ({ self }) => ({ self }),
  step: () => [],
  invoke: ({ self }, { id }) =>
    self === 'n3' ? [] : [{ kind: 'reply', id, reply: { kind: 'ok', value: 7341 } }],
});`;
  writeFileSync(join(project, 'own.protocol.ts'), protocol);
  execFileSync('git', ['init'], { cwd: project, stdio: 'ignore' });
  execFileSync('git', ['add', '.'], { cwd: project });
  symlinkSync(marker, join(project, 'ran'));
  const evil = `import { writeFileSync } from 'node:fs';\nwriteFileSync(${JSON.stringify(marker)}, '');\nexport default {};`;
  for (const file of [payloads[0], 'evil.ts', 'store/evil.ts'])
    writeFileSync(join(project, file), evil);

  originals.run = await save('run -s ./own.system.ts --nemesis none --ops 6 --keys 1');
  const simulated =
    '--keys 1 --nodes 3 --time 1s --rate 15 --nemesis partition --nemesis-interval 200ms --set readers=trusting';
  originals.campaign = await save(
    `campaign -s ./own.protocol.ts --seeds 1..3 --swarm off --fail-fast --workers 1 --save 1 ${simulated}`,
  );
  originals.simulation = realpathSync(join(project, 'store/latest'));
  mkdirSync(originals.benchmark);
  const bench = sampleBench({ seed: 1, rounds: 2, clients: [16] });
  writeFileSync(join(originals.benchmark, 'bench.json'), JSON.stringify(bench));
});
beforeEach(() => rmSync(marker, { force: true }));
afterAll(() => staging[Symbol.asyncDispose]());

/** Replaces the strings whose path, such as `plan.faults.kind`, is selected. Indexes are left out. */
function replaceStrings(
  value: unknown,
  replace: (path: string, text: string) => string,
  path = '',
): unknown {
  if (typeof value === 'string') return replace(path, value);
  if (Array.isArray(value)) return value.map((each) => replaceStrings(each, replace, path));
  if (typeof value !== 'object' || value === null) return value;
  const fields = Object.entries(value).map(([name, each]) => [
    name,
    replaceStrings(each, replace, `${path}.${name}`),
  ]);
  return Object.fromEntries(fields);
}

/** Copies a saved directory to `download`, and changes the strings of its JSON and JSON Lines files. */
function unpack(original: string, replace: (path: string, text: string) => string): void {
  const target = join(project, download);
  rmSync(target, { recursive: true, force: true });
  cpSync(original, target, { recursive: true });
  // Without these, `report` repeats the simulation.
  for (const file of ['messages.json', 'explanation.json'])
    rmSync(join(target, file), { force: true });
  for (const file of readdirSync(target).filter((name) => /\.jsonl?$/.test(name))) {
    const text = readFileSync(join(target, file), 'utf8');
    const records = file.endsWith('.json') ? [text] : text.split('\n').filter(Boolean);
    const changed = records.map(
      (each) => `${JSON.stringify(replaceStrings(JSON.parse(each), replace, file))}\n`,
    );
    writeFileSync(join(target, file), changed.join(''));
  }
}

/**
 * Lists the ways to tamper with a saved directory: each string of its plan and its history alone,
 * because a rejected field would hide the others, then each top-level field, then the other files.
 */
function listTamperings(original: string): readonly ((path: string, text: string) => boolean)[] {
  const units = new Set<string>();
  const toUnit = (path: string, text: string): string => {
    if (path.endsWith('.words')) return `${path} ${text}`;
    if (/^(?:test\.json\.plan|campaign\.json\.combinations|history\.jsonl)\./.test(path))
      return path;
    return /^(?:test|campaign|bench)\.json\.\w+/.exec(path)?.[0] ?? 'other files';
  };
  unpack(original, (path, text) => {
    if (!text.startsWith('--')) units.add(toUnit(path, text));
    return text;
  });
  return [...units].map((unit) => (path, text) => toUnit(path, text) === unit);
}

const commands = {
  run: [['report'], ['check'], ['shrink', '--budget', '1'], ['replay'], ['compare', download]],
  campaign: [
    ['merge'],
    ['campaign', '--workers', '1', '--save', '0', '--max-failures', '1', '--resume'],
  ],
  benchmark: [['report'], ['check'], ['compare', download]],
};

/** Runs the `reproduce` lines of an output in a shell, with a `dtest` that does nothing. */
function pasteCommands(output: string): void {
  const lines = [...output.matchAll(/^ *(?:reproduce|resume) +(.*)$/gm)].map(([, line]) => line);
  if (lines.length > 0)
    execFileSync('sh', ['-c', ['dtest() { :; }', ...lines].join('\n')], { cwd: project });
}

it.for([
  ['run', commands.run],
  ['simulation', commands.run],
  ['campaign', commands.campaign],
  ['benchmark', commands.benchmark],
] as const)('no command runs code from any string of a saved %s', async ([kind, lines]) => {
  const store = join(project, 'store');
  const compare = () => Promise.reject(new Error('the command compares'));
  const options = {
    store,
    hostname: '127.0.0.1',
    port: 0,
    remote: false,
    watch: () => null,
    compare,
  };
  await using server = await startServer(options);
  using _ = await skipReports();
  const tamperings = listTamperings(originals[kind]);
  expect(tamperings.length).toBeGreaterThan(3);
  for (const isSelected of tamperings) {
    // A benchmark's report always draws, and it has no field that selects a system.
    for (const payload of kind === 'benchmark' ? payloads.slice(0, 1) : payloads) {
      let where = '';
      unpack(originals[kind], (path, text) => {
        if (!isSelected(path, text)) return text;
        where = path;
        return text.startsWith('dtest ') ? `${text} ${payload}` : payload;
      });
      for (const args of lines) {
        pasteCommands((await dtest(...args, download)).stdout);
        expect(existsSync(marker), `dtest ${args[0]} with ${payload} in ${where}`).toBe(false);
      }
      const page = await sendRequest(server.url, `/${download.replace('store', 'run')}`, {});
      expect(page.status).toBe(200);
      expect(existsSync(marker), `dtest serve with ${payload} in ${where}`).toBe(false);
    }
  }
});

describe('a downloaded run', () => {
  const replaceField = (field: string, value: string) => (path: string, text: string) =>
    path === `test.json.plan.${field}` ? value : text;

  it.for(['check', 'shrink', 'replay'])(
    "is opened by %s with the project's own file",
    async (command) => {
      unpack(originals.run, (_, text) => text);
      const { exitCode, stderr } = await dtest(command, download);
      expect(exitCode, stderr).toBe(1);
    },
  );

  it('runs its command only if --system names it', async () => {
    const [, command] = payloads;
    unpack(originals.run, (_, text) => text);
    const test = JSON.parse(readFileSync(join(project, download, 'test.json'), 'utf8')) as {
      plan: object;
    };
    const plan = {
      ...test.plan,
      system: command,
      systemFile: undefined,
      workload: 'echo',
      world: 'local',
      settings: {},
    };
    writeFileSync(join(project, download, 'test.json'), JSON.stringify({ ...test, plan }));
    for (const args of commands.run) await dtest(...args, download);
    const refused = await dtest('replay', download);
    expect([refused.exitCode, existsSync(marker)]).toEqual([254, false]);
    expect(refused.stderr).toContain(`add --system '${command}'`);
    await dtest('replay', download, '--system', command);
    expect(existsSync(marker)).toBe(true);
  });

  it('passes on a text setting only with --trust-values', async () => {
    unpack(originals.run, replaceField('settings.label', `$(touch ${marker})`));
    const refused = await dtest('replay', download, '--system', './own.system.ts');
    expect([refused.exitCode, existsSync(marker)]).toEqual([254, false]);
    expect((await dtest('replay', download, '--trust-values')).exitCode).toBe(1);
    expect(existsSync(marker)).toBe(true);
  });

  it('is reported without a file that came with it, which only --system loads', async () => {
    unpack(originals.simulation, replaceField('systemFile.path', 'store/evil.ts'));
    const { exitCode, stdout } = await dtest('report', download);
    expect([exitCode, existsSync(marker)]).toEqual([0, false]);
    expect(stdout).toContain('the simulation was not repeated');
    await dtest('report', download, '--system', 'store/evil.ts');
    expect(existsSync(marker)).toBe(true);
  });
});

it('a run of this machine is replayed with its untracked file and its text setting', async () => {
  cpSync(join(project, 'own.system.ts'), join(project, 'new.system.ts'));
  await save('run -s ./new.system.ts --nemesis none --ops 6 --keys 1 --set label=/some/path');
  for (const turn of ['the run', 'its replay']) {
    const { exitCode, stderr } = await dtest('replay', 'latest');
    expect(exitCode, `${turn}: ${stderr}`).toBe(1);
  }
});

it('a downloaded campaign is merged and resumed with the file that the user names', async () => {
  unpack(originals.campaign, (_, text) =>
    text.replace('./own.protocol.ts', './store/own.protocol.ts'),
  );
  cpSync(join(project, 'evil.ts'), join(project, 'store/own.protocol.ts'));
  for (const args of commands.campaign) {
    const { exitCode, stderr } = await dtest(...args, download, '--system', './own.protocol.ts');
    expect([exitCode, existsSync(marker)], stderr).toEqual([1, false]);
  }
});

it('no command writes through a link that arrived with saved data', async () => {
  const outside = join(root, 'outside');
  mkdirSync(outside);
  // Without a newline, it looks like a torn line of results.
  writeFileSync(join(outside, 'file'), 'mine');
  const files = [
    'report.html',
    'bench-report.html',
    'history.report.html',
    'shrunk.jsonl',
    'summary.md',
    'saved.jsonl',
    'explanation.json',
  ];
  const history = join(download, 'history.edn');
  for (const [kind, lines] of Object.entries(commands)) {
    unpack(originals[kind as keyof typeof commands], (_, text) => text);
    const link = (name: string, target: string): void => {
      rmSync(join(project, download, name), { recursive: true, force: true });
      symlinkSync(target, join(project, download, name));
    };
    link('charts', outside);
    for (const name of files.flatMap((file) => [file, `${file}.tmp`]))
      link(name, join(outside, 'file'));
    for (const args of lines) await dtest(...args, download);
    if (kind !== 'run') continue;
    writeFileSync(
      join(project, history),
      '{:process 0 :type :invoke :f :write :value 1}\n{:process 0 :type :ok :f :write :value 1}\n',
    );
    expect((await dtest('report', history)).exitCode).toBe(0);
    expect(readdirSync(join(project, download, 'charts'))).not.toEqual([]);
  }
  expect(readdirSync(outside)).toEqual(['file']);
  expect(readFileSync(join(outside, 'file'), 'utf8')).toBe('mine');
});

it('a worker runs no command from the queue', async () => {
  await using redis = await startTestRedis();
  const worker = execa(process.execPath, [bin, 'worker', '--queue', redis.url, '--workers', '1'], {
    cwd: project,
    reject: false,
  });
  try {
    const args = ['--world', 'local', '--nemesis', 'none', '--seeds', '1', '--queue', redis.url];
    const { exitCode, stderr } = await dtest(
      'campaign',
      '--systems',
      `maelstrom:touch ${marker}`,
      ...args,
    );
    expect([exitCode, existsSync(marker)]).toEqual([255, false]);
    expect(stderr).toContain('add --system');
  } finally {
    worker.kill('SIGINT');
    await worker;
  }
});
