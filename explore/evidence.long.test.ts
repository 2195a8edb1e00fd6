import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { UsageError } from '../core/failure.ts';
import type { Exploration } from '../reports/exploration/exploration.ts';
import { type SystemDefinition, defineSystem } from '../systems/custom/definition.ts';
import { explore } from './explore.ts';
import type { Scenario } from './scenario.ts';

const store = mkdtempSync(join(tmpdir(), 'dtest-explore-'));
afterAll(() => rmSync(store, { recursive: true, force: true }));

const echo = [process.execPath, join(import.meta.dirname, 'testing/echo.ts')];
const logViolations = ['ledger is off'];

type Fields = Pick<
  SystemDefinition,
  'logs' | 'logViolations' | 'startTimeoutMs' | 'ready' | 'setup'
>;

async function run(scenario: Scenario<'web'>, fields: Fields = {}) {
  const system = defineSystem({
    name: 'echo',
    roles: { web: { nodes: 1, command: echo, env: ({ port }) => ({ PORT: port }) } },
    ...fields,
  });
  const options = { store, pin: 'fin after test>web GET /', timeout: '1m' };
  const { scenarios, path } = await explore(system, scenario, options).catch((error: unknown) => {
    if (!(error instanceof Error && 'exploration' in error)) throw error;
    return error.exploration as Exploration;
  });
  return { ...scenarios[0], path };
}

it('any request arrives whole, and a check that returns 0 and a missing log are warnings', async () => {
  const scenario: Scenario<'web'> = async ({ web, eventually }) => {
    await web.request('GET /');
    const { body } = await web.request('DELETE /ü/日%2F {"id": 7}');
    expect(body).toEqual(['/%C3%BC/%E6%97%A5%2F', '{"id": 7}']);
    await eventually(() => 0);
  };
  expect(await run(scenario, { logs: ['none.log'] })).toMatchObject({
    valid: 'valid',
    warnings: [expect.stringContaining('returned 0'), expect.stringContaining('none.log')],
  });
});

it('a missing log is unknown if patterns are declared', async () => {
  const result = await run(({ web }) => web.request('GET /'), {
    logs: ['none.log'],
    logViolations,
  });
  expect([result.valid, result.reason]).toEqual(['unknown', expect.stringContaining('none.log')]);
});

it.each(['ledger is off', 'terminate called here'])(
  '"%s" early in a long log fails its case, and is saved',
  async (line) => {
    const scenario: Scenario<'web'> = async ({ web }) => {
      if (!(await web.request('GET /')).ok) await web.request(`POST /log ${line}`);
    };
    const result = await run(scenario, { logViolations });
    expect(result).toMatchObject({ valid: 'invalid', failures: [{ kind: 'log' }] });
    expect(readFileSync(join(result.path, 'nodes/n1/node.log'), 'utf8')).toContain(line);
  },
);

it('an assertion in a deferred function fails its case', async () => {
  const result = await run(async ({ web, defer }) => {
    const { ok } = await web.request('GET /');
    defer(() => expect(ok).toBe(true));
  });
  expect(result).toMatchObject({ valid: 'invalid', failures: [{ kind: 'assertion' }] });
});

it.each([
  ['unknown if it still fails', false, 'unknown'],
  ['valid if it passes later', true, 'valid'],
])('a check that times out only once is %s', async (_, passesLater, valid) => {
  let faults = 0;
  const result = await run(async ({ web, eventually }) => {
    if ((await web.request('GET /')).ok || ++faults > 1) return;
    const check = async () => (await web.request('GET /job')).ok && passesLater && faults > 1;
    await eventually(check, { timeout: '20ms' });
  });
  expect(result.valid).toBe(valid);
});

it('an error during the repetition of a failure does not discard it', async () => {
  let hasFailed = false;
  const result = await run(async ({ web }) => {
    if (hasFailed) throw new UsageError('misused');
    hasFailed = !(await web.request('GET /')).ok;
    expect(hasFailed).toBe(false);
  });
  expect(result).toMatchObject({ reason: 'aborted: misused', failures: [{ kind: 'assertion' }] });
});

it('the limit for the start can be set', async () => {
  const started = run(() => undefined, {
    ready: () => Promise.reject(new Error('loading')),
    startTimeoutMs: 100,
  });
  await expect(started).rejects.toThrow('within 0.1 s of the start');
});

it('a node that exits is reported although `setup` never ends', async () => {
  const setup: Fields['setup'] = async ([web]) => {
    await fetch(`${web?.url}/exit`).catch(() => undefined);
    await new Promise(() => undefined);
  };
  await expect(run(() => undefined, { setup })).rejects.toThrow(
    /its log:\n.*^Error: told to exit$/ms,
  );
});
