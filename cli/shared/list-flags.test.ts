import { expect, it } from 'vitest';
import { runOptions } from '../../plan/options.ts';
import { mergeOptions } from '../../commands/campaign/merge/options.ts';
import { exploreOptions } from '../../commands/explore/options.ts';
import { createWorkspace } from '../testing/workspace.ts';
import { flagsFor } from './flags.ts';
import { repeatListFlags } from './list-flags.ts';

const { directory, dtest, write } = createWorkspace();
const file = `${directory}/${write('seed=3/history.edn', '')}`;
const flags = flagsFor({ ...exploreOptions, ...runOptions, ...mergeOptions });

it.each([
  ['--set a=1 b=2 latest', '--set a=1 --set b=2 latest'],
  ['--set=a=1 --json b=2', '--set=a=1 --json --set b=2'],
  [`--set a=1 ${file}`, `--set a=1 ${file}`],
  ['--set a=1 --store b=2 c=3', '--set a=1 --store b=2 c=3'],
  ['--set a=1 -- b=2', '--set a=1 -- b=2'],
  ['--threshold p99<5ms errors<1% set', '--threshold p99<5ms --threshold errors<1% set'],
  ['--expected-exit 3 SIGABRT', '--expected-exit 3 --expected-exit SIGABRT'],
  [`--pin one two ${file}`, `--pin one --pin two ${file}`],
  [`-s a.ts ${file} ${directory}`, `-s a.ts --system ${file} ${directory}`],
])('tells the values of a repeatable flag from arguments (%#)', (line, expected) => {
  expect(repeatListFlags(line.split(' '), flags).join(' ')).toBe(expected);
});

it.each([
  ['replay --set a=1 b=2 seed=3/history.edn', 'expected --system with the history'],
  ['shrink --rerun --set a=1 b=2 seed=3/history.edn', 'expected a saved run for --rerun'],
])('dtest %s reads its argument', async (line, message) => {
  expect((await dtest(line)).stderr).toContain(message);
});

it('a list in the configuration file does not take the workload', async () => {
  write('dtest.config.json', '{ "world": "sim", "time": "1s", "expectedExit": ["3"] }');
  const { exitCode, stderr } = await dtest('run missing');
  expect([exitCode, stderr]).toEqual([254, expect.stringMatching(/workload.*missing/)]);
});
