import { cpSync, readdirSync, realpathSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import type { ShrunkRun } from '../../commands/shrink/shrink-plan.ts';
import { shrink } from '../../index.ts';
import { createWorkspace } from '../testing/workspace.ts';

const { directory, dtest, json, read, write } = createWorkspace({ hasReports: false });
const store = join(directory, 'store');
const command =
  'run set --system redis-sentinel --nodes 1 --set appendonly=no --world local --rate 50 --keys 2 --concurrency 1 --read-ratio 0 --time 3s';
let failed = '';

beforeAll(async () => {
  const faults = [
    { fault: 'kill', at: '1500ms', for: '100ms' },
    { fault: 'pause', at: '2s', for: '100ms' },
  ];
  failed = resolve(directory, (await json(command, '--nemesis', JSON.stringify(faults))).path);
});

it('saves one run with the fault that matters, its rate, and a schedule that fails again', async () => {
  const {
    run,
    recurrence,
    otherFailures = {},
    schedulePath = '',
  } = await json<ShrunkRun>('shrink --rerun --budget 7', failed);
  expect(recurrence).toEqual({ failures: 2, times: 2 });
  expect(JSON.parse(read(run.path, 'test.json'))).toMatchObject({
    // So few runs cannot show that.
    facts: { recurrence, areFaultsNecessary: false },
  });
  expect(JSON.parse(read(schedulePath))).toMatchObject([
    { fault: expect.stringMatching(/^kill/) as string },
  ]);
  expect(readdirSync(dirname(failed))).toHaveLength(2 + Object.keys(otherFailures).length);
  expect(realpathSync(join(store, 'latest'))).toBe(resolve(directory, run.path));
  expect((await json(command, '--nemesis-file', schedulePath)).valid).toBe('invalid');
});

it('keeps the best result when it is interrupted', async () => {
  const interrupt = new AbortController();
  const shrunk = await shrink({
    run: failed,
    store,
    rerun: true,
    signal: interrupt.signal,
    onProgress(step) {
      if (step.phase === 'shrinking' && step.tried > 0) interrupt.abort();
    },
  });
  expect(shrunk).toMatchObject({
    isMinimal: false,
    areFaultsNecessary: false,
    after: { faults: [{ kind: 'kill' }] },
    run: { valid: 'invalid' },
  });
  expect(shrunk).not.toHaveProperty('recurrence');
});

it.each([
  ['existing', '--system FILE'],
  ['kubernetes', '--context'],
])('does not use a cluster of the world %s without %s', async (world, flag) => {
  cpSync(failed, join(directory, world), { recursive: true });
  write(
    `${world}/test.json`,
    read(failed, 'test.json').replace('"world": "local"', `"world": "${world}"`),
  );
  const { exitCode, stderr } = await dtest('shrink --rerun', world);
  expect([exitCode, stderr]).toEqual([254, expect.stringContaining(flag)]);
});

it('refuses a history file', async () => {
  const { exitCode, stderr } = await dtest(
    'shrink --rerun',
    write('calls.jsonl', read(failed, 'history.jsonl')),
  );
  expect([exitCode, stderr]).toEqual([254, expect.stringContaining('expected a saved run')]);
});

describe('a failure of a service with a secret setting', () => {
  // One password corrupts the keys of the workload, which the baseline does not use.
  // Any other causes a violation in the log.
  const server = `const values = new Map();
let writes = 0;
const isWrong = process.env.PASSWORD === 'Wq7-misreads';
require('node:http').createServer(({ url }, response) => {
  const [, key, value] = url.split('/');
  if (value) values.set(key, Number(value) + (isWrong && ++writes > 8 ? 1e6 : 0));
  if (!isWrong) console.log('diverged');
  response.end(JSON.stringify({ value: values.get(key) ?? null }));
}).listen(process.env.PORT, process.env.HOST);`;
  const system = `import { defineSystem, http } from 'dtest';
export default defineSystem({
  name: 'vault',
  command: 'node server.cjs',
  port: 8080,
  settings: { password: '' },
  env: ({ host, port, settings }) => ({ HOST: host, PORT: port, PASSWORD: settings.password }),
  client: http({ read: 'GET /{key} -> value', write: 'PUT /{key}/{value}' }),
});`;
  let path = '';
  beforeAll(async () => {
    write('server.cjs', server);
    ({ path } = await json(
      'run rw -w local -n 1 -c 1 --keys 2 -t 1s --rate 50 --timeout 30s --nemesis none --log-violation diverged --set password=Wq7-misreads -s',
      `./${write('vault.system.ts', system)}`,
    ));
  });

  it('is shrunk only with the value from --set', async () => {
    expect((await dtest('shrink --rerun', path)).stderr).toContain('the real value of password');
    const { run } = await json<ShrunkRun>(
      'shrink --rerun --budget 1 --set password=Wq7-misreads',
      path,
    );
    expect(run.valid).toBe('invalid');
    expect(read(run.path, 'test.json')).not.toContain('Wq7');
  });

  it('keeps a candidate that fails in another way, and says where', async () => {
    const { stderr } = await dtest('shrink -q --rerun --budget 1 --set password=Wq7-logs', path);
    const [, kept = stderr] = /kept in (\S+)/.exec(stderr) ?? [];
    expect(JSON.parse(read(kept, 'results.json'))).toMatchObject({
      valid: 'invalid',
      reason: expect.stringContaining('diverged') as string,
    });
  });
});
