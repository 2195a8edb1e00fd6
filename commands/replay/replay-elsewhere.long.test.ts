import { expect, it } from 'vitest';
import { inProcess } from '../../cli/testing/in-process.ts';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { skipReportsInFile } from '../../reports/testing/skip-reports.ts';

skipReportsInFile();

const directory = createSuiteDirectory();

interface Json {
  readonly path: string;
  readonly valid: string;
  readonly notes: readonly string[];
  readonly runs: readonly Json[];
  readonly plan: { readonly world: string; readonly faults: readonly { readonly kind: string }[] };
  readonly stats: { readonly counts: { readonly ok: number } };
}

async function dtest(...args: readonly string[]): Promise<Json> {
  const { stdout, stderr } = await inProcess(directory, [...args, '--json']);
  expect(stdout, stderr).not.toBe('');
  return JSON.parse(stdout) as Json;
}

it('replays a simulated run in the local world and back, and reports what was not carried over', async () => {
  const faults = ['--nemesis', 'kill,power:after-syncing', '--nemesis-interval', '1s'];
  const args = ['-n', '3', '--rate', '50', '-t', '4s', '--seed', '3', '-w', 'sim', ...faults];
  const simulated = await dtest('run', 'register', ...args);
  const local = await dtest('replay', simulated.path, '--world', 'local');
  expect(local.notes).toEqual([
    expect.stringMatching(
      /^not carried over: the fault "power:after-syncing" at .*, because local/,
    ),
    expect.stringContaining('the simulated network'),
  ]);
  expect(local.valid).toBe('unknown');
  const [run] = local.runs;
  expect([run?.valid, run?.plan.world]).toEqual(['valid', 'local']);
  expect(new Set(run?.plan.faults.map(({ kind }) => kind))).toEqual(new Set(['kill']));
  const back = await dtest('replay', run?.path ?? '', '--world', 'sim');
  expect(back.notes).toEqual([expect.stringContaining('the simulation has almost none')]);
  expect(back.runs[0]?.stats.counts.ok).toBeGreaterThan(50);
  const again = await dtest('replay', back.runs[0]?.path ?? '');
  expect(again.notes).toEqual(['the same history, byte for byte']);
});
