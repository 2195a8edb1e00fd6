import { createHash } from 'node:crypto';
import { parseArguments } from '../../../plan/options/arguments.ts';
import { planCombinations } from '../../../commands/campaign/axes.ts';
import { campaignOptions } from '../../../commands/campaign/options.ts';
import { formatFingerprint } from '../../../commands/campaign/saved-progress.ts';
import { simulateToDigest } from '../../../commands/campaign/simulate-to-digest.ts';
import type { Trial, TrialProgress } from './trial.ts';

/** Executes the runs of `dtest campaign --systems SYSTEMS --fail-fast` in their order, in this thread. */
export async function runDefaultCampaign(
  { systems, firstSeed, seeds }: Trial,
  report: (progress: TrialProgress) => void,
): Promise<void> {
  const options = parseArguments(campaignOptions, ['--systems', systems.join()]);
  const { planners } = await planCombinations(options);
  const hash = createHash('sha256');
  let progress: TrialProgress = { run: '', seeds: 0, runs: 0, unknown: 0, fingerprint: '' };
  for (let begun = 1; begun <= seeds; begun++) {
    for (const planner of planners) {
      const plan = planner.planFor(firstSeed + begun - 1);
      const run = `${plan.workload} on ${plan.system}, seed ${plan.seed}`;
      progress = { ...progress, run, seeds: begun, runs: progress.runs + 1 };
      report(progress);
      const digest = await simulateToDigest(plan);
      const { outcome, reason = '' } = digest;
      if (outcome === 'invalid' || outcome === 'crashed') {
        report({ ...progress, outcome, reason });
        return;
      }
      if (outcome === 'unknown') progress = { ...progress, unknown: progress.unknown + 1 };
      hash.update(formatFingerprint(digest));
    }
  }
  report({ ...progress, outcome: 'survived', fingerprint: hash.digest('hex') });
}
