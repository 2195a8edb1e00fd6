import { expect, it } from 'vitest';
import { skipReports } from '../../reports/testing/skip-reports.ts';
import { createWorkspace } from '../testing/workspace.ts';
import type { CampaignSummary } from '../../reports/campaign/campaign-summary.ts';

const { dtest, json, write } = createWorkspace();
const other = createWorkspace();
const small = '--world sim --time 1s --rate 50 --nodes 3 --nemesis none --quiet';

it('a result warns if the default system was tested although there is a system file', async () => {
  using _ = await skipReports();
  const run = `run ${small}`;
  const campaign = `campaign --seeds 1 --workloads register --workers 1 --swarm off ${small}`;
  expect(await json(run)).not.toHaveProperty('ignoredSystem');
  write('dtest.system.ts', '');
  const { stdout, stderr } = await dtest(run.replace(' --quiet', ''));
  expect(stdout).toMatch(/^✓ VALID {2}tested the bundled Raft, not .\/dtest.system.ts: /u);
  expect(stderr).toMatch(/^warning: .*pass --system .\/dtest.system.ts\n/u);
  expect(await json(run)).toHaveProperty('ignoredSystem.path', './dtest.system.ts');
  expect((await dtest(campaign)).stdout).toContain('pass --systems ./dtest.system.ts');
  expect(await json(`${run} --system raft`)).not.toHaveProperty('ignoredSystem');
  write('dtest.config.json', '{ "system": "raft" }');
  expect(await json(run)).not.toHaveProperty('ignoredSystem');
});

it('a campaign tests the configured system, unless its flags choose another', async () => {
  using _ = await skipReports();
  const campaign = `campaign --seeds 1 --workloads register --workers 1 --swarm off ${small}`;
  const expectSystem = async (flags: string, system: string): Promise<object> => {
    const summary = await json<CampaignSummary>(`${campaign}${flags}`);
    expect(summary.combinations).toMatchObject([{ system }]);
    return summary;
  };
  write('dtest.config.json', '{ "system": "paxos" }');
  expect(await expectSystem('', 'paxos')).not.toHaveProperty('ignoredSystem');
  await expectSystem(' --systems chain', 'chain');
  await expectSystem(' chain', 'chain');
  expect(await expectSystem(' --reads index', 'raft')).toHaveProperty(
    'ignoredSystem.path',
    'paxos',
  );
});

it.each(['run', 'run rw', 'try', 'campaign'])(
  '%s takes a system file in either of two ways',
  async (command) => {
    for (const form of ['./missing.ts', '--system ./missing.ts'])
      expect((await other.dtest(`${command} ${form}`)).stderr).toContain('no file at ./missing.ts');
    expect((await other.dtest(`${command} ./a.ts --system ./b.ts`)).stderr).toContain('got both');
  },
);

it('a system file is recognized by its content, whatever its name', async () => {
  other.write('server.mjs', 'export default 1;');
  const run = `run ${small}`;
  using _ = await skipReports();
  expect(await other.json(run)).not.toHaveProperty('ignoredSystem');
  other.write('kv.mts', "import { defineSystem } from 'dtest';\nexport default defineSystem({});");
  expect(await other.json(run)).toHaveProperty('ignoredSystem.path', './kv.mts');
});
