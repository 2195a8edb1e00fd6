import type { CampaignSummary } from '../../core/run/campaign-summary.ts';
import { validateOptions, toPropertyName } from '../../plan/options/accept.ts';
import type { Given } from '../../core/options/option.ts';
import type { TestFlags } from '../../plan/options.ts';
import { claimDirectory } from '../shared/directory-owner.ts';
import { campaignOptions } from './options.ts';
import { prepareCampaign } from './request.ts';
import { type CampaignListener, simulateSeeds } from './simulate-seeds.ts';
import { writeSummary } from './write-summary.ts';

/** Options of `campaign`: the flags of `dtest campaign` as properties, plus progress callbacks. */
export interface CampaignOptions extends Given<typeof campaignOptions>, CampaignListener {}

/**
 * Runs many seeds for each combination of system, workload and faults, and groups the failures into
 * bugs. If aborted, it abandons the work that needs more than a few seconds, and lists the failures that it has not
 * repeated as `unconfirmed`; `resume` continues from there. Rejects on an invalid option, or on a harness error unless a run has failed.
 */
export async function campaign(call: CampaignOptions = {}): Promise<CampaignSummary> {
  return runCampaign(call, {});
}

/** Like `campaign`, but also takes the project's configuration. */
export async function runCampaign(
  call: CampaignOptions,
  configured: TestFlags,
): Promise<CampaignSummary> {
  const startMs = performance.now();
  const { signal, onProgress, onNote, onTasks, ...given } = call;
  const options = validateOptions(campaignOptions, given);
  const specified = Object.entries(given).filter(([, value]) => value !== undefined);
  const names = new Set(specified.map(([name]) => toPropertyName(name)));
  const request = await prepareCampaign({ ...options, configured }, names, { signal, onNote });
  await using _claim = await claimDirectory(request.path);
  const listener = { signal, onProgress, onNote, onTasks };
  return await writeSummary(await simulateSeeds(request, listener, startMs));
}
