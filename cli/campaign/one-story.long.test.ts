import { realpathSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import type { ReplayResult } from '../../commands/replay/replay.ts';
import type { CampaignSummary } from '../../core/run/campaign-summary.ts';
import type { Plan, Results } from '../../core/run/run.ts';
import { unescaped } from '../../reports/testing/tags.ts';
import { createWorkspace } from '../testing/workspace.ts';

const { directory, dtest, json, read } = createWorkspace();

/** The terminal wraps its lines. */
const flatten = (text: string): string => text.replaceAll(/\s+/gu, ' ');
const findPart = (page: string, pattern: RegExp): string => pattern.exec(page)?.[1] ?? 'none';
const steps = /<ol class="story">(.*?)<\/ol>/su;

/** Runs a campaign with one bug, and compares everything that names its violation. */
async function expectOneStory(flags: string) {
  const { stdout, stderr } = await dtest(`campaign ${flags} --workers 1 --quiet`);
  expect(stderr).toBe('');
  const campaignPath = findPart(stdout, /^report +(.*)\/summary\.html$/mu);
  const summary = JSON.parse(read(campaignPath, 'summary.json')) as CampaignSummary;
  const { reason: violation, path } = summary.bugs[0]!.example!;
  const results = JSON.parse(read(path!, 'results.json')) as Results;
  const campaignPage = read(campaignPath, 'summary.html');
  const runPage = read(path!, 'report.html');
  const replayed = await dtest('replay --quiet', path!);

  expect(results.witness?.summary).toBe(violation);
  expect(results.causes?.[0]?.violation.summary).toBe(violation);
  // The row leaves out the name of the anomaly, which the title has.
  const [start = '', end = ''] = findPart(
    flatten(stdout),
    / seen in seed \d+: (.*?) cause /u,
  ).split('…');
  expect(violation).toMatch(new RegExp(`^${RegExp.escape(start)}.*${RegExp.escape(end)}$`, 'u'));
  const headlines = [
    findPart(flatten(replayed.stdout), /INVALID (.*?) \d+\. /u),
    results.reason,
    unescaped(findPart(campaignPage, /<dt>seen<\/dt>(.*?)<\/dd>/su)),
    unescaped(findPart(runPage, /<p class="reason value">(.*?)<\/p>/su)),
  ];
  for (const headline of headlines) expect(headline).toContain(violation);

  const story = findPart(runPage, steps);
  expect(findPart(campaignPage, steps)).toBe(story);
  const numbers = story
    .split(/<li(?=[^>]*><span class="faint nowrap">)/u)
    .flatMap((step, at) => (step.startsWith(' class="blamed"') ? at : []));
  expect(numbers).toEqual([Number(findPart(replayed.stdout, /^✗ +(\d+)\. /mu))]);
  expect(summary.bugs[0]?.experiment).toEqual(results.causes?.[0]?.experiment);
  expect(summary.bugs[0]?.experiment).not.toHaveProperty('shownAs');
  return { summary, path: path! };
}

it('a campaign and its saved run name the same one of many violations', async () => {
  await expectOneStory('raft --workloads register --set reads=local --time 4s --seeds 1..2');
});

it('the shortest failing run of an experiment is the example, and can confirm a fix', async () => {
  const system = 'primary-backup --workloads rw --set replication=async --invariants off';
  const load = '--nodes 3 --rate 60 --keys 2 --ops-per-key 3 --time 6s --swarm off';
  const faults = '--nemesis partition:isolate-leader --nemesis-interval 1s';
  const { summary, path } = await expectOneStory(
    `${system} ${load} ${faults} --seeds 1 --store cut`,
  );
  const { plan } = JSON.parse(read(path, 'test.json')) as { plan: Plan };
  expect(plan.cut).toBeDefined();
  expect(summary.bugs[0]).not.toHaveProperty('otherExamples');
  const { reason } = summary.bugs[0]!.example!;
  expect(summary.failures).toMatchObject([{ examples: [{ path, reason }] }]);
  expect(await json<CampaignSummary>('merge', summary.path)).toMatchObject({
    bugs: [{ example: { path: expect.stringContaining(path) as string } }],
    failures: [{ examples: [{ reason }] }],
  });
  expect(realpathSync(join(directory, 'cut/latest'))).toBe(resolve(directory, path));
  expect((await json<ReplayResult>('replay', path)).notes).toEqual([
    'the same history, byte for byte',
  ]);
  const fixed = await json<ReplayResult>('replay --set replication=sync --budget 3', path);
  expect(fixed).toMatchObject({ failures: 0, confirmation: { passes: 3 } });
  // Three passes confirm no fix, so the page that the replay names is not green.
  expect(read('store/latest', 'report.html')).toContain('class="verdict unknown"');
  expect((await dtest('shrink --budget 3', path)).exitCode).toBe(1);
});
