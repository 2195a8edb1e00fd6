import type { CampaignSummary } from '../reports/campaign/campaign-summary.ts';
import type { Gap } from './digest.ts';
import { type ResultLine, countOperations } from './result-line.ts';

// dtest 0.1.0 saved these facts only as text. The strings are values of its files, and do not
// follow the wording of later versions.

/** Returns why a saved run has no verdict, unless it merely proved too little. */
export function findGap(line: ResultLine): Gap | undefined {
  if (line.gap !== undefined || line.outcome !== 'unknown') return line.gap;
  if (line.kind === 'not deterministic: a seed failed, and then ran differently')
    return 'unrepeated-failure';
  // Only a run that ended has statistics. Without them, a hang looks like a harness error.
  return line.mismatch === undefined && countOperations(line) === 0 ? 'harness-error' : undefined;
}

export function hasReachedTimeLimit({ reachedTimeLimit, endedEarly }: CampaignSummary): boolean {
  return reachedTimeLimit ?? endedEarly === 'the time limit ran out';
}
