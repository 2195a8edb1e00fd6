import { worldTraits } from '../../core/cluster/world-traits.ts';
import type { Plan } from '../../core/run/run.ts';
import { type Attempt, judgeAttempt, summarizeAttempt } from '../../diagnosis/bugs/attempts.ts';
import { count, plural } from '../../reports/format.ts';
import { createBudget } from '../budget.ts';
import { createAttemptPool } from '../bugs/attempt-pool.ts';
import { runUntilPassed } from '../bugs/run-until-passed.ts';
import { defaultBudgets } from '../bugs/options.ts';
import { type RateContext, chooseRecordedRate } from './recorded-rate.ts';
import { type Confirmation, createConfirmation } from '../bugs/confirmation.ts';
import { type Repeater, completePlan } from './repeater.ts';

/** What the runs after the repetitions have shown. */
export interface FixCheck {
  readonly confirmation: Confirmation;
  /** Set if no run was added, and too few passes are only worth a note. */
  readonly isAdvice?: true;
  /** The simulated runs that were not saved, because they had no new finding. */
  readonly unsavedRuns: number;
  /** How many of those were inconclusive. Default: 0. */
  readonly unsavedInconclusive?: number;
  /** The seed that had one. Its run is now the last repetition. */
  readonly suspectSeed?: number;
}

/**
 * Goes on after repetitions that did not show the bug, until a fix is confirmed. Resolves with undefined
 * on a real cluster whose failure has no measured rate, because no number of runs follows from that.
 */
export async function confirmFix(
  context: RateContext,
  repeater: Repeater,
): Promise<FixCheck | undefined> {
  const rate = await chooseRecordedRate(context);
  if (rate === undefined) return undefined;
  const { source, followed, options, progress } = context;
  const { before, needed, countsRepetitions } = rate;
  const isSimulated = worldTraits[source.plan.world].isDeterministic;
  const passed = repeater.runs.filter(
    (run) => judgeAttempt(summarizeAttempt(run), followed).kind === 'passed',
  );
  // A run on a real cluster takes about a minute, so there the user says how many to run.
  if (!isSimulated && followed.file === undefined && options.budget === undefined) {
    const confirmation = createConfirmation(before, { passes: passed.length, needed });
    return { confirmation, isAdvice: true, unsavedRuns: 0 };
  }
  const { signal, onNote } = progress;
  const passesSoFar = countsRepetitions ? passed.length : 0;
  if (passesSoFar < needed)
    onNote?.(`a fix needs ${plural(needed, 'passing run')}; trying further ones`);
  await using pool = createAttemptPool(signal);
  const run = async (plan: Plan): Promise<Attempt | undefined> =>
    isSimulated
      ? pool.simulate(completePlan(plan, source))
      : summarizeAttempt(await repeater.repeat(plan));
  const { passes, runs, inconclusive, suspect } = await runUntilPassed({
    planTurn: await rate.preparePlans(),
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
  await repeater.repeat(suspect, repeater.runs.length + runs - 1);
  return { confirmation, unsavedRuns: runs - 1, unsavedInconclusive, suspectSeed: suspect.seed };
}
