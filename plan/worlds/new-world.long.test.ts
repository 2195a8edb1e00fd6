import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { packageRoot } from '../../core/host/package-root.ts';
import type { Plan, Results } from '../../core/run/run.ts';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';

const cwd = createSuiteDirectory();

/** Runs the sources with one more entry in the table of worlds. */
function run(flags: string) {
  const entry = join(import.meta.dirname, 'testing/add-plain-world.ts');
  const words = `run register --world plain --nodes 3 --rate 50 ${flags}`.split(' ');
  const program = join(packageRoot, 'bin/dtest.js');
  return execa(process.execPath, ['--import', entry, program, ...words], { cwd, reject: false });
}

it('a new world runs register under the faults whose mechanisms it declares', async () => {
  const { stdout, stderr } = await run(
    '--nemesis all --time 8s --nemesis-interval 1s --seed 1 --json',
  );
  expect(stdout, stderr).not.toBe('');
  const { valid, plan, exercised } = JSON.parse(stdout) as Results & { plan: Plan };
  expect(valid, stdout).toBe('valid');
  expect(plan.world).toBe('plain');
  expect(new Set(plan.faults.map(({ kind }) => kind))).toEqual(new Set(['kill', 'pause']));
  const faults = exercised?.obligations.filter(
    ({ kind, exercised }) => kind === 'fault' && exercised > 0,
  );
  expect(faults?.map(({ name }) => name)).toEqual(expect.arrayContaining(['kill', 'pause']));
});

it('a new world refuses a fault whose mechanism it lacks', async () => {
  const { stderr } = await run('--nemesis partition');
  expect(stderr).toContain('the fault "partition" needs --world sim or local or docker');
});
