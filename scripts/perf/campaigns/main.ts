// Measures whole commands that simulate or read saved runs, optionally beside another version of dtest.
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { packageRoot } from '../../../core/host/package-root.ts';
import type { CampaignSummary } from '../../../core/run/campaign-summary.ts';
import { measure } from '../command/measure.ts';
import { describeMachine } from '../machine.ts';
import { readScriptFlags } from '../script-flags.ts';
import { type Case, cases, createProject } from './cases.ts';

const usage = `Usage: npm run bench:campaigns -- [options]

  --dtest FILE      bin/dtest.js of a checkout or an installed package. Default: this checkout.
  --baseline FILE   That of another version, which runs each command first.
  --only TEXT       Measures only the commands whose name contains this text, such as "failing".

Needs GNU time, Go and redis-server.
`;

const flags = readScriptFlags(usage, {
  dtest: join(packageRoot, 'bin/dtest.js'),
  baseline: '',
  only: '',
});
process.stdout.write(`${describeMachine()}\n\n`);
await using directory = await mkdtempDisposable(join(tmpdir(), 'dtest-bench-'));
const programs = { baseline: flags.baseline, dtest: flags.dtest };
for (const [name, file] of Object.entries(programs))
  if (file !== '') createProject(join(directory.path, name), resolve(file));

for (const each of cases.filter(({ name }) => name.includes(flags.only))) {
  process.stdout.write(`${each.name}\n`);
  const before = flags.baseline === '' || each.isNew ? undefined : await time(each, 'baseline');
  const now = await time(each, 'dtest');
  if (before !== undefined) process.stdout.write(`  ratio ${(now / before).toFixed(2)}\n`);
}

/** Prints and returns the CPU seconds of a command, and prints the bugs that it found. */
async function time({ words, fails }: Case, version: keyof typeof programs): Promise<number> {
  const cwd = join(directory.path, version);
  const dtest = resolve(programs[version]);
  // One seed builds the program, measures it and fills the caches.
  const warmUp = words.replace(/--seeds \S+/, '--seeds 3').split(' ');
  await execa(process.execPath, [dtest, ...warmUp], { cwd, reject: false });
  let bugs: CampaignSummary['bugs'] = [];
  const test = (json: string): boolean => {
    const result = JSON.parse(json || '{}') as Partial<Pick<CampaignSummary, 'valid' | 'bugs'>>;
    bugs = result.bugs ?? [];
    if (result.valid === undefined) return false;
    return fails === undefined || fails === (result.valid === 'invalid');
  };
  const argv = [process.execPath, dtest, ...words.split(' '), '--json'];
  const { cpuSeconds, peakMb } = await measure({ argv, cwd, expected: { test } });
  process.stdout.write(`  ${version}: ${cpuSeconds.toFixed(1)} s, ${Math.round(peakMb)} MB\n`);
  for (const { title, count, experiment } of bugs)
    process.stdout.write(`    ${count} runs, cause ${experiment?.outcome ?? 'none'}: ${title}\n`);
  return cpuSeconds;
}
