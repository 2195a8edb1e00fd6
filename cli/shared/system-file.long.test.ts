import { expect, it } from 'vitest';
import { skipReports } from '../../reports/testing/skip-reports.ts';
import type { CampaignPlan } from '../../commands/campaign/campaign-plan.ts';
import { createWorkspace } from '../testing/workspace.ts';
import type { CampaignSummary } from '../../core/run/campaign-summary.ts';

const { json, read, write } = createWorkspace();
const other = createWorkspace();
const small = '--world sim --time 1s --rate 50 --nodes 3 --nemesis none --quiet';

const campaign = `campaign --seeds 1 --workloads register --workers 1 --swarm off ${small}`;

it('a campaign tests the configured system with its settings, unless its flags choose others', async () => {
  using _ = await skipReports();
  const readWords = async (flags: string): Promise<string> => {
    const { path } = await json<CampaignSummary>(`${campaign}${flags}`);
    const { combinations } = JSON.parse(read(path, 'campaign.json')) as CampaignPlan;
    return combinations.flatMap(({ words }) => words).join(' ');
  };
  const guarantee = { staleReads: 'allow', consistency: 'serializable' };
  const config = { system: 'paxos', set: { electionMs: 400 }, keys: 7, ...guarantee };
  write('dtest.config.json', JSON.stringify(config));
  const words = await readWords('');
  expect(words).toMatch(/^--system paxos .* --set electionMs=400 --stale-reads allow$/);
  expect(words).not.toContain('--keys');
  expect(await readWords(' raft --set electionMs=500')).toMatch(/^--system raft (?!.*=400)/);
});

it.each(['run', 'run rw', 'try', 'campaign'])(
  '%s takes a system file in either of two ways',
  async (command) => {
    for (const form of ['./missing.ts', '--system ./missing.ts'])
      expect((await other.dtest(`${command} ${form}`)).stderr).toContain('no file at ./missing.ts');
    expect((await other.dtest(`${command} ./a.ts --system ./b.ts`)).stderr).toContain('got both');
  },
);

it('a system file is recognized by its content, and several are refused', async () => {
  const define = (name: string): string =>
    `import { defineSystem } from 'dtest';\nexport default defineSystem({ name: '${name}' });`;
  other.write('model.mjs', "import { defineModel } from 'dtest';\nexport default defineModel({});");
  using _ = await skipReports();
  expect((await other.dtest(`run ${small}`)).exitCode).toBe(0);
  other.write('kv.mts', define('kv'));
  expect((await other.dtest(`run ${small}`)).stderr).toContain('the system "kv"');
  other.write('queue.mts', define('queue'));
  expect((await other.dtest(campaign)).stderr).toContain('found ./kv.mts, ./queue.mts; choose one');
  expect((await other.dtest(`run --system raft ${small}`)).exitCode).toBe(0);
});
