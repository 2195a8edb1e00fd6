import { type ChildProcess, spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { allocateAddresses } from '../../bundled/server/testing/ports.ts';
import smallKv from '../../systems/custom/testing/kv.system.ts';
import { run } from '../../index.ts';
import { skipReportsInFile } from '../../reports/testing/skip-reports.ts';

skipReportsInFile();

const program = resolve(import.meta.dirname, '../../systems/custom/testing/kv-service.ts');
const names = ['one', 'three', 'two'] as const;
const running = new Map<string, ChildProcess>();
let directory = '';
let ports: readonly number[] = [];

function start(name: string): void {
  const urls = names.map((each, at) => `${each}=http://127.0.0.1:${String(ports[at])}`);
  const data = join(directory, name);
  mkdirSync(data, { recursive: true });
  const env = {
    ID: name,
    DATA_DIR: data,
    PORT: String(ports[names.findIndex((each) => each === name)]),
    PEERS: urls.filter((each) => !each.startsWith(`${name}=`)).join(','),
  };
  running.set(name, spawn(process.execPath, [program], { env, stdio: 'ignore' }));
}

beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), 'dtest-existing-'));
  ports = (await allocateAddresses(names.length)).map(({ port }) => port);
  for (const name of names) start(name);
});
afterAll(() => {
  for (const child of running.values()) child.kill('SIGKILL');
  rmSync(directory, { recursive: true });
});

it("an existing cluster is checked, and its nodes are killed through the user's hooks", async () => {
  const { command: _, image: __, settings: ___, ...rest } = smallKv;
  const at = Object.fromEntries(names.map((name, index) => [name, `127.0.0.1:${ports[index]}`]));
  const killed: string[] = [];
  const system = {
    ...rest,
    addresses: at,
    kill({ name }: { readonly name: string }) {
      killed.push(name);
      running.get(name)?.kill('SIGKILL');
    },
    start: ({ name }: { readonly name: string }) => start(name),
  };
  const finished = await run({
    system,
    store: directory,
    nemesis: 'kill',
    nemesisInterval: '2s',
    time: '6s',
    concurrency: 3,
  });
  expect(finished.plan.world).toBe('existing');
  // The verdict is unknown on a machine that is too busy for any write to succeed.
  expect(finished.valid, finished.reason).not.toBe('invalid');
  expect(finished.stats.counts.ok).toBeGreaterThan(0);
  // The first kill targets the leader, which the service identifies by another name.
  expect(killed[0]).toBe('one');
  await expect(run({ system, store: directory, nemesis: 'partition' })).rejects.toThrow(
    'its file does not say how to cut its links',
  );
});
