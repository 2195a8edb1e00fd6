import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, it } from 'vitest';
import { bin } from '../../cli/testing/installation.ts';
import { isLinux } from '../../core/host/platform.ts';
import type { BugSummary } from '../../core/run/bug-summary.ts';
import type { CampaignSummary } from '../../core/run/campaign-summary.ts';
import { isInstalled } from '../../core/testing/programs.ts';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { unescaped } from '../../reports/testing/tags.ts';
import { isArm64 } from '../../worlds/simulator/linux/abi.ts';

const cwd = createSuiteDirectory();
const main = join(cwd, 'main.go');
const shop = join(import.meta.dirname, '../../examples/go-shop/dtest.system.ts');

beforeAll(() => {
  cpSync(join(import.meta.dirname, '../../worlds/simulator/go/testing/racy/main.go'), main);
  writeFileSync(join(cwd, 'go.mod'), 'module racy\n\ngo 1.24\n');
  writeFileSync(
    join(cwd, 'dtest.system.mjs'),
    `import { defineSystem, http } from 'dtest';
    export default defineSystem({
      name: 'racy', go: '.', nodes: 1, inMemory: true,
      command: ({ program, address }) => [program, address, process.env.RACES],
      client: http({ read: 'GET /{key}', write: 'PUT /{key}/{value}' }),
    });`,
  );
});

function dtest(races: string, args: readonly string[], goFlags = '') {
  const env = { RACES: races, GOFLAGS: `-buildvcs=false ${goFlags}`, NO_COLOR: '1' };
  return execa(process.execPath, [bin, ...args], { cwd, env, reject: false });
}

async function runCampaign(races: string, goFlags?: string) {
  const args = ['campaign', '--seeds', '4..11', '--workers', '1', '--json'];
  const { exitCode, stdout } = await dtest(races, args, goFlags);
  const summary = JSON.parse(stdout) as {
    bugs: { title: string }[];
    outcomes: { invalid: number };
    obligations: { name: string; reason?: string }[];
  };
  const untried = summary.obligations.find(({ name }) => name === 'data races')?.reason;
  return { exitCode, titles: summary.bugs.map(({ title }) => title), untried, ...summary.outcomes };
}

describe.skipIf(!isLinux() || isArm64 || !isInstalled('go'))('a campaign of a Go program', () => {
  it('looks for data races by default, and the simulator causes none', async () => {
    expect(await runCampaign('none')).toMatchObject({ exitCode: 0, untried: undefined });
  });

  it('says that it has not looked for them with -race=false', async () => {
    const untried = 'GOFLAGS has -race=false';
    expect(await runCampaign('requests', '-race=false')).toMatchObject({ exitCode: 0, untried });
  });

  it('has the detector in every seed with -race', async () => {
    expect((await runCampaign('requests', '-race')).invalid).toBeGreaterThan(2);
  });

  it('passes with a known race after an edit, and fails with another one beside it', async () => {
    const titles = ['data race in main.serve `requests++`'];
    expect(await runCampaign('requests')).toMatchObject({ exitCode: 1, invalid: 2, titles });
    const story = readFileSync(join(cwd, 'store/latest/summary.md'), 'utf8');
    expect(story).toContain('The previous write on n1');
    expect((await dtest('requests', ['remember', 'store/latest', '--budget', '12'])).exitCode).toBe(
      0,
    );

    writeFileSync(main, readFileSync(main, 'utf8').replace('\tmutex.Lock()', '\n\n$&'));
    expect(await runCampaign('requests')).toMatchObject({ exitCode: 0 });
    const both = await runCampaign('requests,size');
    expect(both.exitCode).toBe(1);
    expect(both.titles).toContain('data race in main.serve `size += len(value)`');
  });

  it('has the detector and the code coverage also in the workload api', async () => {
    const { stdout } = await dtest('none', ['campaign', shop, '--seeds', '3..5', '--json']);
    const { bugs, codeCoverage } = JSON.parse(stdout) as CampaignSummary;
    expect(bugs.map(({ title }) => title).sort()).toEqual([
      'api: both succeeded in a race of POST /shows/{show}/sales with itself',
      'data race in main.count `requests++`',
    ]);
    expect(codeCoverage).toMatchObject([{ system: 'shop' }]);
  });

  it.each([
    ['two data races', './dtest.system.mjs'],
    ['a data race and a race of requests', shop],
  ])('tells each of %s its own story, from one saved run', async (_, system) => {
    const run = (...args: string[]) => dtest('requests,size', args, '-race');
    rmSync(join(cwd, 'dtest-bugs'), { recursive: true, force: true });
    const { stdout } = await run('campaign', system, '--seeds', '4', '--json');
    const { bugs, path: campaignPath } = JSON.parse(stdout) as CampaignSummary;
    const [first, second] = bugs.map(({ example }) => example!);
    expect([first, second]).toMatchObject([{ bugNumber: 1 }, { bugNumber: 2, path: first!.path }]);
    const find = (path: string, pattern: RegExp) =>
      unescaped(pattern.exec(readFileSync(resolve(cwd, path), 'utf8'))![1]!);
    const headline = /<p class="reason value">(.*?)<\/p>/su;
    // A data race is told by its stacks, and a race of requests by its steps.
    const steps = (id: string) =>
      new RegExp(`id="${id}".*?(?:<ol class="story">|on n1:</p>)(.*?)</(?:ol|pre)>`, 'su');
    const page = join(first!.path!, 'report.html');
    const summary = join(campaignPath, 'summary.html');

    expect(find(page, headline)).toBe(first!.reason);
    expect(find(page, /id="bug-2">\s*<h3>(.*?)<\/h3>/su)).toContain(second!.reason);
    expect(find(summary, steps('bug-1'))).toBe(find(page, steps('verdict')));
    expect(find(summary, steps('bug-2'))).toBe(find(page, steps('bug-2')));
    expect(find(summary, /id="bug-2".*?saved: <a href="(.*?)"/su)).toMatch(/report\.html#bug-2$/u);

    const replayed = await run('replay', `${second!.path}#2`, '--json');
    const { runs } = JSON.parse(replayed.stdout) as { runs: [Record<'path' | 'reason', string>] };
    const [{ path, reason }] = runs;
    const again = join(path, 'report.html');
    expect([reason, find(again, headline)]).toEqual([second!.reason, second!.reason]);
    expect(find(again, steps('verdict'))).toBe(find(page, steps('bug-2')));
    expect(JSON.parse((await run('replay', 'latest', '--json')).stdout)).toMatchObject({
      runs: [{ reason: second!.reason }],
    });
  });

  it('tests a fixed race only with the detector', async () => {
    const file = 'dtest-bugs/race.json';
    const identity = { failure: 'data race in main.serve `requests++`' };
    const flags = { time: '2s', nemesis: 'none' };
    const plan = { workload: 'rw', flags, failures: 9, times: 10 };
    const bug = { schema: 2, title: 'race', status: 'fixed', identity, plan, campaigns: [] };
    rmSync(join(cwd, 'dtest-bugs'), { recursive: true, force: true });
    mkdirSync(join(cwd, 'dtest-bugs'));
    writeFileSync(
      join(cwd, file),
      JSON.stringify({ ...bug, system: './dtest.system.mjs', settings: {} }),
    );
    const blind = await dtest(
      'requests',
      ['replay', file, '--system', './dtest.system.mjs'],
      '-race=false',
    );
    expect(blind.stdout + blind.stderr).toContain('data race, because GOFLAGS has -race=false');
    expect(blind.exitCode).toBe(2);

    const args = 'campaign --seeds 4 --time 2s --nemesis none --swarm off --json'.split(' ');
    const test = async (races: string, goFlags?: string): Promise<BugSummary | undefined> =>
      (JSON.parse((await dtest(races, args, goFlags)).stdout) as CampaignSummary).bugs[0];
    expect(await test('none')).toMatchObject({ status: 'fixed', regression: { passes: 1 } });
    const untested = await test('requests', '-race=false');
    expect(untested).toMatchObject({ status: 'fixed', notTested: 'GOFLAGS has -race=false' });
    expect(untested).not.toHaveProperty('regression');
  });
});
