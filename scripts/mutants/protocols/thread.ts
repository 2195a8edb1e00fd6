import { readFileSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { parentPort, workerData } from 'node:worker_threads';
import { applyMutation } from '../operators.ts';
import type { Trial, TrialProgress } from './trial.ts';

const trial = workerData as Trial;
const { mutant } = trial;

// The mutant exists only in this thread's memory. dtest is imported after the hook is in place.
if (mutant !== null) {
  const mutatedUrl = new URL(`../../../${mutant.file}`, import.meta.url);
  const original = readFileSync(mutatedUrl, 'utf8');
  const source = applyMutation(original, mutant);
  registerHooks({
    load(url, context, nextLoad) {
      const loaded = nextLoad(url, context);
      return url === mutatedUrl.href ? { ...loaded, source } : loaded;
    },
  });
}

const { runDefaultCampaign } = await import('./default-campaign.ts');
await runDefaultCampaign(trial, (progress: TrialProgress) => parentPort?.postMessage(progress));
