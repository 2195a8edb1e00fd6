import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { copyInstallation } from '../../cli/testing/installation.ts';
import { isInstalled } from '../../core/testing/programs.ts';
import { findDecidingPart } from '../../core/verdict/verdict.ts';
import type { Results } from '../../index.ts';

// cspell:ignore javac
const isMissing = !['javac', 'mvn', 'redis-server', 'unshare', 'ip'].every(isInstalled);
const project = mkdtempSync(join(tmpdir(), 'dtest-streams-'));
afterAll(() => rmSync(project, { recursive: true }));

/** Runs the installed dtest with the default faults, in a network namespace of its own. */
async function runExample(name: string, flags: readonly string[] = []): Promise<Results> {
  const cwd = join(project, name);
  const store = mkdtempSync(join(project, 'store-'));
  const load = ['--rate', '50', '--time', '20s'];
  const dtest = [process.execPath, join(project, 'node_modules/dtest/bin/dtest.js')];
  const { all } = await execa(
    join(project, 'storm/isolate'),
    [...dtest, 'run', '--system', `./${name}.system.ts`, '--store', store, ...load, ...flags],
    { cwd, reject: false, all: true },
  );
  expect(all).toMatch(/VALID|UNKNOWN/u);
  return JSON.parse(readFileSync(join(store, 'latest/results.json'), 'utf8')) as Results;
}

describe.skipIf(isMissing)('a stream processor under the default faults', () => {
  beforeAll(async () => {
    copyInstallation(project);
    const filter = (path: string): boolean => !['target', 'store'].includes(basename(path));
    cpSync(import.meta.dirname, project, { recursive: true, filter });
    for (const name of ['flink', 'storm']) {
      await execa({ cwd: join(project, name) })`mvn --quiet --batch-mode package`;
    }
  });

  it('Flink delivers exactly once with checkpoints and a transactional sink', async () => {
    const { valid, reason } = await runExample('flink');
    expect([valid, reason]).toEqual(['valid', expect.stringContaining('exactly-once')]);
  });

  it('Flink repeats records with a plain sink', async () => {
    const { valid, reason } = await runExample('flink', ['--set', 'sink=plain', '--fail-fast']);
    expect([valid, reason]).toEqual(['invalid', expect.stringContaining('duplicate')]);
  });

  it('Storm delivers at least once with acknowledgments', async () => {
    const { valid, reason } = await runExample('storm');
    expect([valid, reason]).toEqual(['valid', expect.stringContaining('at-least-once')]);
  });

  it('Storm loses records without acknowledgments', async () => {
    const flags = ['--set', 'acking=off', '--settle', '20s'];
    const { valid, reason, verdict } = await runExample('storm', flags);
    expect([valid, reason]).toEqual(['invalid', expect.stringContaining('lost')]);
    // A job that never recovered from the first kill would get the same verdict, but deliver little.
    const { delivered, acknowledged } = findDecidingPart(verdict)?.details ?? {};
    expect(Number(delivered)).toBeGreaterThan(Number(acknowledged) / 2);
  });
});
