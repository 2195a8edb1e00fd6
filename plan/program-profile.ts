import type { MeasuredFailover } from '../core/run/run.ts';
import type { CodeCoverage } from '../core/simulation/code-coverage.ts';

/** What the plans of a simulated program depend on. */
export interface ProgramProfile {
  /** The median time from the isolation of a leader to its successor. Absent if none was seen. */
  readonly electionMs?: number | undefined;
  /** See `Plan.measuredFailover`. */
  readonly measuredFailover?: MeasuredFailover | undefined;
  /** See `Plan.hasUnusedKeys`. */
  readonly hasUnusedKeys?: true | undefined;
  /** Whether a restart costs far more than what a run does otherwise. Absent if that was not measured. */
  readonly hasCostlyStarts?: boolean | undefined;
  /** Set if no node had written a data file after the baseline, in which it acknowledged updates. */
  readonly hasNoDataFiles?: true | undefined;
  /** The sizes of the texts that it has not refused as values. Absent if none were tried. */
  readonly acceptedSizes?: readonly number[] | undefined;
  /** The last of those sizes, if the program then returned something else, or ended. */
  readonly damagedSize?: number | undefined;
  /** The smallest size that it refused, if any. */
  readonly refusedSize?: number | undefined;
}

/** The result of starting a program once. */
export interface Measurement extends ProgramProfile {
  /** The functions of a Go program. */
  readonly code?: Omit<CodeCoverage, 'blocks'> | undefined;
}
