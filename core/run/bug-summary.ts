import type { FaultClass } from '../faults/fault-class.ts';
import type { Settings } from '../options/settings.ts';
import type { CauseCall, FaultExperiment } from '../verdict/cause.ts';
import type { Reproduction } from '../verdict/evidence.ts';
import type { Bug } from '../verdict/bug.ts';

/**
 * What a campaign says about a bug. The first three fail it.
 * - `new`: the project has no file for it.
 * - `returned`: its file says that it is fixed.
 * - `more-frequent`: it is known, but clearly more frequent than its file says, so a new bug may hide in it.
 * - `known`: its file says that it is known.
 * - `gone`: it is known, and its absence from this campaign is unlikely to be chance.
 * - `open`: its file excuses nothing, so its failures are listed as new.
 * - `fixed`: it is fixed, and no run showed it.
 */
export const bugStatuses = [
  'new',
  'returned',
  'more-frequent',
  'known',
  'gone',
  'open',
  'fixed',
] as const;

export type BugStatus = (typeof bugStatuses)[number];

/** A bug that a campaign has seen, or that its project remembers. */
export interface BugSummary extends Bug {
  readonly status: BugStatus;
  readonly system: string;
  /** The settings that differ from the system's defaults. */
  readonly settings: Settings;
  /** The number of the campaign's runs that showed it, without those of regression tests. */
  readonly count: number;
  /** The number of its runs with this system and these settings. */
  readonly of: number;
  /** The faults that its mildest run had before the violation. Absent if no run recorded them. */
  readonly needs?: readonly string[];
  /** The seed of the run that `needs` describes, if that run is not the example. */
  readonly mildestSeed?: number;
  /** For an approximate bug, the classes of faults that its file needs or, if it is new, that all of its failures had. */
  readonly faultClasses?: readonly FaultClass[];
  /** For a new bug, what repetitions of its example with fewer faults have shown. Absent if none were made. */
  readonly experiment?: FaultExperiment;
  /** For a new bug, the system calls that led to its example. Absent if there are none. */
  readonly calls?: readonly CauseCall[];
  /** For a new bug of the workload `api`, the requests that show it. */
  readonly reproduction?: Reproduction;
  /** The runs among `of` that left out a class of faults that it needs. Absent if there were none. */
  readonly avoidingRuns?: number;
  /** The text that its file demands in the log of a run. */
  readonly logLine?: string;
  /** Further runs of an approximate bug, each with another symptom, another cause or other faults. */
  readonly otherExamples?: readonly BugExample[];
  /** Its mildest saved run or, if none was saved, its mildest run. Absent if no run showed it. */
  readonly example?: BugExample;
  /** The file that remembers it, and the note in that file. */
  readonly file?: string;
  readonly note?: string;
  /** The command that confirms its fix. Absent without a file. */
  readonly confirmCommand?: string;
  /** Its counts in the combinations that its file has too. Absent if there are none. */
  readonly frequency?: Readonly<Record<'before' | 'now', Counts>> & {
    /** The fewest failures among the runs of `now` that count as a rise. Absent if no number does. */
    readonly failuresForRise?: number;
  };
  /** Present for a fixed bug whose plan this campaign must try. */
  readonly regression?: RegressionSummary;
  /** Present for any other fixed bug: why this campaign did not run its plan. */
  readonly notTested?: string;
}

interface Counts {
  readonly failures: number;
  readonly times: number;
}

export interface BugExample {
  readonly seed: number;
  /** The violation, with nodes, values and times. */
  readonly reason: string;
  /** The `dtest run` command of this seed. */
  readonly command: string;
  /** Directory of the saved run, or `null` if it was not saved. */
  readonly path: string | null;
  /** Its place among the bugs of that run, from 1. */
  readonly bugNumber: number;
}

/** The runs of a fixed bug's own plan. */
export interface RegressionSummary {
  readonly passes: number;
  /** The passes that would confirm its fix. A campaign runs only as many as its share of the budget allows. */
  readonly needed: number;
  /** The probability that the bug is back and missed that many runs. It is 1 if dtest cannot bound that. */
  readonly chance: number;
  /** The runs that failed in a way that fits both this bug and a known one. Absent if there were none. */
  readonly ambiguousRuns?: number;
  /** Set if its run had less time or a lower rate than its plan, whose single run would have exceeded the budget. */
  readonly isReduced?: true;
  /** Why it ended early, unless that was for a bug or for lack of time. */
  readonly problem?: string;
}

/** A file below `dtest-bugs/` that a campaign has not applied. */
export interface UnappliedFile {
  readonly path: string;
  /** Why not, as a clause. */
  readonly reason: string;
  /** Set if its system no longer exists, so that no campaign will ever apply it. */
  readonly isOrphan?: true;
}

/** Whether a bug makes its campaign invalid. */
export function isFailing({ status }: Pick<BugSummary, 'status'>): boolean {
  return status === 'new' || status === 'returned' || status === 'more-frequent';
}

/** Whether a regression test has finished without a sign of its bug. */
export function isPassed({ passes, problem }: RegressionSummary): boolean {
  return passes > 0 && problem === undefined;
}
