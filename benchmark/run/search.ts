import type { ObjectiveFound } from '../../core/bench.ts';
import { formatConditionsId } from '../../reports/benchmark/cell-labels.ts';
import {
  type CellConditions,
  type Subject,
  createCell,
  listConditions,
} from '../analysis/cells.ts';
import { type RateSearch, createRateSearch } from '../analysis/slo-search.ts';
import { attemptRound, isSkipped } from './attempt.ts';
import { evaluateObjective } from './objective.ts';
import type { Objective } from './loads.ts';
import type { BenchContext, BenchState } from './bench-state.ts';

/** Maximum number of rates to try per objective. Doubling and bisection usually need about 12. */
export const maxTries = 16;
const precision = 0.05;

/**
 * Searches for the highest request rate at which each compared system meets the objective, and
 * appends the results to `state.objectives`. The systems take turns, one rate at a time.
 */
export async function searchAll(
  objective: Objective,
  context: BenchContext,
  state: BenchState,
): Promise<void> {
  const { firstRate } = objective;
  for (const condition of listConditions(context.request)) {
    const searches = context.request.subjects.map((subject): Search => {
      const search = createRateSearch({ firstRate, precision, maxTries });
      return { subject, condition, search, tried: [], isBroken: false };
    });
    const isOpen = ({ search, isBroken }: Search): boolean => search.next !== null && !isBroken;
    while (searches.some(isOpen)) {
      for (const each of searches.filter(isOpen)) {
        const met = await tryNextRate(each, objective, context, state);
        if (met === null) each.isBroken = true;
        else each.search.report(met);
      }
    }
    const ended = searches.filter(({ isBroken }) => !isBroken);
    state.objectives.push(...ended.map((each) => toSearchResult(each, objective)));
  }
}

interface Search {
  readonly subject: Subject;
  readonly condition: CellConditions;
  readonly search: RateSearch;
  readonly tried: ObjectiveFound['tried'][number][];
  /** Whether measurement failed. This differs from finding that no rate meets the objective. */
  isBroken: boolean;
}

function toSearchResult(
  { subject, condition, search, tried }: Search,
  { threshold }: Objective,
): ObjectiveFound {
  return {
    subject: subject.name,
    conditions: formatConditionsId(condition),
    objective: threshold.text,
    rate: search.best,
    tried,
  };
}

/** A rate fails only after two misses, so that one hiccup of the machine does not decide. */
const maxMissesPerRate = 2;

/**
 * Measures the next rate and returns whether it meets the objective, or `null` if it could not be
 * measured.
 */
async function tryNextRate(
  { subject, condition, search, tried }: Search,
  { firstRate, clients, arrivals, threshold }: Objective,
  context: BenchContext,
  state: BenchState,
): Promise<boolean | null> {
  const { world, keys } = context.request;
  const rate = search.next ?? firstRate;
  const load = { kind: 'open', clients, rate, arrivals } as const;
  const cell = createCell(subject, { ...condition, world, keys, load, fault: null });
  if (state.cells.every(({ id }) => id !== cell.id)) state.cells.push(cell);
  const attempts = (): number =>
    [...state.rounds, ...state.failures].filter((each) => each.cell === cell.id).length;
  for (let missed = 0; missed < maxMissesPerRate;) {
    if (isSkipped(cell, state)) return null;
    const measured = await attemptRound({ cell, round: attempts() + 1 }, context, state);
    if (measured === null) continue;
    const result = evaluateObjective(threshold, cell, measured);
    tried.push({ rate, ...result });
    if (result.met) return true;
    missed++;
  }
  return false;
}
