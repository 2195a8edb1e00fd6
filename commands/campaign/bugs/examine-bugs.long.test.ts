// @module-tag gate
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { createSuiteDirectory } from '../../../core/testing/temporary-directory.ts';
import { type CampaignOptions, campaign, replay, shrink } from '../../../index.ts';
import { createCampaignDocument } from '../../../reports/campaign/document.ts';
import { smallCampaign } from '../testing/small-campaign.ts';
import { formatBrief } from '../../../reports/document/blocks.ts';

const store = createSuiteDirectory();
const read = (path: string | null | undefined, file: string): string =>
  readFileSync(join(path ?? '', file), 'utf8');

/** Raft acknowledges writes before it syncs them, which only a power loss can show. */
const unsynced: CampaignOptions = {
  ...smallCampaign,
  bug: 'wal-ack-before-fsync',
  nemesis: 'power:after-sending',
  seeds: '1..50',
  failFast: true,
  store,
};

const experiment = { outcome: 'last-needed', act: { fault: { name: 'power' } } };

describe('a new bug of a campaign', () => {
  it('gets its last needed fault, in the summary, the story and a replay', async () => {
    const summary = await campaign(unsynced);
    const [bug] = summary.bugs;
    expect(bug).toMatchObject({ experiment });
    const sentence = 'fault that triggers the failure came at';
    expect(formatBrief(createCampaignDocument(summary))).toContain(sentence);
    expect(read(summary.path, 'summary.html')).toMatch(/href="#bug-1"[^]*<article id="bug-1"/);
    const report = read(bug?.example?.path, 'report.html');
    expect(report.indexOf(sentence)).toBeGreaterThan(0);
    expect(report.indexOf(sentence)).toBeLessThan(report.indexOf('id="explanation"'));
    expect(report.indexOf('id="explanation"')).toBeLessThan(
      report.indexOf('<dl class="exercised"'),
    );
    const { runs } = await replay({ run: bug?.example?.path ?? '', store });
    expect(runs[0]?.causes?.[0]).toMatchObject({ experiment });
  });

  it('keeps its verdict if the experiment is interrupted, which shrink then finishes', async () => {
    const interrupt = new AbortController();
    const summary = await campaign({
      ...unsynced,
      signal: interrupt.signal,
      onProgress(step) {
        if (step.phase === 'saving' && step.examined?.runs === 0) interrupt.abort();
      },
    });
    const [bug] = summary.bugs;
    expect([summary.valid, bug?.experiment]).toEqual(['invalid', undefined]);
    const shrunk = await shrink({ run: bug?.example?.path ?? '', store, budget: 26 });
    expect(shrunk).toMatchObject({ experiment });
    expect(read(bug?.example?.path, 'summary.md')).toContain('fault that triggers the failure');
  });
});
