import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { eventually } from '../../core/testing/eventually.ts';
import { createExistingWorld } from '../../worlds/existing/world.ts';
import { allocateAddresses } from '../../bundled/server/testing/ports.ts';
import { processTable } from '../../worlds/local/process-table.ts';
import { isOwnerAlive } from '../../worlds/shared/owner.ts';
import { findSystem } from '../registry/find-system.ts';

const root = resolve(import.meta.dirname, '../..');
const names = ['one', 'two', 'three'] as const;
const services: ChildProcess[] = [];
let directory = '';
let system = '';
beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), 'dtest-owed-'));
  const ports = (await allocateAddresses(names.length)).map(({ port }) => port);
  const urls = names.map((name, at) => `${name}=http://127.0.0.1:${ports[at]}`);
  for (const [at, name] of names.entries()) {
    const data = join(directory, name);
    mkdirSync(data);
    const env = { ID: name, DATA_DIR: data, PORT: String(ports[at]) };
    const PEERS = urls.filter((url) => !url.startsWith(`${name}=`)).join(',');
    const program = join(root, 'systems/custom/testing/kv-service.ts');
    services.push(spawn(process.execPath, [program], { env: { ...env, PEERS }, stdio: 'ignore' }));
  }
  writeFileSync(join(directory, 'cut'), '0');
  system = join(directory, 'cluster.system.ts');
  const pids = Object.fromEntries(names.map((name, at) => [name, services[at]!.pid]));
  const at = Object.fromEntries(names.map((name, index) => [name, `127.0.0.1:${ports[index]}`]));
  writeFileSync(
    system,
    `import { writeFileSync } from 'node:fs';
import { http } from ${JSON.stringify(join(root, 'systems/custom/clients/http-requests.ts'))};
const pids = ${JSON.stringify(pids)};
export default {
  name: 'staging',
  addresses: ${JSON.stringify(at)},
  pause: ({ name }) => process.kill(pids[name], 'SIGSTOP'),
  resume: ({ name }) => process.kill(pids[name], 'SIGCONT'),
  cut: (links) => writeFileSync(${JSON.stringify(join(directory, 'cut'))}, String(links.length)),
  client: http({ read: 'GET /kv/{key} -> value', write: 'PUT /kv/{key} {"value": {value}}' }),
};
`,
  );
});
afterAll(() => {
  for (const service of services) service.kill('SIGKILL');
  rmSync(directory, { recursive: true });
});

const cutLinks = (): number => Number(readFileSync(join(directory, 'cut'), 'utf8'));
const isStopped = async (): Promise<boolean> =>
  (await processTable.look(services[1]!.pid!))?.isStopped === true;

it('heals the faults that a killed dtest left in an existing cluster', async () => {
  const faults = join(directory, 'faults.json');
  const common = { at: '0s', for: '10m' };
  writeFileSync(
    faults,
    JSON.stringify([
      { ...common, fault: 'partition', nodes: ['n1'] },
      { ...common, fault: 'pause', nodes: ['n2'] },
    ]),
  );
  const args = ['run', 'rw', '--system', system, '--nemesis-file', faults, '--time', '10m'];
  const dtest = spawn(process.execPath, [join(root, 'bin/dtest.js'), ...args], {
    cwd: directory,
    env: { ...process.env, TMPDIR: directory },
    stdio: 'ignore',
  });
  await eventually('both faults', async () => (await isStopped()) && cutLinks() > 0);
  const world = createExistingWorld(join(directory, `dtest-${userInfo().uid}`));
  const clean = () => world.clean({ isAlive: isOwnerAlive, includeKept: false, findSystem });
  expect(await clean()).toEqual([]);
  expect(await isStopped()).toBe(true);

  dtest.kill('SIGKILL');
  await once(dtest, 'exit');
  expect(await clean()).toEqual([
    expect.stringMatching(/^healed cut links, paused n2 of run rw-staging-/),
  ]);
  expect([await isStopped(), cutLinks()]).toEqual([false, 0]);
  expect(await clean()).toEqual([]);
});
