import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Results } from '../../core/run.ts';

const bin = join(import.meta.dirname, '../../bin/dtest.js');

describe('dtest in the sim world', () => {
  let directory = '';
  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), 'dtest-sim-'));
    writeFileSync(join(directory, 'no-directory.txt'), '');
  });
  afterAll(() => {
    rmSync(directory, { recursive: true });
  });

  type Run = Results & { readonly path: string };

  const run = (...args: readonly string[]): Promise<Run> =>
    runPrintedCommand('--rate', '50', '-t', '20s', ...args);

  async function runPrintedCommand(...args: readonly string[]): Promise<Run> {
    const sim = ['run', 'register', '-w', 'sim', '--json'];
    const { stdout, stderr } = await execa(process.execPath, [bin, ...sim, ...args], {
      cwd: directory,
      reject: false,
    });
    expect(stdout, stderr).not.toBe('');
    return JSON.parse(stdout) as Run;
  }

  const textOf = (path: string, name: string): string =>
    readFileSync(join(directory, path, name), 'utf8');

  it.each(['raft', 'paxos'])('%s is valid and deterministic', async (system) => {
    const args = ['-s', system, '--seed', '42', '--nemesis', 'all'];
    const [one, other] = [await run(...args), await run(...args)];
    expect(one.valid, one.reason).toBe('valid');
    expect(one.faults.some(({ bit }) => bit > 0)).toBe(true);
    for (const name of ['history.jsonl', 'sightings.jsonl', 'nodes/n1/node.log']) {
      expect(textOf(one.path, name)).not.toBe('');
      expect(textOf(other.path, name)).toBe(textOf(one.path, name));
    }
  });

  it('--verify repeats the seed in addition to the saved run', async () => {
    const args = ['run', 'register', '-w', 'sim', '--rate', '50', '-t', '5s', '--verify', '-q'];
    const { stdout, exitCode } = await execa(process.execPath, [bin, ...args, '--seed', '3'], {
      cwd: directory,
      reject: false,
    });
    expect(stdout).toMatch(/^verified {2}two runs had the same \d+ events and \d+ random draws$/m);
    expect(exitCode).toBe(0);
  });

  it('rejects --verify outside the simulator', async () => {
    const args = ['run', 'register', '-w', 'local', '--verify'];
    const { stderr, exitCode } = await execa(process.execPath, [bin, ...args], {
      cwd: directory,
      reject: false,
    });
    expect(stderr).toContain('expected --world sim for --verify, got local');
    expect(exitCode).toBe(254);
  });

  it('retries the final reads if the leader fails after the recovery', async () => {
    // Delayed messages to n3 arrive in order after the heal, too late for it to remain leader.
    const faults =
      'kill,disk:slow,disk:sync-error,flaky:slow,flaky:lag,membership:one,membership:minority,membership:swap,membership:torn';
    const commandLine =
      '-n 3 --rate 17 -t 15s --timeout 10s --nemesis-interval 3750ms --set forward=off --set requestTimeoutMs=10000 --set snapshotEntries=1000 --set electionMs=150 --set maxBatch=4 --seed 102079';
    const { valid, path } = await runPrintedCommand('--nemesis', faults, ...commandLine.split(' '));
    const refused = textOf(path, 'history.jsonl').match(/knows no leader/gu) ?? [];
    expect([valid, refused.length > 12]).toEqual(['valid', true]);
  });

  it('reports an invalid run even if the report cannot be written', async () => {
    const args = [...'run register -w sim --rate 50 -t 5s --seed 1 --reads local -q'.split(' ')];
    // Files of at most 80 KiB: the history fits, the page does not.
    const limited = ['-c', 'ulimit -f 160; exec "$@"', 'sh', process.execPath, bin, ...args];
    const { stdout, stderr, exitCode } = await execa(
      'sh',
      [...limited, '--junit', 'no-directory.txt/junit.xml'],
      { cwd: directory, reject: false },
    );
    expect(stdout).toMatch(/^✗ INVALID {2}not linearizable/u);
    expect(stdout).toMatch(/report\.html could not be written: EFBIG/u);
    expect(stderr).toContain('no-directory.txt/junit.xml could not be written');
    expect(exitCode).toBe(1);
  });

  it('another seed is another execution', async () => {
    const [one, other] = [await run('--seed', '1'), await run('--seed', '2')];
    expect(textOf(other.path, 'history.jsonl')).not.toBe(textOf(one.path, 'history.jsonl'));
  });

  it('--fail-fast stops at the first violation', async () => {
    const args = ['--reads', 'local', '--seed', '1'];
    const [whole, cut] = [await run(...args), await run(...args, '--fail-fast')];
    expect([whole.valid, cut.valid]).toEqual(['invalid', 'invalid']);
    expect(cut.stats.durationMs).toBeLessThan(whole.stats.durationMs / 2);
    expect(textOf(whole.path, 'history.jsonl')).toContain(
      textOf(cut.path, 'history.jsonl').slice(0, 1000),
    );
  });

  it('detects local reads', async () => {
    const { valid, exitCode } = await run('--reads', 'local', '--seed', '1');
    expect([valid, exitCode]).toEqual(['invalid', 1]);
  });
});
