// What `replay`, `remember` and `shrink` need to run plans many times, in any world.
import type { History } from '../../../core/history/history.ts';
import type { StatusSample } from '../../../core/faults/nemesis.ts';
import type { Plan, Results } from '../../../core/run/run.ts';
import type { Workload } from '../../../core/workload/workload.ts';
import { type Attempt, summarizeAttempt } from '../../../diagnosis/bugs/attempts.ts';
import { type Symptom, findSymptom } from '../../../diagnosis/evidence/symptom.ts';
import { extractSetup } from '../../../runner/shrink/setup.ts';

/** One run of a search. It is plain data. */
export interface AttemptResult extends Attempt {
  /** Null unless the run is invalid. */
  readonly symptom: Symptom | null;
  /** Whether listed operations broke the rules of their workload, so that a failure is not the system's. */
  readonly isMisused: boolean;
  /** Whether it hung, or ended with an error of the harness. It has no verdict then, and `reason` says why. */
  readonly isAborted: boolean;
}

export interface AttemptPool extends AsyncDisposable {
  /** How many runs it executes at once, at most. */
  readonly workers: number;
  /**
   * Runs a plan. Resolves with undefined if it was interrupted. `upcoming` has the plans that the caller
   * will probably ask for next, which idle workers may begin. A search that counts only what it has asked
   * for thus has the same result with any number of workers.
   */
  attempt(plan: Plan, upcoming?: Iterable<Plan>): Promise<AttemptResult | undefined>;
}

interface FinishedRun {
  readonly results: Results;
  readonly history: History;
  readonly statusSamples: readonly StatusSample[];
}

export function createAttemptResult(
  plan: Plan,
  workload: Workload,
  { results, history, statusSamples }: FinishedRun,
): AttemptResult {
  const isMisused =
    plan.operations !== undefined &&
    (!extractSetup(plan, workload.setup ?? []).wasDone(history) ||
      workload.isMisused?.(plan, history) === true);
  return {
    ...summarizeAttempt(results),
    symptom: findSymptom(history, results, statusSamples),
    isMisused,
    isAborted: false,
  };
}

export function createAbortedResult(reason: string): AttemptResult {
  const unchecked = { valid: 'unknown', bugs: [], isComplete: false, hasGap: true } as const;
  return { ...unchecked, reason, symptom: null, isMisused: false, isAborted: true };
}

/** Yields the plans of the seeds from `firstSeed` on, as `upcoming`. */
export function* planSeeds(
  planFor: (seed: number) => Plan,
  firstSeed: number,
  count = Infinity,
): Generator<Plan> {
  for (let at = 0; at < count; at++) yield planFor(firstSeed + at);
}
