import { type JsonObject, isObject } from '../../../core/json.ts';
import { filterItems } from '../../../diagnosis/evidence/json.ts';
import { type EntryId, formatEntryId, parseEntryId } from './paths.ts';

/** A link from an entry to a related saved result. */
export interface Related {
  /** The entry id, such as `register-raft/2026-01-31T12-00-00.000`. */
  readonly id: string;
  readonly text: string;
}

/** Lists the failed runs that a campaign saved, from its `summary.json`. */
export function listSavedRuns(summary: JsonObject): readonly Related[] {
  const examples = filterItems(summary.failures, isObject).flatMap((group) =>
    filterItems(group.examples, isObject),
  );
  return examples.flatMap(({ path, seed, reason }) => {
    const id = idAt(path);
    if (id === null) return [];
    const why = typeof reason === 'string' ? reason.slice(0, 300) : '';
    return [{ id: formatEntryId(id), text: `seed ${String(Number(seed))}: ${why}` }];
  });
}

/**
 * Returns a one-element list with a link to the campaign that saved a run, or an empty list if the
 * run's `facts` name none.
 */
export function findCampaign(facts: unknown): readonly Related[] {
  const id = isObject(facts) ? idAt(facts.campaign) : null;
  return id === null ? [] : [{ id: formatEntryId(id), text: 'The campaign that found it' }];
}

/**
 * Derives an entry id from the last two path segments, because saved paths are relative to where
 * dtest ran.
 */
function idAt(path: unknown): EntryId | null {
  if (typeof path !== 'string') return null;
  return parseEntryId(path.split(/[\\/]/u).slice(-2).join('/'));
}
