import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import type { Bench } from '../../core/run/bench.ts';
import { inProcess } from '../testing/in-process.ts';

const directory = mkdtempSync(join(tmpdir(), 'dtest-bench-configured-'));
afterAll(() => {
  rmSync(directory, { recursive: true, force: true });
});

/** Creates a project with this configuration, in a new directory because Node.js caches modules. */
function project(config: string): string {
  const own = mkdtempSync(join(directory, 'project-'));
  writeFileSync(join(own, 'dtest.config.mjs'), `export default ${config};\n`);
  return own;
}

it('a benchmark takes its world and duration from the configuration, but not its load', async () => {
  const where = "system: 'null', world: 'sim', nodes: 2, time: '1s', seed: 7, store: 'kept'";
  const load = "quiet: true, concurrency: 3, nemesis: 'all'";
  const args = ['bench', '--concurrency', '2', '--rounds', '1', '--keys', '10'];
  const { stdout, stderr } = await inProcess(project(`{ ${where}, ${load} }`), [...args, '--json']);
  expect(stderr).toBe('');
  const { path, command } = JSON.parse(stdout) as { path: string; command: string };
  expect(path).toContain('kept/bench-null/');
  expect(command).toBe(
    'dtest bench null --nodes 2 --concurrency 2 --keys 10 --time 1s --rounds 1 --world local --seed 7',
  );
});

it('flags override the configuration', async () => {
  const own = project("{ system: 'paxos', time: '1s', seed: 7 }");
  const args = ['bench', 'null', '--seed', '8', '--concurrency', '1', '--rounds', '1', '--json'];
  const { stdout } = await inProcess(own, args);
  const { name, seed } = JSON.parse(stdout) as Bench;
  expect([name, seed]).toEqual(['bench-null', 8]);
});

it('an unknown option is rejected as by dtest run', async () => {
  const { exitCode, stderr } = await inProcess(project('{ nodse: 3 }'), ['bench', 'null']);
  expect([exitCode, stderr]).toEqual([254, expect.stringContaining('"nodse"')]);
});
