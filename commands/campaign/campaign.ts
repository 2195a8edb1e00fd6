import type { CampaignSummary } from '../../core/run/campaign-summary.ts';
import { validateOptions, toPropertyName } from '../../plan/options/accept.ts';
import type { Given } from '../../core/options/option.ts';
import type { TestFlags } from '../../plan/options.ts';
import { claimDirectory } from '../shared/directory-owner.ts';
import { parseDuration } from '../../plan/options/durations.ts';
import { UsageError } from '../../core/failure.ts';
import { Termination } from '../../core/concurrent/termination.ts';
import { campaignOptions } from './options.ts';
import { prepareCampaign } from './request.ts';
import { type CampaignListener, simulateSeeds } from './simulate-seeds.ts';
import { writeSummary } from './write-summary.ts';
import { TimeLimit } from './time-limit.ts';

/** Options of `campaign`: the flags of `dtest campaign` as properties, plus progress callbacks. */
export interface CampaignOptions extends Given<typeof campaignOptions>, CampaignListener {}

/**
 * Runs many seeds for each combination of system, workload and faults, and groups the failures into
 * bugs. If aborted, it abandons the work that needs more than a few seconds, and lists the failures that it has not
 * repeated as `unconfirmed`; `resume` continues from there. Rejects on an invalid option, on a harness error unless a run has failed,
 * and if `timeLimit` runs out while the system is being built or measured.
 */
export async function campaign(call: CampaignOptions = {}): Promise<CampaignSummary> {
  return runCampaign(call, {});
}

/** Like `campaign`, but also takes the project's configuration. */
export async function runCampaign(
  call: CampaignOptions,
  configured: TestFlags,
): Promise<CampaignSummary> {
  const { signal, onProgress, onNote, onTasks, ...given } = call;
  const options = validateOptions(campaignOptions, given);
  const specified = Object.entries(given).filter(([, value]) => value !== undefined);
  const names = new Set(specified.map(([name]) => toPropertyName(name)));
  const { timeLimit: limitText } = options;
  const totalMs = limitText === undefined ? Infinity : parseDuration(limitText, '--time-limit');
  using timeLimit = new TimeLimit(totalMs, signal);
  const progress = { signal: timeLimit.signal, onNote };
  const request = await timeLimit
    .bound(() => prepareCampaign({ ...options, configured }, names, progress))
    .catch((error: unknown) => {
      // The limit makes a build or a measurement fail.
      throw timeLimit.isReached && !(error instanceof UsageError) ? timeLimit.signal.reason : error;
    });
  if (request instanceof Termination) throw request;
  await using _claim = await claimDirectory(request.path);
  const listener = { onProgress, onNote, onTasks };
  return await writeSummary(await simulateSeeds(request, listener, timeLimit));
}
