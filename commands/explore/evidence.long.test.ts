// @module-tag gate
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { UsageError } from '../../core/failure.ts';
import { forgetSecrets } from '../../core/secrets/mask.ts';
import type { Exploration } from '../../core/run/exploration.ts';
import { type SystemDefinition, defineSystem } from '../../systems/custom/definition.ts';
import { type ExploreOptions, explore } from './explore.ts';
import type { Scenario } from './scenario.ts';

const store = mkdtempSync(join(tmpdir(), 'dtest-explore-'));
afterAll(() => rmSync(store, { recursive: true, force: true }));
afterAll(forgetSecrets);

const echo = [process.execPath, join(import.meta.dirname, 'testing/echo.ts')];
const logViolations = ['ledger is off'];

type Fields = Pick<
  SystemDefinition,
  'logs' | 'logViolations' | 'startTimeoutMs' | 'ready' | 'setup'
>;

async function run(
  scenario: Scenario<'web'>,
  fields: Fields = {},
  cases: ExploreOptions = { pin: 'fin after test>web GET /' },
) {
  const system = defineSystem({
    name: 'echo',
    cwd: store,
    roles: { web: { nodes: 1, command: echo, env: ({ port }) => ({ PORT: port }) } },
    ...fields,
  });
  const options = { store, ...cases, timeout: '1m' };
  const { scenarios, path } = await explore(system, scenario, options).catch((error: unknown) => {
    if (!(error instanceof Error && 'exploration' in error)) throw error;
    return error.exploration as Exploration;
  });
  return { ...scenarios[0], path };
}

it('any request arrives whole, and a missing log is no pass', async () => {
  const scenario: Scenario<'web'> = async ({ web }) => {
    await web.request('GET /');
    const { body } = await web.request('DELETE /ü/日%2F {"id": 7}');
    expect(body).toEqual(['/%C3%BC/%E6%97%A5%2F', '{"id": 7}']);
  };
  expect(await run(scenario, { logs: ['none.log'] })).toMatchObject({
    valid: 'unknown',
    reason: expect.stringContaining('none.log') as unknown,
  });
});

it.each([0, null])('`eventually` waits while its check returns %s', async (result) => {
  const { valid, reason } = await run(async ({ web, eventually }) => {
    await web.request('GET /');
    await eventually(() => result, { timeout: '20ms' });
  });
  expect([valid, reason]).toEqual(['unknown', expect.stringContaining(`returned ${result}`)]);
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

it('phases get no faults, and a session from `once` keeps its cookies in later cases', async () => {
  let logins = 0;
  const scenario: Scenario<'web'> = async ({ web, once, prepare, check }) => {
    const user = await once(async () => {
      logins++;
      const session = web.session();
      for (const cookie of ['a=1; Path=/', 'b=2', 'c=3', 'b=; Max-Age=0']) {
        await session.request(`POST /cookie ${cookie}`);
      }
      return session;
    });
    const look = async () =>
      expect((await user.request('GET /')).headers['x-received']).toBe('a=1; c=3');
    await prepare(() => Promise.all([look(), look()]));
    await user.request('GET /');
    await check(look);
  };
  expect(await run(scenario, {}, { faults: 'reset', time: '10m' })).toMatchObject({
    valid: 'valid',
    cases: [{ pin: 'reset after test>web GET /' }, { pin: 'reset before test>web GET /' }],
  });
  expect(logins).toBe(1);
});

it.each([
  ['401', 'no request succeeded without faults: POST /status: 401'],
  ['302', 'no request succeeded without faults: POST /status: 302'],
  ['200', 'nothing that dtest can see was written after POST /status: 200'],
])('a request that gets %s and writes nothing is unknown', async (body, reason) => {
  const scenario: Scenario<'web'> = async ({ web, prepare }) => {
    await prepare(() => web.request('GET /'));
    await fetch(`${web.url}/status`, { method: 'POST', body }).catch(() => undefined);
  };
  const result = await run(scenario, {}, { faults: 'reset' });
  expect([result.valid, result.reason]).toEqual(['unknown', expect.stringContaining(reason)]);
});

it('a secret in the body of a request is masked wherever it appears', async () => {
  const { path } = await run(async ({ web }) => {
    await web.request('POST /join {"user": {"password": "plum-tree-41"}}');
    await web.request('POST /join name=ann&api_key=fig%21tree-42');
    await web.request('GET / saw plum-tree-41 and fig!tree-42');
  });
  const saved = readFileSync(join(path, 'exploration.json'), 'utf8');
  expect(saved).toContain('saw *** and ***');
  expect(saved).not.toContain('tree-4');
});
