// Runs the real `.ci/run` on a project with three small test files, and without its installers.
import {
  cpSync,
  existsSync,
  mkdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { isLinux } from '../../core/host/platform.ts';
import { eventually } from '../../core/testing/eventually.ts';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';

const root = join(import.meta.dirname, '../..');
const directory = createSuiteDirectory();
let projects = 0;

/** Each test notes that it ran. The ignored file `state/NAME` can make it misbehave. */
function formatTestFile(name: string): string {
  return `import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import { it } from 'vitest';
it('${name}', { tags: ${name === 'c' ? "'second-tier'" : '[]'} }, async ({ skip }) => {
  appendFileSync('state/ran', '${name}');
  const manner = existsSync('state/${name}') && readFileSync('state/${name}', 'utf8');
  if (manner === 'fails') throw new Error('broken');
  if (manner === 'skips') skip();
  if (manner === 'rejects') void Promise.reject(new Error('unhandled'));
  if (manner === 'hangs') {
    writeFileSync('state/vitest-pid', String(process.ppid));
    await new Promise(() => {});
  }
  await setImmediate();
});`;
}

/** Stands in for npm: it installs nothing, and `npm test --silent -- …` starts Vitest. */
const npm = `#!/bin/sh
[ "$1" = test ] || exit 0
shift 3
echo "$@" >state/arguments
exec vitest run "$@"`;

const config = `import { BaseSequencer } from 'vitest/node';
import { getGateFilter, isGate, tierTags } from './scripts/repository/tiers.ts';
class ByName extends BaseSequencer {
  sort = async (files) => files.toSorted((one, other) => one.moduleId.localeCompare(other.moduleId));
}
const tagsFilter = isGate ? [getGateFilter(false)] : undefined;
const sequence = { sequencer: ByName };
export default {
  cacheDir: 'state/cache',
  test: { tags: tierTags, tagsFilter, sequence, maxWorkers: 1, isolate: false, testTimeout: 0 },
};`;

async function createProject() {
  const cwd = join(directory, `project-${++projects}`);
  const write = (path: string, text: string): void => {
    mkdirSync(dirname(join(cwd, path)), { recursive: true });
    writeFileSync(join(cwd, path), text, { mode: 0o755 });
  };
  for (const path of ['.ci', 'scripts/repository/tiers.ts', 'scripts/repository/working-tree.ts']) {
    cpSync(join(root, path), join(cwd, path), { recursive: true });
  }
  symlinkSync(join(root, 'node_modules'), join(cwd, 'node_modules'));
  write('.ci/packages', '#!/bin/sh\n');
  write('.ci/conda', '#!/bin/sh\n');
  write('state/bin/npm', npm);
  write('.gitignore', 'node_modules\nstate\n');
  write('package.json', '{"type": "module"}');
  write('vitest.config.js', config);
  for (const name of ['a', 'b', 'c']) write(`${name}.test.js`, formatTestFile(name));
  await execa('git', ['init'], { cwd });

  const start = (tier: string, variables: Record<string, string> = {}) => {
    write('state/ran', '');
    const PATH = `${cwd}/state/bin:${root}/node_modules/.bin:${process.env.PATH}`;
    const options = { cwd, env: { PATH, ...variables }, extendEnv: false, reject: false } as const;
    return execa('.ci/run', [tier, 'unit'], options);
  };
  const removeReports = (): void => {
    const args = readFileSync(join(cwd, 'state/arguments'), 'utf8');
    rmSync(dirname(/--outputFile=(\S+)/u.exec(args)![1]!), { recursive: true });
  };
  const run = async (tier: string, variables?: Record<string, string>) => {
    const { stdout, exitCode } = await start(tier, variables);
    removeReports();
    const ran = readFileSync(join(cwd, 'state/ran'), 'utf8');
    return { ran, exitCode, total: stdout.split('\n').at(-1), stdout };
  };
  return { cwd, write, start, run, removeReports };
}

/** The steps that install count as passed too, and only root has those for programs. */
function formatTotal(tests: number, failures: number): string {
  const installations = process.getuid?.() === 0 ? 3 : 1;
  return `${tests + installations} passed, ${failures} failed`;
}

describe.skipIf(!isLinux())('.ci/run', () => {
  it('resumes a killed run of all tests, and counts each test once', { tags: 'gate' }, async () => {
    const { cwd, write, start, run, removeReports } = await createProject();
    write('state/b', 'hangs');
    const killed = start('all');
    const readVitestPid = (): number => {
      const path = join(cwd, 'state/vitest-pid');
      return existsSync(path) ? Number(readFileSync(path, 'utf8')) : 0;
    };
    await eventually('the second test to hang', () => readVitestPid() > 0);
    killed.kill('SIGKILL');
    process.kill(readVitestPid(), 'SIGTERM');
    await killed;
    removeReports();

    write('state/b', 'passes');
    const resumed = await run('all');
    expect(resumed).toMatchObject({ ran: 'bc', exitCode: 0, total: formatTotal(3, 0) });
    expect(resumed.stdout).toContain('passed in unit in an earlier run of this tree: 1');
    expect(await run('all')).toMatchObject({ ran: '', exitCode: 0, total: formatTotal(3, 0) });
  });

  it('repeats the files that failed, were skipped or may have caused an unhandled error', async () => {
    const { write, run } = await createProject();
    write('state/a', 'fails');
    write('state/b', 'skips');
    write('state/c', 'rejects');
    const failed = { ran: 'abc', exitCode: 1, total: formatTotal(1, 2) };
    expect(await run('all')).toMatchObject(failed);
    expect(await run('all')).toMatchObject(failed);
  });

  it('starts again after an uncommitted change, or with another seed', async () => {
    const { write, run } = await createProject();
    await run('all');
    expect((await run('all', { DTEST_PROPERTY_SEED: '2' })).ran).toBe('abc');
    write('source.js', 'changed');
    expect((await run('all')).ran).toBe('abc');
  });

  it(
    'runs the gate in full each time, and does not count the second tier',
    { tags: 'gate' },
    async () => {
      const { run } = await createProject();
      const passed = { ran: 'ab', exitCode: 0, total: formatTotal(2, 0) };
      expect(await run('gate')).toMatchObject(passed);
      expect(await run('gate')).toMatchObject(passed);
    },
  );
});
