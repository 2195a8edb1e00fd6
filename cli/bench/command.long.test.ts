import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { readFile, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { execa } from 'execa';
import { afterEach, expect, it } from 'vitest';
import type { Bench } from '../../core/run/bench.ts';
import { decodeLatencies } from '../../reports/benchmark/latencies.ts';
import { inProcess } from '../testing/in-process.ts';
import { waitForRounds } from '../testing/bench-progress.ts';
import { bin } from '../testing/installation.ts';

const timeoutMs = 500_000;

let directory = '';

afterEach(() => rm(directory, { recursive: true, force: true }));

function start(args: readonly string[], programs: Readonly<Record<string, string>> = {}) {
  directory = mkdtempSync(join(tmpdir(), 'dtest-bench-'));
  const own = join(directory, 'programs');
  mkdirSync(own);
  for (const [name, text] of Object.entries(programs))
    writeFileSync(join(own, name), text, { mode: 0o755 });
  return execa(process.execPath, [bin, 'bench', ...args, '--seed', '1'], {
    cwd: directory,
    reject: false,
    timeout: timeoutMs,
    env: { PATH: `${own}${delimiter}${process.env.PATH ?? ''}` },
  });
}

/** A server that exits before it is ready. */
const hopeless = { 'redis-server': '#!/bin/sh\necho "out of luck" >&2\nexit 3\n' };

async function savedBench(): Promise<Bench> {
  const text = await readFile(join(directory, 'store/latest/bench.json'), 'utf8');
  return JSON.parse(text) as Bench;
}

const short = ['--time', '1s', '--quiet'];
const once = [...short, '--rounds', '1'];

it('the null system measures the load generator, and reports it as the bottleneck', async () => {
  const { stdout, exitCode } = await start(['null', '--concurrency', '8', ...once]);
  expect({ stdout, exitCode }).toMatchObject({ exitCode: 0 });
  expect(stdout).toContain('limited by the load generator');
  const { rounds, cells } = await savedBench();
  expect(cells.map(({ id }) => id)).toEqual(['null n1 c8 r0.5 v16']);
  expect(rounds[0]?.generator.limitedBy).toContain('busy for');
  expect(rounds[0]?.verdict.valid).toBe('valid');
  expect(rounds[0]?.serverCpuPerOperationUs).toBeNull();
});

it('the single-threaded null system rejects several threads before anything is created', async () => {
  const { stderr, exitCode } = await start(['null', '--threads', '4', ...once]);
  expect([exitCode, stderr]).toEqual([254, expect.stringContaining('expected --threads 1')]);
  expect(await readdir(directory)).toEqual(['programs']);
});

it('two systems are interleaved, and every round is checked, counted and saved', async () => {
  const args = ['raft', 'paxos', '--world', 'local', '--concurrency', '4', '--keys', '50'];
  const { stdout, exitCode } = await start([...args, ...short, '--rounds', '2']);
  expect({ stdout, exitCode }).toMatchObject({ exitCode: 0 });
  const bench = await savedBench();
  const turns = bench.rounds.map(({ cell, round }) => `${cell.split(' ')[0] ?? ''} ${round}`);
  expect(turns).toEqual(['raft 1', 'paxos 1', 'paxos 2', 'raft 2']);
  for (const round of bench.rounds) {
    expect(round.verdict).toMatchObject({ valid: 'valid' });
    expect(round.costs?.messages).toBeGreaterThan(1);
    expect(round.serverCpuPerOperationUs).toBeGreaterThan(1);
    expect(round.busiestNodeCpuShare).toBeGreaterThanOrEqual(1 / 3);
    expect(round.busiestNodeCpuShare).toBeLessThanOrEqual(1);
    expect(decodeLatencies([{ latencies: round.latencies }]).count).toBe(round.counts.ok);
    const inWindows = round.windows
      .filter(({ atMs }) => atMs >= round.warmUpMs)
      .reduce((sum, { ok }) => sum + ok, 0);
    expect(inWindows).toBe(round.counts.ok);
  }
  const saved = (await readdir(join(directory, 'store/latest/rounds'))).map((name) =>
    join('store/latest/rounds', name),
  );
  const checked = await inProcess(directory, ['check', ...saved]);
  expect(checked.exitCode).toBe(0);
  expect(checked.stdout.match(/^VALID/gm)).toHaveLength(4);
});

it('an incorrect store is detected during the benchmark', async () => {
  const args = ['raft:reads=local', '--world', 'local', '--concurrency', '8', '--keys', '5'];
  const { stdout, exitCode } = await start([...args, ...once]);
  expect({ stdout, exitCode }).toMatchObject({ exitCode: 1 });
  expect(stdout).toMatch(/^✗ INVALID [^]*not linearizable/u);
});

it('a cluster that does not start is reported, skipped after two rounds, and does not affect others', async () => {
  const args = ['redis', 'loopback', '--world', 'local', '--concurrency', '2', '--keys', '10'];
  const flags = ['--rounds', '3', '--junit', 'junit.xml', '--markdown', 'result.md'];
  const { stdout, exitCode } = await start([...args, ...short, ...flags], hopeless);
  expect(exitCode).toBe(255);
  const { rounds, failures } = await savedBench();
  expect(rounds.map(({ cell, round }) => `${cell.slice(0, 8)} ${round}`)).toEqual(
    [1, 2, 3].map((round) => `loopback ${round}`),
  );
  expect(failures!.map(({ cell, round }) => [cell, round])).toEqual(
    [1, 2].map((round) => ['redis n1 c2 r0.5 v16', round]),
  );
  expect(failures![0]?.why).toContain('out of luck');
  expect(stdout).toMatch(
    /✗ redis, 2 clients: 2 rounds could not be measured: expected n1 to start/u,
  );
  const kept = (name: string): Promise<string> => readFile(join(directory, name), 'utf8');
  expect(await kept('junit.xml')).toContain('errors="1"');
  expect(await kept('result.md')).toMatch(
    /^## ❌ error: .*\n\n2 of 5 rounds could not be measured/u,
  );
  expect(await kept('store/latest/bench-report.html')).toContain('2 rounds could not be measured');
  expect(await readdir(join(directory, 'store/latest/rounds'))).toHaveLength(3);
  expect(await readdir(join(directory, 'store/latest'))).not.toContain('progress.json');
});

it('a benchmark that can measure nothing stops with the reason', async () => {
  const args = ['redis', '--world', 'local', '--concurrency', '1,2,4,8,16', ...short];
  const { stderr, exitCode } = await start(args, hopeless);
  expect(exitCode).toBe(255);
  expect(stderr).toContain('all of 5 rounds failed');
  expect(stderr).toContain('out of luck');
  expect((await savedBench()).failures).toHaveLength(5);
});

it('SIGINT keeps what was measured, and leaves no process behind', async () => {
  const args = ['raft', '--world', 'local', '--concurrency', '2', '--keys', '10'];
  const child = start([...args, '--time', '1s', '--rounds', '20']);
  await waitForRounds(directory, 2);
  child.kill('SIGINT');
  const { stdout, exitCode } = await child;
  expect({ stdout, exitCode }).toMatchObject({ exitCode: 2 });
  const { rounds } = await savedBench();
  expect(rounds.length).toBeGreaterThanOrEqual(2);
  expect(stdout).toContain(`ended early, after ${rounds.length} rounds`);
  const { stdout: all } = await execa('ps', ['-eo', 'args']);
  expect(all.split('\n').filter((line) => line.includes(directory))).toEqual([]);
});
