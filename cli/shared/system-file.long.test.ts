import { expect, it } from 'vitest';
import { skipReports } from '../../reports/testing/skip-reports.ts';
import { createWorkspace } from '../testing/workspace.ts';

const { dtest, json, write } = createWorkspace();
const small = '--world sim --time 1s --rate 50 --nodes 3 --nemesis none --quiet';

it('a result warns if the default system was tested although there is a system file', async () => {
  using _ = await skipReports();
  const run = `run ${small}`;
  const campaign = `campaign --seeds 1 --workloads register --workers 1 --swarm off ${small}`;
  expect(await json(run)).not.toHaveProperty('ignoredSystem');
  write('dtest.system.ts', '');
  expect((await dtest(run)).stdout).toContain('pass --system ./dtest.system.ts');
  expect(await json(run)).toHaveProperty('ignoredSystem.path', './dtest.system.ts');
  expect((await dtest(campaign)).stdout).toContain('pass --systems ./dtest.system.ts');
  expect(await json(`${run} --system raft`)).not.toHaveProperty('ignoredSystem');
  write('dtest.config.json', '{ "system": "raft" }');
  expect(await json(run)).not.toHaveProperty('ignoredSystem');
});
