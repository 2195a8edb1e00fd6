// Divides one budget among the regression tests of a campaign. Confirming every fix again would make each
// fixed bug slow down all later pull requests. Costs are in average runs of the campaign (`plan-cost.ts`).
import { type Recurrence, computePValue } from '../../../runner/verdict/rates.ts';

export interface Claim {
  readonly rate: Recurrence;
  /** More runs than this are of no use. */
  readonly needed: number;
  /** Turns count from 1. */
  readonly getCost: (turn: number) => number;
}

/**
 * Returns the most that the first run of any test may cost, so that all of those fit into the budget. It is at
 * least one average run, because each test must run.
 */
export function findCostLimit(firstCosts: readonly number[], budget: number): number {
  let left = budget;
  for (const [at, cost] of firstCosts.toSorted((one, other) => one - other).entries()) {
    const evenShare = left / (firstCosts.length - at);
    if (cost > evenShare) return Math.max(1, evenShare);
    left -= cost;
  }
  return Infinity;
}

/** Gives each test one run, and each further run to the test in which it is likeliest, for its cost, to find a returned bug. */
export function divideBudget(claims: readonly Claim[], budget: number): number[] {
  const states = claims.map((claim) => ({ ...claim, runs: 1, nextCost: claim.getCost(2) }));
  const getValue = ({ rate, runs, nextCost }: (typeof states)[number]): number =>
    computeGain(rate, runs) / nextCost;
  let left = claims.reduce((rest, { getCost }) => rest - getCost(1), budget);
  const findBest = (): (typeof states)[number] | undefined =>
    states
      .filter(({ runs, needed, nextCost }) => runs < needed && nextCost <= left + roundingMargin)
      .toSorted((one, other) => getValue(other) - getValue(one))[0];
  for (let best = findBest(); best !== undefined; best = findBest()) {
    left -= best.nextCost;
    best.runs++;
    best.nextCost = best.getCost(best.runs + 1);
  }
  return states.map(({ runs }) => runs);
}

/** A plan that equals the average one must not lose a run to the rounding of that average. */
export const roundingMargin = 1e-6;

/** The probability that a returned bug passes this many runs, and fails the next. */
export function computeGain(rate: Recurrence, passes: number): number {
  return computePValue(rate, passes) - computePValue(rate, passes + 1);
}
