import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterEach, expect, it } from 'vitest';
import type { Bench } from '../../core/run/bench.ts';
import { waitForRounds } from '../testing/bench-progress.ts';
import { bin } from '../testing/installation.ts';

const timeoutMs = 500_000;
let directory = '';

afterEach(() => rm(directory, { recursive: true, force: true }));

async function start(args: readonly string[]) {
  directory = await mkdtemp(join(tmpdir(), 'dtest-bench-'));
  const all = [bin, 'bench', ...args, '--world', 'docker', '--seed', '1'];
  const options = { cwd: directory, reject: false, timeout: timeoutMs } as const;
  return { process: execa(process.execPath, all, options) };
}

async function savedBench(): Promise<Bench> {
  const text = await readFile(join(directory, 'store/latest/bench.json'), 'utf8');
  return JSON.parse(text) as Bench;
}

/** Lists the containers of dtest processes that run in this test's directory. */
async function containersOf(pid: number | undefined): Promise<readonly string[]> {
  const format = '{{.Names}} {{.Labels}}';
  const { stdout } = await execa('docker', ['ps', '--all', '--format', format]);
  return stdout.split('\n').filter((line) => line.includes(`:${pid ?? 0}:`));
}

it('measures the cost of a fault in containers, and removes all of them', async () => {
  const args = ['raft', '--nemesis', 'partition:isolate-leader', '--concurrency', '8'];
  const { process } = await start([...args, '--time', '6s', '--rounds', '1', '--keys', '50']);
  const { stdout, exitCode } = await process;
  expect({ stdout, exitCode }).toMatchObject({ exitCode: 0 });
  const [round] = (await savedBench()).rounds;
  expect(round?.verdict.valid).toBe('valid');
  expect(round?.costs?.fsyncs).toBeGreaterThan(0);
  expect(round?.serverCpuPerOperationUs).toBeGreaterThan(1);
  const [fault] = round?.faults ?? [];
  expect(fault).toMatchObject({ kind: 'partition:isolate-leader' });
  // An election has to time out first.
  expect(fault?.withoutServiceMs).toBeGreaterThan(100);
  expect(await containersOf(process.pid)).toEqual([]);
});

it('Ctrl-C removes all containers', async () => {
  const args = ['raft', '--concurrency', '2', '--time', '2s', '--rounds', '20', '--keys', '10'];
  const { process } = await start(args);
  await waitForRounds(directory, 0);
  const seen = await containersOf(process.pid);
  process.kill('SIGINT');
  await process;
  expect(seen.length).toBeGreaterThan(0);
  expect(await containersOf(process.pid)).toEqual([]);
});
