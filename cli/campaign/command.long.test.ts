import {
  appendFileSync,
  existsSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { readResults } from '../../commands/campaign/testing/small-campaign.ts';
import { smallRunArgs } from '../../commands/campaign/testing/small-plan.ts';
import type { CampaignSummary } from '../../core/run/campaign-summary.ts';
import { inProcess } from '../testing/in-process.ts';
import { openTerminal } from '../testing/terminal.ts';
import { skipReports } from '../../reports/testing/skip-reports.ts';

const bin = join(import.meta.dirname, '../../bin/dtest.js');

const small = ['--workloads', 'register', ...smallRunArgs];

describe('dtest campaign', () => {
  let directory = '';
  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), 'dtest-campaign-'));
  });
  afterAll(() => {
    rmSync(directory, { recursive: true });
  });

  const dtest = (...args: readonly string[]) => inProcess(directory, args);

  async function campaign(...args: readonly string[]) {
    // Each further thread would load dtest again.
    const workers = args.includes('--workers') ? [] : ['--workers', '1'];
    const { exitCode, stdout, stderr } = await dtest('campaign', '--json', ...args, ...workers);
    expect(stdout, stderr).not.toBe('');
    const summary = JSON.parse(stdout) as CampaignSummary;
    expect(summary.exitCode).toBe(exitCode);
    return summary;
  }

  const textOf = (path: string, name: string): string =>
    readFileSync(join(directory, path, name), 'utf8');

  const resultsOf = ({ path }: CampaignSummary) => readResults({ path: join(directory, path) });

  it('finds no failure in a correct system, and is deterministic', async () => {
    const args = [...small, '--nemesis', 'kill;partition', '--seeds', '1..3'];
    const one = await campaign(...args, '--workers', '2', '--junit', 'junit.xml');
    const other = await campaign(...args, '--workers', '1');
    expect([one.valid, one.exitCode, one.done, one.total]).toEqual(['valid', 0, 6, 6]);
    expect(one.combinations.map(({ nemesis, done }) => [nemesis, done])).toEqual([
      ['kill', 3],
      ['partition', 3],
    ]);
    expect(one.faults.every(({ effective }) => effective > 0)).toBe(true);
    expect(resultsOf(one)).toEqual(resultsOf(other));
    expect(textOf(one.path, 'summary.html')).toContain('no failure in 6 runs');
    expect(textOf(one.path, 'summary.md')).toContain('valid');
    expect(textOf('.', 'junit.xml')).toContain('<testcase name="partition"');
  });

  it('detects local reads with every seed, groups them, and saves the first runs', async () => {
    // With more workers, the runs would end in any order.
    const args = ['--reads', 'local', '--seeds', '1..4', '--save', '2', '--workers', '1'];
    const summary = await campaign(...small, ...args);
    expect([summary.valid, summary.exitCode, summary.outcomes.invalid]).toEqual(['invalid', 1, 4]);
    expect(summary.problems).toEqual([]);
    const [group, ...others] = summary.failures;
    expect([others, group?.count]).toEqual([[], 4]);
    const sizes = group?.examples.map(({ operations }) => operations) ?? [];
    expect(sizes).toEqual(sizes.toSorted((first, second) => first - second));
    const saved = group?.examples.filter(({ path }) => path !== null) ?? [];
    const smallestSeed = group?.examples[0]?.seed;
    const ofBugs = summary.bugs.map(({ example }) => example?.seed);
    expect(saved.map(({ seed }) => seed)).toEqual(
      expect.arrayContaining([1, 2, smallestSeed, ...ofBugs]),
    );
    for (const { path, reason } of saved) {
      expect(existsSync(join(directory, path ?? '', 'report.html'))).toBe(true);
      expect(textOf(path ?? '', 'results.json')).toContain(JSON.stringify(reason));
      expect((await dtest('check', path ?? '')).exitCode).toBe(1);
    }
    // The printed command reproduces the run.
    const command = saved[0]?.command.split(' ').slice(1) ?? [];
    using _ = await skipReports();
    const run = await dtest(...command, '--json');
    expect(run.exitCode).toBe(1);
    expect(run.stdout).toContain(JSON.stringify(saved[0]?.reason));
  });

  it('stops cleanly on Ctrl-C, and resumes', async () => {
    const args = [...small, '--nemesis', 'kill', '--seeds', '1..12'];
    using terminal = openTerminal();
    const child = execa(process.execPath, [bin, 'campaign', ...args], {
      ...terminal.options,
      cwd: directory,
      reject: false,
    });
    for await (const line of child.iterable({ from: 'stderr' })) {
      if (line.includes('dtest campaign ·')) child.kill('SIGINT');
      if (line.includes('ending after')) break;
    }
    const { exitCode, stdout } = await child;
    expect([exitCode, stdout.includes('ended early by the user')]).toEqual([2, true]);
    const path = /--resume (\S+)/u.exec(stdout)?.[1] ?? '';
    const before = textOf(path, 'results.jsonl');
    expect(before.trim().split('\n').length).toBeLessThan(12);

    // The state that a killed dtest leaves.
    appendFileSync(join(directory, path, 'results.jsonl'), '{"combination":0,"se');
    const summary = await campaign('--resume', path, '--workers', '2');
    expect([summary.done, summary.endedEarly, summary.valid]).toEqual([12, null, 'valid']);
    expect(textOf(path, 'results.jsonl').startsWith(before)).toBe(true);
    expect(resultsOf(summary)).toEqual(resultsOf(await campaign(...args)));
    const nothing = await campaign('--resume', path);
    expect([nothing.done, nothing.exitCode]).toEqual([12, 0]);
  });

  it('stops at the first failure, or at its time limit', async () => {
    const args = [...small, '--seeds', '1..100000', '--workers', '2'];
    const failed = await campaign(...args, '--reads', 'local', '--fail-fast', '--save', '0');
    expect([failed.exitCode, failed.done < 10]).toEqual([1, true]);
    expect(failed.endedEarly).toBe('ended at the first failure');
    const late = await campaign(...args, '--nemesis', 'kill', '--time-limit', '100ms');
    expect([late.endedEarly, late.done < late.total]).toEqual(['the time limit ran out', true]);
    expect([late.reachedTimeLimit, late.exitCode]).toEqual([true, late.outcomes.valid > 0 ? 0 : 2]);
  });

  it('is unknown if all runs of a combination are inconclusive', async () => {
    const tooRare = ['--nemesis', 'kill', '--nemesis-interval', '10m', '--swarm', 'off'];
    const summary = await campaign(...small.slice(0, 8), '--seeds', '1..2', ...tooRare);
    expect([summary.valid, summary.exitCode]).toEqual(['unknown', 2]);
    expect(summary.unknowns[0]?.count).toBe(2);
    expect(summary.unknowns[0]?.examples[0]?.command).toContain('dtest run register');
  });

  it.each([
    [['--seeds', '10..1'], 'try 1..10'],
    [['--systems', 'rafts'], 'did you mean "raft"'],
    [['--workers', '0'], 'greater than or equal to 1'],
    [['--seeds', '1..99999999'], 'at most 10,000,000 runs'],
    [['--resume', 'nowhere'], 'expected --resume to name a campaign'],
    [['--resume', 'latest', '--seeds', '1..3'], 'expected no --seeds with --resume'],
    [['--fail-fast', '--max-failures', '3'], 'cannot also be provided'],
    [['--junit', '.'], 'expected --junit to name a file'],
  ])('rejects %j', async (args, message) => {
    const { exitCode, stderr } = await dtest('campaign', ...args);
    expect([exitCode, stderr.includes(message)], stderr).toEqual([254, true]);
  });

  it('never combines the results of two versions or of changed code', async () => {
    const { path } = await campaign(...small, '--nemesis', 'none', '--seeds', '1');
    const file = join(directory, path, 'campaign.json');
    const plan = { ...(JSON.parse(readFileSync(file, 'utf8')) as object), seeds: '1..2' };
    writeFileSync(file, JSON.stringify({ ...plan, dtest: '0.0.1' }));
    const before = textOf(path, 'results.jsonl');
    const rerun = await campaign('--resume', path, '--workers', '1');
    expect([rerun.done, rerun.exitCode, rerun.path === path]).toEqual([2, 0, false]);
    expect(rerun.problems).toEqual([expect.stringContaining('was begun by dtest 0.0.1')]);
    expect(textOf(path, 'results.jsonl')).toBe(before);
    writeFileSync(file, JSON.stringify(plan));
    const results = join(directory, path, 'results.jsonl');
    writeFileSync(results, readFileSync(results, 'utf8').replace(/"events":\d+/u, '"events":1'));
    const changed = await dtest('campaign', '--resume', path);
    expect([changed.exitCode, changed.stderr.includes('have changed since')]).toEqual([254, true]);
  });
});
