import type { CampaignOutcome } from '../../../commands/campaign/read-campaign.ts';
import { isObject } from '../../../core/json.ts';
import { type EntryId, formatEntryId, parseEntryId } from './paths.ts';

/** A link from an entry to a related saved result. */
export interface Related extends EntryId {
  readonly text: string;
}

/** Lists the runs that a campaign has saved, each once. */
export function listSavedRuns(examples: CampaignOutcome['examples']): readonly Related[] {
  const runs = examples.flatMap(({ path, seed, reason }) => {
    const id = idAt(path);
    return id === null ? [] : { ...id, text: `seed ${seed}: ${reason}` };
  });
  return [...Map.groupBy(runs, formatEntryId).values()].flatMap((same) => same.slice(0, 1));
}

/**
 * Returns a one-element list with a link to the campaign that saved a run, or an empty list if the
 * run's `facts` name none.
 */
export function findCampaign(facts: unknown): readonly Related[] {
  const id = isObject(facts) ? idAt(facts.campaign) : null;
  return id === null ? [] : [{ ...id, text: 'The campaign that found it' }];
}

/**
 * Derives an entry id from the last two path segments, because saved paths are relative to where
 * dtest ran.
 */
function idAt(path: unknown): EntryId | null {
  if (typeof path !== 'string') return null;
  return parseEntryId(path.split(/[\\/]/u).slice(-2).join('/'));
}
