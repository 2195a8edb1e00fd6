import { cpSync, globSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { forgetSecrets } from '../../core/secrets/mask.ts';
import type { Exploration } from '../../core/run/exploration.ts';
import { expectFits } from '../shared/ci/testing/schemas.ts';
import { createWorkspace } from '../testing/workspace.ts';

const file = 'tally.explore.ts';
const source = `import assert from 'node:assert/strict';
import { defineSystem, redis } from 'dtest';
import { openRedis } from '${new URL('../../systems/databases/redis-connection.ts', import.meta.url).href}';
export default defineSystem({ name: 'tally', settings: { label: 'plain' }, roles: { db: redis() } });
const retry = (command) => async ({ db, id, defer }) => {
  const send = async () => {
    const connection = await openRedis(db);
    defer(() => connection.close());
    await connection.ask(command, 'tally:' + id, '1');
  };
  await send().catch(send);
  assert.ok(String(await db.command('GET', 'tally:' + id)) === '1', 'applied twice');
};
export const scenarios = { adds: retry('INCRBY'), sets: retry('SET'), appends: retry('APPEND') };
`;

const here = createWorkspace();
const other = createWorkspace();
let explored: Exploration;
let annotations: string;

beforeAll(async () => {
  for (const { write } of [here, other]) write('package.json', '{}');
  vi.stubEnv('GITHUB_ACTIONS', 'true');
  vi.stubEnv('GITHUB_STEP_SUMMARY', join(here.directory, 'job.md'));
  const { stdout, stderr } = await here.dtest(
    'explore --set label=mine --faults reset --timeout 20s --markdown out.md --json --store',
    join(here.directory, 'store'),
    join(here.directory, here.write(file, source)),
  );
  vi.unstubAllEnvs();
  expect(stdout, stderr).not.toBe('');
  explored = JSON.parse(stdout) as Exploration;
  annotations = stderr;
});

afterAll(forgetSecrets);

function expectSameFailures({ scenarios, inputs }: Exploration): void {
  expect(inputs).toEqual({ file, settings: { label: 'mine' }, durations: { timeout: '20s' } });
  expect(scenarios).toMatchObject([
    { name: 'adds', cases: [{ pin: explored.scenarios[0]?.failures[0]?.pin, result: 'failed' }] },
    {
      name: 'appends',
      cases: [{ pin: explored.scenarios[2]?.failures[0]?.pin, result: 'failed' }],
    },
  ]);
}

it('an exploration matches its schema, and saves no absolute path', () => {
  expectFits('exploration.json', explored);
  expectFits('exploration.json', JSON.parse(here.read(explored.path, 'exploration.json')));
  const files = globSync('**/*.*', { cwd: explored.path });
  expect(files).toContain('nodes/n1/node.log');
  expect(files.filter((each) => here.read(explored.path, each).includes(here.directory))).toEqual(
    [],
  );
});

it('an exploration writes Markdown, a job summary and annotations', () => {
  expect(here.read('out.md')).toContain(
    `${file} --set label=mine --timeout 20s --scenario adds --pin`,
  );
  expect(here.read('job.md')).toBe(here.read('out.md'));
  expect(annotations.match(/^::error file=tally/gm)).toHaveLength(2);
});

it('replay runs only the failed cases, each in its own scenario', async () => {
  expectSameFailures(await here.json('replay explore-tally'));
});

it('replay --set changes a setting of the exploration', async () => {
  const { inputs } = await here.json<Exploration>('replay --set label=yours', explored.path);
  expect(inputs?.settings).toEqual({ label: 'yours' });
});

it("replay of a copy loads only the project's own file, and asks about text settings", async () => {
  const copy = 'downloads/explore-tally/1';
  cpSync(explored.path, join(other.directory, copy), { recursive: true });
  const saved = other.read(copy, 'exploration.json');
  const inputs = { ...explored.inputs, file: other.write(`${copy}/${file}`, source) };
  other.write(`${copy}/exploration.json`, JSON.stringify({ ...explored, inputs }));
  expect((await other.dtest('replay', copy)).stderr).toContain(
    'dtest runs no code that may have arrived',
  );
  other.write(`${copy}/exploration.json`, saved);
  other.write(file, source);
  expect((await other.dtest('replay', copy)).stderr).toContain('label="mine"');
  expectSameFailures(await other.json('replay --trust-values', copy));
});

it('try and list recognize a file with scenarios', async () => {
  const { exitCode, stdout } = await here.dtest('try --world local', file);
  expect(stdout).toContain(`explore ${file}   # runs 3 scenarios`);
  expect(exitCode).toBe(0);
  expect(await here.json('list', file)).toMatchObject({
    scenarios: [{ name: 'adds' }, { name: 'sets' }, { name: 'appends' }],
  });
});
