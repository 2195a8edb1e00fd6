import type { Bench, BenchCell } from '../../../core/run/bench.ts';
import { type PlannedRound, buildCells, scheduleRounds } from '../analysis/cells.ts';
import { attemptRound } from './attempt.ts';
import { BenchInterruptedError } from './measure.ts';
import type { BenchRequest } from './request.ts';
import { searchAll } from './search.ts';
import { chooseNextStage, hasBadRounds } from './staging.ts';
import {
  type BenchContext,
  type BenchState,
  buildBench,
  emptyState,
  saveBenchState,
} from './bench-state.ts';

/**
 * Runs all rounds and rate searches, and rewrites `bench.json` after every round. On Ctrl-C it
 * resolves with the partial results. A failed round is recorded and does not stop the others.
 */
export async function executeBench(context: BenchContext): Promise<Bench> {
  const state = emptyState();
  const { request } = context;
  state.cells.push(...listPlannedCells(request));
  await saveBenchState(context, state);
  try {
    await measureStages(context, state);
    for (const objective of request.objectives) {
      await searchAll(objective, context, state);
      await saveBenchState(context, state);
    }
    state.isFinished = true;
    await saveBenchState(context, state);
  } catch (error) {
    if (!(error instanceof BenchInterruptedError)) throw error;
  }
  return buildBench(context, state);
}

/** Measures the planned rounds, and adds more while the comparison is inconclusive. */
async function measureStages(context: BenchContext, state: BenchState): Promise<void> {
  const { request, progress } = context;
  const { budgetMs } = request;
  const startMs = performance.now();
  let done = 0;
  let rounds: number | null = request.rounds;
  while (rounds !== null) {
    const planned = planRounds({ ...request, rounds }).filter(({ round }) => round > done);
    if (done > 0)
      progress.extend(planned.length, `inconclusive after ${done} rounds; continuing to ${rounds}`);
    for (const each of planned) await attemptRound(each, context, state);
    if (budgetMs === null || hasBadRounds(state)) return;
    done = rounds;
    const comparison = context.compare(buildBench(context, state));
    rounds = chooseNextStage({
      rounds,
      elapsedMs: performance.now() - startMs,
      budgetMs,
      comparison,
    });
  }
}

/** Lists the cells of a benchmark, except those that a rate search adds. */
export function listPlannedCells(request: BenchRequest): readonly BenchCell[] {
  return buildCells({ ...request, faults: request.faults.map((fault) => fault?.name ?? null) });
}

/** Lists the rounds of all cells of a benchmark, in execution order. */
export function planRounds(request: BenchRequest): readonly PlannedRound[] {
  const { subjects, rounds } = request;
  return scheduleRounds(listPlannedCells(request), { subjects: subjects.length, rounds });
}
