import type { OpName } from '../history/event.ts';

/**
 * A known bug that is planted into a copy of a system on purpose, to test whether dtest finds it.
 * The correct code does not contain it.
 */
export interface PlantedBugEntry {
  /** The value for `--bug`, such as `raft-stale-leader-read`. */
  readonly name: string;
  /** How it differs from the correct code, in one sentence. */
  readonly summary: string;
  /** Where it was reported: a section of a paper, or a project's issue. */
  readonly source: string;
  /** What a user would notice. */
  readonly anomaly: string;
  /** The arguments of `dtest run` that are likely to expose the bug: workload, faults, settings. */
  readonly reproArgs: readonly string[];
  /** The arguments that expose it without invariants, if clients need more to observe it. */
  readonly blackBoxReproArgs?: readonly string[];
  /** Why only an invariant can detect it, if that is the case. */
  readonly whyHidden?: string;
  /** Operations that the system offers only with this bug, which implements them incorrectly. */
  readonly operations?: readonly OpName[];
}

/** Splits a command line at its spaces. */
export function splitArguments(reproArgs: string): readonly string[] {
  return reproArgs.split(' ');
}
