import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';

const root = join(import.meta.dirname, '../../..');
const examples = join(root, 'examples/ci');
const home = mkdtempSync(join(tmpdir(), 'dtest-examples-'));
afterAll(() => {
  rmSync(home, { recursive: true, force: true });
});

/** Variables shorten the workflows' commands without changing them. */
const short = {
  WORLD: 'sim',
  TIME: '30s',
  SEEDS: '1..2',
  SHARD: '1/1',
  TIME_LIMIT: '60s',
  SYSTEMS: 'raft',
  WORKLOADS: 'register',
  CLIENTS: '4',
  BENCH_TIME: '1s',
  BUDGET: '1s',
};

const systemFile = `import { defineSystem, http } from 'dtest';
export default defineSystem({
  name: 'files',
  command: 'node server.js',
  nodes: 1,
  env: ({ host, port, dataDir }) => ({ HOST: host, PORT: port, DATA_DIR: dataDir }),
  client: http({ read: 'GET /kv/{key} -> value', write: 'PUT /kv/{key} {"value": {value}}' }),
});
`;

interface Step {
  readonly name?: string;
  readonly run?: string;
  readonly uses?: string;
}

interface Workflow {
  readonly on?: unknown;
  readonly env?: Readonly<Record<string, string | number>>;
  readonly jobs?: Readonly<Record<string, { readonly steps: readonly Step[] }>>;
}

/** A GitLab job. */
interface Job {
  readonly before_script?: readonly string[];
  readonly script?: readonly string[];
}

/** A project that has dtest among its dependencies, with a commit and a change on top of it. */
async function project(name: string): Promise<string> {
  const directory = join(home, name);
  const write = (path: string, text: string, mode = 0o644): void => {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), text, { mode });
  };
  const manifest = {
    name,
    private: true,
    type: 'module',
    devDependencies: { dtest: 'file:dtest' },
  };
  write('package.json', JSON.stringify(manifest));
  // The work tree as a package, so that npm ci has something to install and fetches nothing.
  write('dtest/package.json', JSON.stringify({ name: 'dtest', bin: 'dtest.js' }));
  const program = JSON.stringify(join(root, 'bin/dtest.js'));
  write('dtest/dtest.js', `#!/usr/bin/env node\nrequire(${program});\n`, 0o755);
  // The seed is fixed, so that the results are deterministic. Only `dtest run` reads the rate.
  write('dtest.config.ts', 'export default { seed: 7, rate: 20 };\n');
  write('server.js', readFileSync(join(root, 'examples/key-value/server.js'), 'utf8'));
  write('dtest.system.ts', systemFile);
  write('.gitignore', 'node_modules\nstore\n');
  const run = execa({ cwd: directory });
  await run`npm install --package-lock-only --offline`;
  await run`git init --quiet`;
  await run`git add --all`;
  for (const message of ['base', 'change']) {
    const author = ['-c', 'user.name=dtest', '-c', 'user.email=dtest@localhost'];
    await run`git ${author} commit --quiet --allow-empty --message ${message}`;
  }
  return directory;
}

/**
 * Creates a GitHub CLI that responds as if the workflow's token were read-only, and replaces the
 * programs that would change this machine.
 */
function createFakePrograms(): string {
  const directory = join(home, 'programs');
  mkdirSync(directory, { recursive: true });
  const says = 'GraphQL: Resource not accessible by integration (addComment)';
  const script = `#!/bin/sh\necho '${says}' >&2\nexit 1\n`;
  writeFileSync(join(directory, 'gh'), script, { mode: 0o755 });
  for (const name of ['sudo', 'apt-get'])
    writeFileSync(join(directory, name), '#!/bin/sh\n', { mode: 0o755 });
  return directory;
}

async function shell(
  script: string,
  { cwd, env }: { readonly cwd: string; readonly env: Readonly<Record<string, string>> },
): Promise<{ readonly exitCode: number; readonly output: string }> {
  const { exitCode = -1, all } = await execa('bash', ['-e', '-o', 'pipefail', '-c', script], {
    cwd,
    env: { ...env, PATH: [programs, process.env.PATH].join(delimiter) },
    all: true,
    reject: false,
    timeout: 500_000,
  });
  return { exitCode, output: all };
}

const programs = createFakePrograms();
const workflows = readdirSync(join(examples, 'github'));

// The workflows run concurrently in separate projects, because they mostly wait.
describe.concurrent('workflows for GitHub', () => {
  it.each(workflows)('%s is a valid workflow with minimal permissions', (name) => {
    const workflow = parse(readFileSync(join(examples, 'github', name), 'utf8')) as Workflow & {
      readonly permissions?: Readonly<Record<string, string>>;
    };
    expect(workflow.on).toBeDefined();
    expect(workflow.permissions?.contents).toBe('read');
    for (const { steps } of Object.values(workflow.jobs ?? {})) {
      expect(steps.every(({ run, uses }) => (run === undefined) !== (uses === undefined))).toBe(
        true,
      );
      // Workflow expressions must not be interpolated into scripts, where they would be executed.
      expect(steps.every(({ run = '' }) => !run.includes('${{'))).toBe(true);
    }
  });

  it.each(workflows)('%s runs as it is, with shorter times', async (name) => {
    const workflow = parse(readFileSync(join(examples, 'github', name), 'utf8')) as Workflow;
    const cwd = await project(name);
    const summary = join(cwd, 'step-summary.md');
    const given = Object.entries(workflow.env ?? {}).map(([key, value]) => [key, String(value)]);
    const values = Object.fromEntries(given) as Record<string, string>;
    const shorter = Object.entries(short).filter(([key]) => key in values || key === 'SHARD');
    const env = {
      GITHUB_ACTIONS: 'true',
      GITHUB_STEP_SUMMARY: summary,
      ...values,
      ...Object.fromEntries(shorter),
      ...(name === 'performance.yml'
        ? { WORLD: 'local', TIME: '1s', FAIL_ON: 'throughput<-99%' }
        : {}),
    };
    const steps = Object.values(workflow.jobs ?? {}).flatMap((job) => job.steps);
    const lines: string[] = [];
    for (const script of steps.flatMap(({ run }) => run ?? [])) {
      const { exitCode, output } = await shell(script, { cwd, env });
      expect([script, exitCode, output.slice(-2000)]).toEqual([script, 0, expect.any(String)]);
      lines.push(output);
    }
    expect(readFileSync(summary, 'utf8')).toMatch(/^## ✅/mu);
    expect(existsSync(join(cwd, 'junit.xml'))).toBe(true);
    expect(existsSync(join(cwd, 'summary.md'))).toBe(true);
    if (name === 'performance.yml') {
      expect(readFileSync(join(cwd, 'summary.md'), 'utf8')).toContain('throughput&#60;-99%');
      expect(lines.at(-1)).toContain('::notice title=dtest::No comment');
    }
  });
});

describe.concurrent('the pipeline for GitLab', () => {
  it('runs as it is, with shorter times', async () => {
    const text = readFileSync(join(examples, 'gitlab/.gitlab-ci.yml'), 'utf8');
    const { variables, ...pipeline } = parse(text) as {
      readonly variables: Readonly<Record<string, string>>;
    } & Readonly<Record<string, unknown>>;
    const cwd = await project('gitlab');
    const env = {
      ...variables,
      ...short,
      FAIL_ON: 'throughput<-99%',
      CI_MERGE_REQUEST_DIFF_BASE_SHA: 'HEAD^',
      CI_NODE_INDEX: '1',
      CI_NODE_TOTAL: '1',
    };
    const before = (pipeline['.dtest'] as Job).before_script ?? [];
    const scripts = Object.values(pipeline).flatMap((job) => {
      const { script } = job as Job;
      return script === undefined ? [] : [[...before, ...script].join('\n')];
    });
    expect(scripts.length).toBe(4);
    for (const script of scripts) {
      const { exitCode, output } = await shell(script, { cwd, env });
      expect([exitCode, output.slice(-2000)]).toEqual([0, expect.any(String)]);
    }
    expect(readFileSync(join(cwd, 'summary.md'), 'utf8')).toContain('throughput&#60;-99%');
  });
});
