// Local reads give every run of the bundled Raft a stale read, at which the run ends.
import { beforeAll, expect, it } from 'vitest';
import type { ReplayResult } from '../../replay/replay.ts';
import { createWorkspace } from '../../../cli/testing/workspace.ts';
import type { CampaignSummary } from '../../../core/run/campaign-summary.ts';

const { json, read, write } = createWorkspace({ hasReports: false });
const load = { nemesis: 'none', time: '30s', keys: '1', rate: '200', 'fail-fast': true };
const flags = { reads: 'local', ...load };
const plan = { workload: 'register', flags, failures: 20, times: 20 };
const failure = 'linearizable cas-register';

function remember(title: string, status: string, identity: object): string {
  const file = { schema: 1, title, status, identity, system: 'raft', plan, campaigns: [] };
  return write(
    `dtest-bugs/${title}.json`,
    JSON.stringify({ ...file, settings: { reads: 'local' } }),
  );
}

const rememberLoss = (status: string): string =>
  remember('loss', status, {
    failure,
    anomaly: 'lost write',
    after: 'power loss',
    file: '/data/log',
  });

beforeAll(() => {
  for (const anomaly of ['stale read', 'not linearizable'])
    remember(anomaly, 'known', { failure, anomaly, after: 'no-fault' });
});

it('runs in which a known bug may hide another do not confirm its fix', async () => {
  const file = rememberLoss('known');
  const replayed = await json<ReplayResult>('replay --budget 12', file);
  expect(replayed).toMatchObject({ valid: 'unknown', confirmation: { passes: 0 } });
  expect(replayed.reason).toContain('a known bug may have hidden it');
  expect(read(file)).toContain('"known"');
});

it('such runs do not pass its regression test either', async () => {
  rememberLoss('fixed');
  // The budget reduces the plan to the campaign's own time and rate, which must suffice for a stale read.
  const summary = await json<CampaignSummary>(
    'campaign --systems raft --workloads register --reads local --nemesis none --swarm off --time 10s --rate 200 --read-ratio 0 --seeds 1 --save 0 --workers 1',
  );
  expect(summary.valid).toBe('unknown');
  expect(summary.reason).toContain('a known bug may have hidden it');
});
