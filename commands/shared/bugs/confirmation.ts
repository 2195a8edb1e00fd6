// Decides how much it shows that a bug did not recur. After almost any change a seed gives another
// run, so one pass proves nothing. Runs must pass until a bug with the recorded rate would have shown.
import { findCommonestReason } from '../../../diagnosis/failure-kind.ts';
import { count, formatChance, formatUndetected, plural } from '../../../reports/format.ts';
import {
  type Recurrence,
  computeMissChance,
  computeUndetectedShare,
  hasKnownRate,
} from '../../../runner/verdict/rates.ts';
import type { SearchResult } from './run-until-passed.ts';

/**
 * Where the rate of a bug was measured. `run` means that only the saved run is known to have failed, and `race`
 * that the runs try only its race.
 */
export type RateSource = 'bug-file' | 'campaign' | 'replays' | 'run' | 'race';

/** The evidence that a bug is gone. */
export interface Confirmation {
  /** How often the bug showed before. Absent if its campaign did not record that. */
  readonly before?: Recurrence & { readonly source: RateSource };
  /** The runs with the same plan that did not show it. */
  readonly passes: number;
  /** The further runs that had no verdict, or in which a known bug may have hidden it. Absent if there were none. */
  readonly inconclusive?: number;
  /** The most common reason for that. Absent without `inconclusive`. */
  readonly whyInconclusive?: string;
  /** How many passes a fix needs. Absent without `before`. */
  readonly needed?: number;
  /** The probability that the bug is still there and missed that many runs. Absent if its rate is unknown. */
  readonly chance?: number;
}

export function createConfirmation(
  before: Confirmation['before'],
  {
    passes,
    needed,
    inconclusive = [],
  }: { readonly needed: number } & Pick<SearchResult, 'passes'> &
    Partial<Pick<SearchResult, 'inconclusive'>>,
): Confirmation {
  const whyInconclusive = findCommonestReason(inconclusive);
  const counts = {
    passes,
    ...(whyInconclusive !== undefined && { inconclusive: inconclusive.length, whyInconclusive }),
  };
  if (before === undefined) return counts;
  const chance = hasKnownRate(before) && { chance: computeMissChance(before, passes) };
  return { before, ...counts, needed, ...chance };
}

export function isConfirmed({ passes, needed = Infinity }: Confirmation): boolean {
  return passes >= needed;
}

/** Returns a budget for this many passes. Some runs are inconclusive. */
export function countBudgetFor(passes: number): number {
  return Math.ceil(passes * 1.2);
}

/** Says in one sentence what the passes show, and what is missing if they are too few. */
export function describeConfirmation(confirmation: Confirmation): string {
  const { before, passes, needed = 0, chance } = confirmation;
  const missed = `the saved failure did not recur in ${plural(passes, 'run')}`;
  if (before === undefined) {
    return `${missed}, but its campaign did not record how rare it is, so this does not show a fix; run that campaign again on the code without the fix`;
  }
  if (before.source === 'race') {
    const tried = `${missed} of the saved race, with its requests held at one point after another`;
    if (isConfirmed(confirmation)) return `${tried}; a campaign tests the other pairs`;
    return `${tried}, but a fix needs ${plural(needed, 'passing run')}; ${adviseOnTooFewPasses(confirmation)}`;
  }
  const rate = `it had failed ${count(before.failures)} of ${plural(before.times, 'run')} ${sourcePhrases[before.source]}`;
  if (!isConfirmed(confirmation)) {
    const advice = adviseOnTooFewPasses(confirmation);
    return `${missed}, but that may be chance: ${rate}, so a fix needs ${plural(needed, 'passing run')}; ${advice}`;
  }
  if (chance === undefined) {
    const why = before.times === 1 ? 'no rate was recorded' : `${rate}, which gives no rate`;
    const command = isRemembered(confirmation)
      ? 'dtest remember with a larger --budget'
      : 'dtest remember';
    return `${missed}; ${why}, so a bug that ${formatUndetected(computeUndetectedShare(passes))} could still be there, and ${command} measures that before a fix`;
  }
  return `${missed}; ${rate}, so a bug that is still there passes with a probability ${formatChance(chance)}`;
}

/** Returns the budget with which a fix would be confirmed, or undefined if it is or no budget would help. */
export function findMissingBudget(confirmation: Confirmation): number | undefined {
  const { passes, needed, inconclusive = 0 } = confirmation;
  if (needed === undefined || isConfirmed(confirmation)) return undefined;
  if (inconclusive <= passes) return countBudgetFor(needed);
  // A larger budget would only add more runs that do not count.
  if (inconclusive > needed) return undefined;
  return countBudgetFor(needed * (1 + inconclusive / Math.max(1, passes)));
}

function adviseOnTooFewPasses(confirmation: Confirmation): string {
  const { passes, inconclusive = 0, whyInconclusive = '' } = confirmation;
  const budget = findMissingBudget(confirmation);
  const addBudget = `add --budget ${budget} (a limit of runs, with some to spare)`;
  if (inconclusive <= passes) {
    return isRemembered(confirmation) || confirmation.before?.source === 'race'
      ? addBudget
      : `${addBudget}, or run dtest remember before the fix, which looks for faults that show it more often`;
  }
  const uncounted = `${plural(inconclusive, 'other run')} did not count, most often because ${whyInconclusive}`;
  return budget === undefined ? uncounted : `${addBudget}; ${uncounted}`;
}

/** Whether the rate is that of a bug file, for which `dtest remember` has already compared plans. */
function isRemembered({ before }: Confirmation): boolean {
  return before?.source === 'bug-file';
}

const sourcePhrases: Readonly<Record<Exclude<RateSource, 'race'>, string>> = {
  'bug-file': 'when it was remembered',
  campaign: 'in its campaign',
  replays: 'in earlier replays',
  run: 'before',
};
