import type { Json } from '../../core/json.ts';
import { isList, isObject } from './json.ts';

export interface CrashEvidence {
  readonly summary: string;
  readonly log: readonly string[];
}

/** A node in a crash loop repeats the same report; `results.json` has more. */
const maxCrashes = 3;

/**
 * Returns the summary and log of the first crash of each cause in a verdict's details, for at most
 * three causes. The list is empty if the details have another shape.
 */
export function readCrashes(details: Json): CrashEvidence[] {
  if (!isObject(details) || !isList(details.crashes)) return [];
  const byCause = Map.groupBy(details.crashes.filter(isObject), ({ cause }) => cause);
  return [...byCause.values()].slice(0, maxCrashes).flatMap(([first]) => {
    const { summary, log } = first ?? {};
    if (typeof summary !== 'string' || !isList(log)) return [];
    return { summary, log: log.filter((line) => typeof line === 'string') };
  });
}

export const expectedExitHint =
  'If the system exits like this by design, declare it with `expectedExits` in the system file, or with --expected-exit.';
