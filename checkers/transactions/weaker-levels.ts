import type { JsonObject } from '../../core/json.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import { type Level, levels, findStrongestLevels } from './levels.ts';

/**
 * Adds the levels that do hold to an invalid verdict: all of them as `details.levels.hold`, and the
 * strongest to the summary. A level holds if checking the same history at that level gives `valid`.
 */
export function addLevelsThatHold(verdict: Verdict, holding: ReadonlySet<Level>): Verdict {
  const strongest = findStrongestLevels(holding);
  const sentence =
    strongest.length === 0
      ? 'no weaker level was shown to hold'
      : `${strongest.join(', ')} and weaker levels hold`;
  const known = verdict.details?.levels as JsonObject;
  const hold = levels.filter((level) => holding.has(level));
  return {
    ...verdict,
    summary: `${verdict.summary}; ${sentence}`,
    details: { ...verdict.details, levels: { ...known, hold } },
  };
}
