// Runs the benchmarks that docs/evidence.md names, on small inputs. Each checks dtest's verdicts itself.
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { packageRoot } from '../../core/host/package-root.ts';
import { isInstalled } from '../../core/testing/programs.ts';
import { layouts } from './command/large-history.ts';

const run = execa({ cwd: packageRoot });

it.runIf(isInstalled('time'))('bench:command measures each layout of a history', async () => {
  const { stdout } = await run`npm run bench:command -- --operations 1000 --runs 1`;
  for (const layout of layouts) expect(stdout).toMatch(new RegExp(`${layout}, \\d+ MB +[\\d.]+ s`));
});

it.runIf(isInstalled('time') && isInstalled('go'))(
  'bench:porcupine gets the same verdicts from both checkers',
  async () => {
    const { stdout } =
      await run`npm run bench:porcupine -- --max-operations 200 --runs 1 --only stale`;
    expect(stdout).toMatch(/one stale read +[\d.]+ s +\d+ MB +[\d.]+ s +\d+ MB +[\d.]+$/m);
  },
);

it.runIf(isInstalled('time'))('bench:campaigns measures a failing and a passing one', async () => {
  const { stdout } = await run`npm run bench:campaigns -- --only Raft`;
  expect(stdout).toMatch(/^failing Raft\n {2}dtest: [\d.]+ s.*\n +\d+ runs/m);
  expect(stdout).toMatch(/^passing Raft\n {2}dtest: [\d.]+ s/m);
});
