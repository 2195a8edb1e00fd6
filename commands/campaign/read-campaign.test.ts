import { expect, it } from 'vitest';
import { upgradePattern } from '../shared/readers/upgrade-identity.ts';
import { createWorkspace } from '../../cli/testing/workspace.ts';
import { formatPattern } from '../../diagnosis/bugs/matching.ts';
import { readCampaignPlan, toRegressionLine, toResultLine } from './read-campaign.ts';

const { directory, write } = createWorkspace({ hasReports: false });
const failure = 'linearizable register';
const stale = { failure, anomaly: 'stale read', after: 'cut-off' };
const symptom = { failure, anomaly: 'stale read', link: 'cut-off' };
const today = { identity: { failure: 'wrong result' }, isApproximate: true, title: 'stale' };

it("a plan of format 1 has today's words and obligations", async () => {
  const words = ['--stale-reads', 'convict'];
  const combinations = [{ workload: 'set', words, revision: 4, notTried: ['scans'] }];
  write('campaign.json', JSON.stringify({ schema: 1, seeds: '1..2', command: '', combinations }));
  expect((await readCampaignPlan(directory)).combinations).toEqual([
    {
      workload: 'set',
      words: ['--stale-reads', 'forbid'],
      obligations: [{ kind: 'situation', name: 'scans', isRequired: false, exercised: 0 }],
    },
  ]);
});

it.each([
  [
    '0.4.0',
    [stale, { ...stale, after: 'paused' }].map((identity) => ({ identity, title: 'stale' })),
  ],
  ['0.5.0', [{ ...today, formerIdentity: stale }]],
  ['today', [{ ...today, symptom }]],
])("a line of %s has today's bugs", (_, bugs) => {
  const line = toResultLine({
    outcome: 'invalid',
    faults: { kill: { injected: 2, bit: 1 } },
    bugs,
  });
  expect(line.faults).toEqual({ kill: { injected: 2, effective: 1 } });
  expect(line.bugs).toEqual([{ ...today, symptom }]);
});

it('the regression test of a bug of 0.4.0 still belongs to its file', () => {
  const scope = JSON.stringify(['dtest-bugs', 'raft', [['reads', 'local']]]);
  const fields = JSON.stringify([failure, 'stale read', 'cut-off', null, null, null]);
  const key = `${scope} ${formatPattern({ ...upgradePattern(stale), title: '' })}`;
  for (const saved of [`${scope} ${fields}`, key])
    expect(toRegressionLine({ key: saved, passes: 9 })).toEqual({ key, passes: 9 });
});
