import { worldTraits } from '../../core/cluster/world-traits.ts';
import type { Plan } from '../../core/run/run.ts';
import { type Attempt, judgeAttempt, summarizeAttempt } from '../../diagnosis/bugs/attempts.ts';
import { count, plural } from '../../reports/format.ts';
import { createBudget } from '../../plan/options/budget.ts';
import { createSimulatingPool } from '../shared/attempts/simulating-pool.ts';
import { runUntilPassed } from '../shared/bugs/run-until-passed.ts';
import { defaultBudgets } from '../shared/bugs/options.ts';
import { type RateContext, chooseRecordedRate } from './recorded-rate.ts';
import { type Confirmation, createConfirmation } from '../shared/bugs/confirmation.ts';
import { planSearch } from '../shared/bugs/project-bugs.ts';
import { reportChecking } from '../shared/runs/saved-run.ts';
import { type Repeater, completePlan } from './repeater.ts';

/** What the runs after the repetitions have shown. */
export interface FixCheck {
  readonly confirmation: Confirmation;
  /** The simulated runs that were not saved, because they had no new finding. */
  readonly unsavedRuns: number;
  /** How many of those were inconclusive. Default: 0. */
  readonly unsavedInconclusive?: number;
  /** The seed that had one. Its run is now the last repetition. */
  readonly suspectSeed?: number;
  /** Present if the search ended at a seed that hung, or at an error of the harness. */
  readonly whyAborted?: string;
}

/** Goes on after repetitions that did not show the bug, until a fix is confirmed or the budget is spent. */
export async function confirmFix(context: RateContext, repeater: Repeater): Promise<FixCheck> {
  const rate = await chooseRecordedRate(context);
  const { source, followed, options, progress } = context;
  const { before, needed, countsRepetitions } = rate;
  const isSimulated = worldTraits[source.plan.world].isDeterministic;
  const passed = repeater.runs.filter(
    (run) =>
      run.plan.cut === undefined && judgeAttempt(summarizeAttempt(run), followed).kind === 'passed',
  );
  // Without a rate, a fix needs more runs than the default budget has, each of about a minute.
  if (!isSimulated && before?.source === 'run' && options.budget === undefined) {
    const confirmation = createConfirmation(before, { passes: passed.length, needed });
    return { confirmation, unsavedRuns: 0 };
  }
  const { signal, onNote } = progress;
  const passesSoFar = countsRepetitions ? passed.length : 0;
  if (passesSoFar < needed)
    onNote?.(`a fix needs ${plural(needed, 'passing run')}; trying further ones`);
  await using pool = createSimulatingPool({ signal, expectedRuns: needed - passesSoFar });
  const aborted = new Map<Plan, string>();
  const run = async (plan: Plan): Promise<Attempt | undefined> => {
    if (!isSimulated) return summarizeAttempt(await repeater.repeat(plan));
    const result = await pool.attempt(completePlan(plan, source));
    if (result?.isAborted === true) aborted.set(plan, result.reason);
    return result;
  };
  if (isSimulated) reportChecking(progress, source.plan, 'trying further seeds');
  const planTurn = await rate.preparePlans();
  const { passes, runs, inconclusive, suspect } = await runUntilPassed({
    planTurn: (turn) => planSearch(planTurn(turn), followed),
    async attempt(plan) {
      const attempt = await run(plan);
      const outcome = attempt && judgeAttempt(attempt, followed);
      // An interrupted run may have ended before the bug could show.
      const hasNoFinding = outcome?.kind === 'passed' || outcome?.kind === 'inconclusive';
      return hasNoFinding && signal?.aborted === true ? undefined : outcome;
    },
    workers: isSimulated ? pool.workers : 1,
    passesSoFar,
    needed,
    budget: createBudget(
      options.budget ?? defaultBudgets.replay[isSimulated ? 'simulated' : 'real'],
      signal,
    ),
    onProgress: (done) => onNote?.(`${count(done)} of ${plural(needed, 'run')} have passed`),
  });
  const confirmation = createConfirmation(before, { passes, inconclusive, needed });
  if (!isSimulated) return { confirmation, unsavedRuns: 0 };
  const unsavedInconclusive = inconclusive.length;
  if (suspect === undefined) return { confirmation, unsavedRuns: runs, unsavedInconclusive };
  // To save such a run, dtest would have to repeat it without a limit.
  const whyAborted = aborted.get(suspect);
  if (whyAborted !== undefined) {
    const unsaved = { unsavedRuns: runs, unsavedInconclusive: unsavedInconclusive + 1 };
    return { confirmation, ...unsaved, whyAborted };
  }
  await repeater.repeat(suspect, repeater.runs.length + runs - 1);
  return { confirmation, unsavedRuns: runs - 1, unsavedInconclusive, suspectSeed: suspect.seed };
}
