import type { ObjectiveFound, BenchCell } from '../../../core/run/bench.ts';
import { formatParametersId } from '../../../reports/benchmark/cell-labels.ts';
import { type Subject, createCell, listCellParameters } from '../analysis/cells.ts';
import { chooseNextRate, findBestRate } from '../analysis/slo-search.ts';
import { attemptRound, isSkipped } from './attempt.ts';
import { evaluateObjective } from './objective.ts';
import type { Objective } from './loads.ts';
import type { BenchContext, BenchState } from './bench-state.ts';

/** Maximum number of rates to try per objective. Doubling and bisection usually need about 12. */
export const maxTries = 16;
const precision = 0.05;
/** Random arrivals and a long warm-up can leave a round with fewer operations than its rate and time promise. */
const spareOperationsFactor = 2;

/**
 * Searches for the highest request rate at which each compared system meets the objective, and
 * appends the results to `state.objectives`. The systems take turns, one rate at a time.
 */
export async function searchAll(
  objective: Objective,
  context: BenchContext,
  state: BenchState,
): Promise<void> {
  const { firstRate, clients, arrivals, threshold } = objective;
  const { world, keys, timeMs } = context.request;
  const minRate = Math.ceil((spareOperationsFactor * threshold.minOperations) / (timeMs / 1000));
  for (const parameters of listCellParameters(context.request)) {
    // A search that cannot be measured is dropped. That differs from finding no rate.
    const searches = new Set(
      context.request.subjects.map((subject): Search => ({
        subject,
        outcomes: new Map(),
        tried: [],
      })),
    );
    for (let turn = 0; turn < maxTries; turn++) {
      for (const search of searches) {
        const rate = chooseNextRate(search.outcomes, { firstRate, minRate, precision, maxTries });
        if (rate === null) continue;
        const load = { kind: 'open', clients, rate, arrivals } as const;
        const cell = createCell(search.subject, { ...parameters, world, keys, load, fault: null });
        const met = await tryRate({ ...search, rate, cell }, objective, context, state);
        if (met === null) searches.delete(search);
        else search.outcomes.set(rate, met);
      }
    }
    const about = { conditions: formatParametersId(parameters), objective: threshold.text };
    for (const { subject, outcomes, tried } of searches) {
      state.objectives.push({
        subject: subject.name,
        ...about,
        rate: findBestRate(outcomes),
        tried,
      });
    }
  }
}

interface Search {
  readonly subject: Subject;
  readonly outcomes: Map<number, boolean>;
  readonly tried: ObjectiveFound['tried'][number][];
}

/** A rate fails only after two misses, so that one hiccup of the machine does not decide. */
const maxMissesPerRate = 2;

/**
 * Measures a rate and returns whether it meets the objective, or `null` if it could not be
 * measured.
 */
async function tryRate(
  { cell, rate, tried }: Search & { readonly cell: BenchCell; readonly rate: number },
  { threshold }: Objective,
  context: BenchContext,
  state: BenchState,
): Promise<boolean | null> {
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
