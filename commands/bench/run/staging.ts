import type { Bench } from '../../../core/run/bench.ts';
import type { Comparison } from '../../../core/run/comparison.ts';
import { stages } from '../compare/stages.ts';

/** The state of a benchmark that has completed a stage. */
export interface CompletedStage {
  readonly rounds: number;
  readonly elapsedMs: number;
  readonly budgetMs: number;
  /** Null if there is nothing to compare. */
  readonly comparison: Comparison | null;
}

/**
 * Returns the number of rounds of the next stage, or null if the benchmark should stop: because it
 * has an answer, because the stage would exceed the budget, or because more rounds cannot help.
 */
export function chooseNextStage({
  rounds,
  elapsedMs,
  budgetMs,
  comparison,
}: CompletedStage): number | null {
  const next = stages.find((stage) => stage.rounds > rounds)?.rounds;
  if (next === undefined || comparison === null || (elapsedMs * next) / rounds > budgetMs)
    return null;
  return canMoreRoundsHelp(comparison) ? next : null;
}

function canMoreRoundsHelp({ gates, rows }: Comparison): boolean {
  // A regression just within the limit is significant too, and its estimate often exceeds the limit.
  if (gates.some(({ outcome, isNearLimit }) => outcome === 'missed' && !isNearLimit)) return false;
  if (gates.some(({ isNearLimit }) => isNearLimit)) return true;
  const questions =
    gates.length > 0
      ? gates
      : rows.filter(
          ({ isPrimary, isGeneratorLimited }) => isPrimary && isGeneratorLimited !== true,
        );
  return questions.some(({ roundsNeeded }) => typeof roundsNeeded === 'number');
}

/** Returns whether a round could not be measured or had an invalid history. */
export function hasBadRounds({
  rounds,
  failures = [],
}: Pick<Bench, 'rounds' | 'failures'>): boolean {
  return failures.length > 0 || rounds.some(({ verdict }) => verdict.valid === 'invalid');
}
