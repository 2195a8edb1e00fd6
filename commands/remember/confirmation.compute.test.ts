// Follows unfixed bugs from a campaign through `remember` and `replay`. A run is a random draw with the
// bug's true rate, which dtest does not know, and everything else is the code of those commands.
// @module-tag gate
import { expect, it } from 'vitest';
import { type Rng, rngOf } from '../../core/math/rng.ts';
import type { Plan } from '../../core/run/run.ts';
import { computeUndetectedShare, countPassesToConfirm } from '../../runner/verdict/rates.ts';
import { createBudget } from '../../plan/options/budget.ts';
import { findOwnRate } from '../shared/bugs/campaign-rates.ts';
import { type Confirmation, createConfirmation, isConfirmed } from '../shared/bugs/confirmation.ts';
import { type Candidate, chooseRate, findPlan } from './find-plan.ts';
import type { MeasuredPlan } from '../shared/bugs/measured-plan.ts';
import { runUntilPassed } from '../shared/bugs/run-until-passed.ts';

const trials = 400;
const plan = { workload: 'rw', flags: {} };
const candidate: Candidate = { ...plan, planFor: (seed) => ({ seed }) as Plan };

/** Repeats a campaign until it has met the bug, and saves one of its failures. */
function findBug(rng: Rng, rate: number, combinations: number, seeds: number): MeasuredPlan {
  for (;;) {
    const failed = Array.from({ length: combinations * seeds }, (_, at) =>
      rng.float() < rate ? at % combinations : [],
    ).flat();
    if (failed.length === 0) continue;
    const campaigns = Array.from({ length: combinations }, (_, combination) => ({
      ...plan,
      failures: failed.filter((each) => each === combination).length,
      times: seeds,
    }));
    return findOwnRate({ identity: { failure: '' }, campaigns, ownAt: rng.pick(failed) })!;
  }
}

async function remember(rng: Rng, rate: number, ofCampaign: MeasuredPlan, budget: string) {
  const measured = await findPlan([{ ...candidate }, { ...candidate }, { ...candidate }], {
    showsBug: () => Promise.resolve(rng.float() < rate),
    budget: createBudget(budget),
    enoughFailures: 10,
  });
  return chooseRate(measured, ofCampaign);
}

/** The user raises `--budget` as far as dtest advises. */
async function replay(rng: Rng, rate: number, before: MeasuredPlan): Promise<Confirmation> {
  const needed = countPassesToConfirm(before);
  const { passes } = await runUntilPassed({
    planTurn: candidate.planFor,
    attempt: () => Promise.resolve({ kind: rng.float() < rate ? 'recurred' : 'passed' }),
    workers: 1,
    needed,
    budget: createBudget(String(needed)),
  });
  return createConfirmation({ ...before, source: 'bug-file' }, { passes, needed });
}

/** A count that a true probability exceeds in fewer than one of a thousand series. */
function allow(chance: number): number {
  return trials * chance + 3.1 * Math.sqrt(trials * chance * (1 - chance)) + 1;
}

const cases = [0.0005, 0.002, 0.01, 0.05, 0.3].flatMap((rate) =>
  [1, 6, 12].flatMap((combinations) =>
    ['no', '10', '300'].map((budget) => ({ rate, combinations, budget })),
  ),
);

it.each(cases)(
  'a bug with the rate $rate in $combinations combinations passes no more often than printed, after $budget runs of remember',
  async ({ rate, combinations, budget }) => {
    const rng = rngOf(1, `${rate} ${combinations} ${budget}`);
    const passed: Confirmation[] = [];
    for (let trial = 0; trial < trials; trial++) {
      const ofCampaign = findBug(rng, rate, combinations, 20);
      const before = budget === 'no' ? ofCampaign : await remember(rng, rate, ofCampaign, budget);
      const confirmation = await replay(rng, rate, before);
      if (isConfirmed(confirmation)) passed.push(confirmation);
    }
    for (const printed of [0.001, 0.01, 0.05]) {
      const claims = passed.filter(({ chance }) => chance !== undefined && chance <= printed);
      expect(claims.length).toBeLessThanOrEqual(allow(printed));
    }
    // Without a rate, the headline claims only that no bug above some rate is left.
    const wrong = passed.filter(
      ({ chance, passes }) => chance === undefined && rate >= computeUndetectedShare(passes),
    );
    expect(wrong.length).toBeLessThanOrEqual(allow(0.05));
  },
);
