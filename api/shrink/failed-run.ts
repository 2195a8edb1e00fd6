import type { Results } from '../../core/run.ts';
import type { Progress } from '../../runner/test.ts';
import type { Completed } from '../../core/option.ts';
import type { SavedRun } from '../run/open-run.ts';
import type { ProgressOptions } from '../progress-options.ts';
import type { shrinkOptions } from './options.ts';

/** A saved run that can be shrunk. */
export interface FailedRun extends SavedRun {
  readonly results: Results;
  /** The failure that a smaller run must reproduce. */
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
