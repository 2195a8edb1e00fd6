import { existsSync } from 'node:fs';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';

const root = join(import.meta.dirname, '../..');
const system = join(root, 'scripts/perf/long-run/registers.system.ts');
const run = ['run', 'register', system, '--world', 'local', '--nemesis', 'none', '--time', '8h'];

/** The events of 400,000 operations alone would fill this heap. */
function runInSmallHeap(cwd: string, command: readonly string[], env: Record<string, string> = {}) {
  const flags = ['--max-old-space-size=200', join(root, 'bin/dtest.js'), ...command];
  return execa(process.execPath, flags, { cwd, env: { ...env, NO_COLOR: '1' }, reject: false });
}

it('a run that is checked as a whole ends with a verdict before the heap is full', async () => {
  await using directory = await mkdtempDisposable(join(tmpdir(), 'dtest-memory-'));
  const { exitCode, stdout } = await runInSmallHeap(directory.path, [
    ...run,
    '--stale-reads',
    'allow',
  ]);
  expect(stdout.replaceAll(/\s+/g, ' ')).toMatch(/VALID .* the workload ended early/);
  expect(exitCode).toBe(0);
}, 300_000);

it('a run that exceeds the heap explains a stale read near its end, and can be replayed', async () => {
  await using directory = await mkdtempDisposable(join(tmpdir(), 'dtest-memory-'));
  const found = await runInSmallHeap(directory.path, [...run, '--ops', '520000'], {
    STALE_AFTER: '515000',
  });
  expect(found.stdout).toMatch(/INVALID .*stale read[^]*cannot be linearized/);
  expect(found.stdout).not.toContain('could not');
  expect(existsSync(join(directory.path, 'store/latest/report.html'))).toBe(true);

  const replay = ['replay', 'store/latest', '--system', system, '--times', '1'];
  const { stdout, stderr, exitCode } = await runInSmallHeap(directory.path, replay, {
    STALE_AFTER: '515000',
  });
  expect(stdout + stderr).toContain('too many operations to list');
  expect(stdout).toContain('stale read');
  expect(exitCode).toBe(1);
}, 600_000);
