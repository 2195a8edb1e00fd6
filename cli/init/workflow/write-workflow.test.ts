// cspell:ignore pyvenv
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { expect, it, onTestFinished, vi } from 'vitest';
import { parse } from 'yaml';
import { isInstalled } from '../../../core/testing/programs.ts';
import { createSuiteDirectory } from '../../../core/testing/temporary-directory.ts';
import { fence, initProject } from '../generate/testing/init-project.ts';
import { writeWorkflow } from './write-workflow.ts';

const manifest = JSON.stringify({ type: 'module', devDependencies: { dtest: 'file:dtest.tgz' } });
const readme = [
  fence('cargo build --release'),
  fence(
    './target/release/kv --port 7001',
    'curl -X PUT localhost:7001/kv/a -d 5',
    'curl localhost:7001/kv/a',
  ),
  fence('cargo build --tests'),
].join('\n');
const files = { 'package.json': manifest, 'Cargo.toml': '', 'README.md': readme };

function readScripts(directory: string): readonly string[] {
  const text = readFileSync(join(directory, '.github/workflows/dtest.yml'), 'utf8');
  const { jobs } = parse(text) as { jobs: { test: { steps: { run?: string }[] } } };
  return jobs.test.steps.flatMap(({ run }) => run?.trim() ?? []);
}

it('builds the project as its README does, tests its system file, and ignores the results', async () => {
  const { directory } = await initProject({ ...files, '.gitignore': 'target' });
  await writeWorkflow({ directory, force: false });
  const scripts = readScripts(directory);
  expect(scripts).toContain('npm install\ncargo build --release');
  expect(scripts.at(-1)).toContain(' ./dtest.system.ts ');
  await expect(writeWorkflow({ directory, force: false })).rejects.toThrow('--ci --force');
  await writeWorkflow({ directory, force: true });
  expect(readFileSync(join(directory, '.gitignore'), 'utf8')).toBe('target\n/store/\n');
});

it('does not hide a source directory that is called store', async () => {
  const { directory } = await initProject({ ...files, 'store/mod.rs': '' });
  await execa('sh', ['-c', 'git init --quiet && git add store'], { cwd: directory });
  await writeWorkflow({ directory, force: false });
  expect(readFileSync(join(directory, '.gitignore'), 'utf8')).toBe('/dtest-store/\n');
  expect(readScripts(directory).at(-1)).toContain('--store dtest-store');
});

const suiteDirectory = createSuiteDirectory();

async function createRepository(name: string, contents: Record<string, string>): Promise<string> {
  const root = join(suiteDirectory, name);
  for (const [path, text] of Object.entries(contents)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  await execa('git', ['init', '--quiet'], { cwd: root });
  return root;
}

const defineWith = (fields: string): string => `import { defineSystem, http } from 'dtest';
export default defineSystem({ name: 'kv', ${fields}, client: http({ read: 'GET /{key}' }) });`;

it('writes a campaign on a Mac too, because the runner has Linux', async () => {
  vi.stubEnv('DTEST_PLATFORM', 'macos');
  onTestFinished(() => void vi.unstubAllEnvs());
  const directory = await createRepository('mac', {
    'package.json': manifest,
    'dtest.tgz': '',
    'dtest.system.mjs': defineWith("command: 'node kv.js'"),
  });
  expect(await writeWorkflow({ directory, force: false })).toMatchObject({ command: 'campaign' });
});

it('installs a workspace at its root, from a tarball that Git will commit', async () => {
  const root = await createRepository('workspace', {
    '.gitignore': '*.tgz\n',
    'package.json': '{"workspaces": ["apps/*"]}',
    'package-lock.json': '{}',
    'apps/kv/package.json': manifest,
    'apps/kv/dtest.tgz': '',
    'apps/kv/dtest.system.mjs': defineWith("command: 'node kv.js'"),
  });
  const { open } = await writeWorkflow({ directory: join(root, 'apps/kv'), force: false });
  expect(open).toEqual([]);
  const scripts = readScripts(root);
  expect(scripts[0]).toBe('(cd ../.. && npm ci)');
  expect(scripts.at(-1)).toMatch(/^exec \.\.\/\.\.\/node_modules\/\.bin\/dtest /);
  const { stdout } = await execa('git', ['add', '--dry-run', '.'], { cwd: root });
  expect(stdout).toContain('apps/kv/dtest.tgz');
  expect(readFileSync(join(root, '.github/workflows/dtest.yml'), 'utf8')).toContain(
    `node-version: '${process.versions.node}'`,
  );
});

it('refuses a project that installs dtest from outside its repository', async () => {
  const directory = await createRepository('outside', {
    'package.json': '{"devDependencies": {"dtest": "file:../dtest.tgz"}}',
    'dtest.system.mjs': defineWith("command: 'node kv.js'"),
  });
  await expect(writeWorkflow({ directory, force: false })).rejects.toThrow('npm pack');
});

it('names the programs of the nodes that a runner lacks, in a step that fails without them', async () => {
  const directory = await createRepository('foreign', {
    'package.json': manifest,
    'dtest.system.mjs': defineWith(
      "commands: ['test -f a || kv-tool new a; A=1 exec kv-server a > log'], nodePorts: [7001]",
    ),
  });
  const { open } = await writeWorkflow({ directory, force: false });
  expect(open).toEqual([
    expect.stringContaining('run kv-tool,'),
    expect.stringContaining('run kv-server,'),
  ]);
  const step = await execa('bash', ['-ec', readScripts(directory)[0]!], { reject: false });
  expect([step.exitCode, step.stdout]).toEqual([1, expect.stringContaining('kv-tool')]);
});

it('does not ask to install the shell of a script', async () => {
  const directory = await createRepository('script', {
    'package.json': manifest,
    'dtest.system.mjs': defineWith("command: 'bash node.sh'"),
  });
  expect((await writeWorkflow({ directory, force: false })).open).toEqual([]);
});

it('creates the virtual environment of the nodes, and says if nothing fills it', async () => {
  const directory = await createRepository('python', {
    'package.json': manifest,
    '.venv/pyvenv.cfg': '',
    'dtest.system.mjs': defineWith("command: '.venv/bin/kv-server'"),
  });
  const empty = await writeWorkflow({ directory, force: false });
  expect(empty.open).toEqual([expect.stringContaining('the packages in .venv;')]);

  writeFileSync(join(directory, 'requirements.txt'), 'kv-server==1.0\n');
  const { build, open } = await writeWorkflow({ directory, force: true });
  expect(build).toEqual([
    'npm install',
    'python3 -m venv .venv',
    '. ./.venv/bin/activate',
    'pip install -r requirements.txt',
  ]);
  expect(open).toEqual([]);
  const workflow = readFileSync(join(directory, '.github/workflows/dtest.yml'), 'utf8');
  expect(workflow).toContain('python-version');
});

it.runIf(isInstalled('cc'))('checks that the runner has the compiler of this machine', async () => {
  const directory = await createRepository('compiler', {
    'package.json': manifest,
    'pnpm-lock.yaml': '',
    'dtest.tgz': '',
    Makefile: '',
    'kv.c': '',
    'dtest.system.mjs': defineWith("command: './kv'"),
  });
  const { open, build } = await writeWorkflow({ directory, force: false });
  expect(build[0]).toBe('npm install --global --force corepack');
  expect(open).toEqual([expect.stringMatching(/^the build needs cc \d+, /u)]);
  const check = readScripts(directory).find((script) => script.includes('The build needs cc'));
  const run = (script: string) => execa('sh', ['-c', script], { reject: false });
  expect(await run(check!)).toMatchObject({ exitCode: 0 });
  expect(await run(`cc() { echo 4.2.1; }\n${check!}`)).toMatchObject({ exitCode: 1 });
});
