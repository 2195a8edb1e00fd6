// Decides how much it shows that a bug did not recur. After almost any change a seed gives another
// run, so one pass proves nothing. Runs must pass until a bug with the recorded rate would have shown.
import { isDeepStrictEqual } from 'node:util';
import { findCommonestReason } from '../../diagnosis/failure-kind.ts';
import { count, formatChance, plural } from '../../reports/format.ts';
import { type Recurrence, computePValue } from '../../runner/verdict/rates.ts';
import type { Plan, Results } from '../../core/run/run.ts';
import type { Budget } from '../budget.ts';
import { type Target, explainInconclusive, judgeAttempt } from '../bugs/attempts.ts';
import type { ProgressOptions } from '../progress-options.ts';

/** Where the rate of a bug was measured. `run` means that only the saved run is known to have failed. */
export type RateSource = 'bug-file' | 'campaign' | 'replays' | 'run';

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
  /** The probability that the bug is still there and missed that many runs. Absent without `before`. */
  readonly chance?: number;
}

export interface Search {
  readonly target: Target;
  readonly planTurn: (turn: number) => Plan;
  readonly attempt: (plan: Plan) => Promise<Results>;
  readonly passesSoFar: number;
  readonly needed: number;
  readonly budget: Budget;
}

export interface SearchResult {
  readonly passes: number;
  /** The runs of the search, including the inconclusive ones, which count neither way. */
  readonly runs: number;
  /** The reason for each inconclusive run. */
  readonly inconclusive: readonly string[];
  /** The first plan with a violation or a doubt. */
  readonly suspect?: Plan;
}

const progressIntervalMs = 5000;

/** Tries further runs until one has a finding, enough have passed, or the budget is spent. */
export async function searchForBug(
  { target, planTurn, attempt, passesSoFar, needed, budget }: Search,
  { signal, onNote }: ProgressOptions,
): Promise<SearchResult> {
  let passes = passesSoFar;
  let runs = 0;
  const inconclusive: string[] = [];
  let notedMs = performance.now();
  if (passes < needed)
    onNote?.(`a fix needs ${plural(needed, 'passing run')}; trying further ones`);
  while (passes < needed && !budget.isSpent()) {
    budget.spend();
    const plan = planTurn(runs + 1);
    const results = await attempt(plan);
    const outcome = judgeAttempt(results, target);
    if (signal?.aborted === true && (outcome === 'passed' || outcome === 'inconclusive')) break;
    runs++;
    if (outcome === 'passed') passes++;
    else if (outcome === 'inconclusive') inconclusive.push(describeInconclusive(results, target));
    else return { passes, runs, inconclusive, suspect: plan };
    if (performance.now() - notedMs < progressIntervalMs) continue;
    notedMs = performance.now();
    onNote?.(`${count(passes)} of ${plural(needed, 'run')} have passed`);
  }
  return { passes, runs, inconclusive };
}

/** A fix can remove the very event that the faults of a plan wait for. */
function describeInconclusive(results: Results, target: Target): string {
  const reason = explainInconclusive(results, target) ?? results.reason;
  const unmet = results.verdict.parts?.find(({ checker }) => checker === 'vacuity')?.details?.unmet;
  return results.valid === 'unknown' && isDeepStrictEqual(unmet, ['faults-had-effect'])
    ? 'no fault had an effect; use dtest remember before the fix to find a plan whose faults still act after it'
    : reason;
}

export function createConfirmation(
  before: Confirmation['before'],
  {
    passes,
    needed,
    inconclusive = [],
  }: Pick<Search, 'needed'> &
    Pick<SearchResult, 'passes'> &
    Partial<Pick<SearchResult, 'inconclusive'>>,
): Confirmation {
  const whyInconclusive = findCommonestReason(inconclusive);
  const counts = {
    passes,
    ...(whyInconclusive !== undefined && { inconclusive: inconclusive.length, whyInconclusive }),
  };
  if (before === undefined) return counts;
  return { before, ...counts, needed, chance: computePValue(before, passes) };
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
  const { before, passes, needed = 0, chance = 1 } = confirmation;
  const missed = `the saved failure did not recur in ${plural(passes, 'run')}`;
  if (before === undefined) {
    return `${missed}, but its campaign did not record how rare it is, so this does not show a fix; run that campaign again on the code without the fix`;
  }
  const rate = `it had failed ${count(before.failures)} of ${plural(before.times, 'run')} ${sourcePhrases[before.source]}`;
  if (!isConfirmed(confirmation)) {
    const advice = adviseOnTooFewPasses(confirmation);
    return `${missed}, but that may be chance: ${rate}, so a fix needs ${plural(needed, 'passing run')}; ${advice}`;
  }
  if (before.source === 'run' && before.times === 1) {
    return `${missed}; no rate was recorded, so a bug that fewer than 10 % of runs show could still be there, and dtest remember measures that before a fix`;
  }
  return `${missed}; ${rate}, so a bug that is still there passes with a probability ${formatChance(chance)}`;
}

function adviseOnTooFewPasses(confirmation: Confirmation): string {
  const { passes, needed = 0, inconclusive = 0, whyInconclusive = '' } = confirmation;
  const remember = 'or use dtest remember before the fix to find a plan that fails more often';
  if (inconclusive <= passes) return `add --budget ${countBudgetFor(needed)}, ${remember}`;
  const uncounted = `${plural(inconclusive, 'other run')} did not count, most often because ${whyInconclusive}`;
  // A larger budget would only add more runs that do not count.
  if (inconclusive > needed) return uncounted;
  const runsPerPass = 1 + inconclusive / Math.max(1, passes);
  return `add --budget ${countBudgetFor(needed * runsPerPass)}; ${uncounted}`;
}

const sourcePhrases: Readonly<Record<RateSource, string>> = {
  'bug-file': 'when it was remembered',
  campaign: 'in its campaign',
  replays: 'in earlier replays',
  run: 'before',
};
