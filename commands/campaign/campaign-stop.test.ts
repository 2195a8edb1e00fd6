import { expect, it } from 'vitest';
import type { Script } from '../../runner/testing/scripted-cluster.ts';
import { rejected, runScript } from '../../runner/testing/scripted-cluster.ts';
import { createDigest } from './digest.ts';
import type { ResultLine } from './result-line.ts';
import { createCampaignStop } from './campaign-stop.ts';

async function runSeed(respond: Script['respond']): Promise<ResultLine> {
  const run = await runScript({ respond }, { nemesis: 'none', time: '1s' });
  const { history } = run.execution;
  const digest = createDigest({ results: run, history, virtualNs: 0, events: 0 }, null);
  return { ...digest, combination: 0, seed: 1, wallMs: 0 };
}

function stopsAfter(...lines: readonly ResultLine[]): boolean {
  using condition = createCampaignStop(
    { workers: 1, timeMs: null, failures: null, save: 0 },
    undefined,
  );
  for (const line of lines) condition.consider(line);
  return condition.signal.aborted;
}

it('a client that misreads a response stops a campaign, unless another run was conclusive', async () => {
  const misread = await runSeed(() => ({ phase: 'ok', value: { found: false } }));
  expect(misread.reason).toContain('a key that was never written was read as');
  expect(stopsAfter(misread)).toBe(true);
  expect(stopsAfter({ ...misread, outcome: 'valid' }, misread)).toBe(false);
});

it('a cluster that is too slow in one seed does not stop a campaign', async () => {
  expect(stopsAfter(await runSeed(() => rejected))).toBe(false);
});
