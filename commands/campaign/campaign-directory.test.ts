import { existsSync } from 'node:fs';
import { expect, it } from 'vitest';
import { claimDirectory } from '../shared/directory-owner.ts';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { createCampaignDirectory, openCampaignJournal } from './campaign-directory.ts';
import type { CampaignPlan } from './campaign-plan.ts';
import { campaign } from './campaign.ts';

const store = createSuiteDirectory();

it('a campaign that is still running cannot be resumed', async () => {
  const plan = { startedAt: new Date().toISOString() } as CampaignPlan;
  await using _ = await claimDirectory(await createCampaignDirectory(store, plan));
  await expect(campaign({ resume: 'latest', store })).rejects.toThrow('still writing');
});

it.runIf(existsSync('/dev/full'))('a full disk is one problem, and no error', async () => {
  const problems: string[] = [];
  const journal = await openCampaignJournal('/dev/full', problems);
  journal.append({ seed: 1 });
  await journal.flush();
  journal.append({ seed: 2 });
  await journal[Symbol.asyncDispose]();
  expect(problems).toEqual([expect.stringMatching(/could not be written: ENOSPC/u)]);
});
