import { appendFileSync, cpSync, mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { CampaignSummary } from '../../../core/run/campaign-summary.ts';
import { campaign, merge } from '../../../index.ts';
import { smallCampaign } from '../testing/small-campaign.ts';

/** Three runs with index reads, which are valid, and three with local reads, some of which fail. */
const small = { ...smallCampaign, nemesis: 'kill', reads: 'index,local', seeds: '1..5,9', save: 1 };

/** Fields that may differ between equivalent campaigns. */
function comparable(summary: CampaignSummary): unknown {
  const { path, startedAt, workers, elapsedMs, seedsPerSecond, ...rest } = summary;
  expect([path, startedAt, workers, elapsedMs, seedsPerSecond]).not.toContain(undefined);
  const groups = rest.failures.map((group) => ({
    ...group,
    examples: group.examples.map((example) => ({ ...example, path: null })),
  }));
  const combinations = rest.combinations.map((each) => ({ ...each, seedsPerSecond: 0 }));
  const bugs = rest.bugs.map((bug) => ({
    ...bug,
    example: { ...bug.example, path: null },
    // Each shard saves its own example, which one machine may only name.
    otherExamples: bug.otherExamples?.map((other) => ({ ...other, path: null })),
  }));
  return { ...rest, bugs, failures: groups, combinations };
}

function resultsIn({ path }: CampaignSummary): string {
  return readFileSync(join(path, 'results.jsonl'), 'utf8').replaceAll(/"wallMs":\d+/gu, '');
}

describe('sharded campaigns', () => {
  let directory = '';
  const at = (...names: readonly string[]): string => join(directory, ...names);
  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'dtest-merge-'));
    for (const number of [1, 2, 3])
      await campaign({ ...small, shard: `${number}/3`, store: at('parts', `job-${number}`) });
  });
  afterAll(() => {
    rmSync(directory, { recursive: true });
  });

  it('merge to the same result as a single machine', async () => {
    const [whole, merged] = [
      await campaign({ ...small, store: at('whole') }),
      await merge({ folders: [at('parts')], store: at('merged') }),
    ];
    expect(merged.done).toBe(12);
    expect(comparable(merged)).toEqual(comparable(whole));
    // Its shard has kept only a shortened run of this seed, which shows another stale read.
    expect(merged.bugs[0]?.otherExamples).toContainEqual(
      expect.objectContaining({ seed: 2, path: null }),
    );
    const again = await merge({ folders: [whole.path], store: at('again') });
    expect(resultsIn(merged)).toBe(resultsIn(again));
    const saved = merged.failures.flatMap(({ examples }) =>
      examples.flatMap(({ path }) => path ?? []),
    );
    expect(saved.length).toBeGreaterThan(0);
    for (const path of saved) expect(readdirSync(path)).toContain('history.jsonl');
  });

  it('report a missing shard, and can be resumed to run it', async () => {
    const folders = [at('parts', 'job-1'), at('parts', 'job-3'), at('parts', 'job-3')];
    const merged = await merge({ folders, store: at('gap') });
    expect([merged.done, merged.total]).toEqual([8, 12]);
    expect(merged.reason).toContain('missing: shard 2 of 3');
    const whole = await campaign({ resume: merged.path, store: at('gap'), workers: 1 });
    expect([whole.done, whole.endedEarly]).toEqual([12, null]);
  });

  it('are unknown if a missing shard might have failed', async () => {
    const calls = { ...small, reads: 'index', store: at('right') };
    await campaign({ ...calls, shard: '2/2' });
    const merged = await merge({ folders: [at('right')], store: at('half') });
    expect([merged.valid, merged.exitCode]).toEqual(['unknown', 2]);
  });

  it('are rejected if they belong to different campaigns or disagree', async () => {
    await campaign({ ...small, seeds: '1', save: 0, store: at('other') });
    const mismatched = merge({ folders: [at('parts'), at('other')], store: at('no') });
    await expect(mismatched).rejects.toThrow('expected shards of one campaign');
    cpSync(at('parts', 'job-1'), at('changed'), { recursive: true });
    const [stamp = ''] = readdirSync(at('changed', 'campaign'));
    const results = at('changed', 'campaign', stamp, 'results.jsonl');
    const [line = ''] = readFileSync(results, 'utf8').split('\n');
    appendFileSync(results, `${line.replace(/"events":\d+/u, '"events":1')}\n`);
    const disagreeing = merge({ folders: [at('changed')], store: at('no') });
    await expect(disagreeing).rejects.toThrow('to have one result');
    const nothing = merge({ folders: [at('nowhere')], store: at('no') });
    await expect(nothing).rejects.toThrow('got no such directory');
  });
});
