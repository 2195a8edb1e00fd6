import type { Plan, Results, Run } from '../../core/run/run.ts';
import type { FaultExperiment } from '../../core/verdict/cause.ts';
import type { RunBug } from '../../diagnosis/bugs/run-bugs.ts';
import type { Necessity } from '../../runner/shrink/necessity.ts';
import type { Progress } from '../../runner/test.ts';
import type { Completed } from '../../core/options/option.ts';
import type { SavedRun } from '../shared/runs/open-run.ts';
import type { ProgressOptions } from '../../plan/options/progress-options.ts';
import type { RunRequest } from '../shared/runs/saved-run.ts';
import type { Budget } from '../../plan/options/budget.ts';
import type { shrinkOptions } from './options.ts';

/** A saved run that can be shrunk. */
export interface FailedRun extends SavedRun {
  readonly results: Results;
  /** The bug that a smaller run must show, its place among those of this run, and its signature. */
  readonly bug: RunBug;
  readonly bugNumber: number;
  readonly signature: string;
}

/** The progress of shrinking: the next candidate, or the final run of the smallest one. */
export type ShrinkStep =
  | {
      readonly phase: 'shrinking';
      /** The number of candidates tried so far. */
      readonly tried: number;
      /** A description of the smallest failing candidate so far. */
      readonly smallest: string;
      /** The name of the current pass. */
      readonly pass?: string;
    }
  | Progress;

/** The validated options of shrinking, with its progress callbacks. */
export type ShrinkWork = Completed<typeof shrinkOptions> & ProgressOptions<ShrinkStep>;

/** What a search for a smaller run needs, in any world. */
export interface RunSearch {
  readonly saved: FailedRun;
  readonly request: Omit<RunRequest, 'plan'>;
  readonly budget: Budget;
  readonly work: ShrinkWork;
  readonly onAttempt: (pass: string, best: Plan) => void;
  /** The search adds the directories for `ShrunkRun.otherFailures`. */
  readonly otherFailures: Record<string, string>;
}

/** The smallest failing run that a search found. It is saved, but has no reports yet. */
export interface Reduction extends Necessity {
  readonly run: Run;
  /** Whether nothing more can be removed. False if the budget ran out first. */
  readonly isMinimal: boolean;
  /** What repetitions of the original seed with fewer faults have shown. Absent on a real cluster. */
  readonly experiment?: FaultExperiment;
}
