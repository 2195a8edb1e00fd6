import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { campaign } from './campaign.ts';
import { readResults } from './testing/small-campaign.ts';

const store = mkdtempSync(join(tmpdir(), 'dtest-breed-'));
afterAll(() => rmSync(store, { recursive: true }));

const small = {
  workloads: 'register',
  seeds: '1..16',
  breed: 10,
  time: '1s',
  rate: 20,
  workers: 1,
  store,
};

it('sharded --breed campaigns give the same result as one machine with more workers', async () => {
  const whole = await campaign({ ...small, workers: 2 });
  expect(readFileSync(join(whole.path, 'campaign.json'), 'utf8')).toContain('"rare"');
  const parts = [
    await campaign({ ...small, shard: '1/2' }),
    await campaign({ ...small, shard: '2/2' }),
  ];
  expect(readResults(...parts)).toEqual(readResults(whole));
});

it('--breed is rejected without a swarm', async () => {
  await expect(campaign({ ...small, swarm: 'off' })).rejects.toThrow('expected --breed with');
});
