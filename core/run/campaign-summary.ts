import type { Validity } from '../verdict/verdict.ts';
import type { BugSummary, UnappliedFile } from './bug-summary.ts';
import type { RecordEntry } from '../verdict/obligations.ts';
import type { LongestRecovery, Waiver } from '../verdict/waiver.ts';

/** The outcome of a campaign run: its verdict, or `crashed` if a node threw an exception. */
export type Outcome = Validity | 'crashed';

export const outcomes: readonly Outcome[] = ['valid', 'invalid', 'crashed', 'unknown'];

export type OutcomeCounts = Readonly<Record<Outcome, number>>;

/** The contents of a campaign's `summary.json`. Its size does not grow with the number of seeds. */
export interface CampaignSummary {
  readonly schema: 2;
  /** The campaign's directory, for display. */
  readonly path: string;
  readonly command: string;
  readonly startedAt: string;
  /** The version of dtest. */
  readonly dtest: string;
  /** The version of Node.js. */
  readonly node: string;
  readonly seeds: string;
  /** The shard, such as `3/16`, if the campaign is sharded. */
  readonly shard?: string;
  readonly workers: number;
  readonly valid: Validity;
  /** One sentence: the reason for the verdict. */
  readonly reason: string;
  /** The reason why the campaign stopped before running all seeds, or `null`. */
  readonly endedEarly: string | null;
  /** Whether only `--time-limit` kept seeds from running. */
  readonly reachedTimeLimit?: boolean;
  readonly exitCode: number;
  readonly done: number;
  readonly total: number;
  readonly outcomes: OutcomeCounts;
  /** The wall-clock time of the whole command, including builds and experiments, and of the runs before a resume. */
  readonly elapsedMs: number;
  /** Measured while the seeds ran. */
  readonly seedsPerSecond: number;
  /** The simulated time, summed over all runs. */
  readonly virtualMs: number;
  readonly events: number;
  readonly combinations: readonly CombinationSummary[];
  /** The bugs that the campaign saw or its project remembers, those that fail it first. */
  readonly bugs: readonly BugSummary[];
  /** The doubts that the project could remember, but does not. Absent if there are none. */
  readonly doubts?: readonly BugSummary[];
  /** The files below `dtest-bugs/` that `bugs` does not list. Absent if there are none. */
  readonly unappliedFiles?: readonly UnappliedFile[];
  /**
   * Failed runs grouped by kind of failure, starting with the kind that needs the fewest
   * operations.
   */
  readonly failures: readonly Group[];
  /** Inconclusive runs grouped by reason. */
  readonly unknowns: readonly Group[];
  /**
   * The runs that failed, or were suspected to, when the campaign ended before it had repeated them. They do
   * not count in `done`, and a resumed campaign runs them again. Absent if there are none.
   */
  readonly unconfirmed?: readonly Group[];
  /** By cause, the findings that decided no run, and the warnings. Absent if there are none. */
  readonly otherFindings?: readonly FindingGroup[];
  readonly faults: readonly FaultSummary[];
  /** The coverage points of each system, rarest first. Absent if coverage was not recorded. */
  readonly landmarks?: readonly CoverageSummary[];
  /** The code that each simulated Go program ran. Absent for other systems. */
  readonly codeCoverage?: readonly CodeCoverageSummary[];
  /** The kinds of storage calls of each simulated program, rarest first. Absent for other systems. */
  readonly storageCalls?: readonly CallKindSummary[];
  /** The longest recovery of all runs. Absent if no run recovered from faults. */
  readonly longestRecovery?: RecoverySummary;
  /** The demands that some runs did not make, the most frequent first. Absent if there are none. */
  readonly waived?: readonly WaiverSummary[];
  /** What the campaign was asked to do, and how many conclusive runs did each. Absent if it was not recorded. */
  readonly obligations?: readonly CampaignEntry[];
  /** The messages of the `Sometimes` and `Reachable` assertions that no run satisfied. */
  readonly assertionsNeverHeld?: readonly string[];
  /** The pairs of places that took the same two locks in opposite orders. They are no failure. */
  readonly oppositeLockOrders?: readonly string[];
  readonly operations: {
    readonly ok: number;
    readonly fail: number;
    readonly info: number;
    /**
     * The part of `fail` that was a definite negative response, such as a CAS mismatch. May be
     * absent.
     */
    readonly mismatch?: number;
  };
  /** Histograms of the operations per run, and of the effective faults per run. */
  readonly operationsPerRun: readonly Bucket[];
  readonly effectiveFaultsPerRun: readonly Bucket[];
  /** Other problems, such as runs that could not be saved or reproduced. */
  readonly problems: readonly string[];
}

export interface CampaignEntry extends RecordEntry {
  readonly system: string;
  /** See `CombinationSummary`. */
  readonly settings: string;
}

export interface RecoverySummary extends LongestRecovery {
  /** The index of its run's combination. */
  readonly combination: number;
  readonly seed: number;
}

export interface WaiverSummary extends Waiver {
  readonly system: string;
  /** The number of runs that did not make this demand for this reason. */
  readonly runs: number;
}

/** The faults that met one kind of storage call in all runs of a system. */
export interface CallKindSummary {
  readonly system: string;
  /** Such as `sync of /data/snapshot-*.tmp`. */
  readonly kind: string;
  /** The number of runs that made such a call. */
  readonly runs: number;
  readonly powerLosses: number;
  /** Absent if no such call could fail. */
  readonly errors?: number;
}

export interface CodeCoverageSummary {
  readonly system: string;
  readonly statements: number;
  readonly coveredStatements: number;
  /** The largest first. */
  readonly functionsNotRun: readonly {
    readonly name: string;
    readonly file: string;
    readonly line: number;
    readonly statements: number;
  }[];
}

export interface CombinationSummary {
  readonly workload: string;
  readonly system: string;
  readonly nemesis: string;
  /** The settings that distinguish this combination: `rate 50, reads local`. */
  readonly settings: string;
  readonly done: number;
  readonly total: number;
  readonly outcomes: OutcomeCounts;
  /** The failed runs that show only known bugs. They also count in `outcomes`. Absent if there are none. */
  readonly knownRuns?: number;
  /** The same for the unknown runs that have only known doubts. */
  readonly knownDoubtRuns?: number;
  /** Those of both kinds that could not have shown another bug, and so are inconclusive. */
  readonly spoiledRuns?: number;
  /** Per thread. */
  readonly seedsPerSecond: number;
}

/** Counts the runs of a combination that have passed, or that show only what its project knows and could have shown more. */
export function countConclusiveRuns(combination: CombinationSummary): number {
  const { outcomes: counts, knownRuns = 0, knownDoubtRuns = 0, spoiledRuns = 0 } = combination;
  return counts.valid + knownRuns + knownDoubtRuns - spoiledRuns;
}

export function countSpoiledRuns(combinations: readonly CombinationSummary[]): number {
  return combinations.reduce((sum, { spoiledRuns = 0 }) => sum + spoiledRuns, 0);
}

/** Runs with the same outcome and kind of failure. */
export interface Group {
  readonly outcome: Outcome;
  /** A description shared by all runs of the group. */
  readonly kind: string;
  readonly count: number;
  /** The smallest runs and the saved ones, smallest first. */
  readonly examples: readonly Example[];
}

/** Runs that share a finding. `outcome` is the one that this finding alone would give. */
export interface FindingGroup extends Group {
  readonly status: 'violation' | 'doubt' | 'excused' | 'warning';
  /** Why these findings are excused, without nodes and times. Absent if not recorded. */
  readonly excuse?: string;
}

export interface Example {
  /** Index of its combination. */
  readonly combination: number;
  readonly seed: number;
  readonly reason: string;
  /** Operations invoked up to the violation, or in the whole run. */
  readonly operations: number;
  /** The command that reproduces the run. */
  readonly command: string;
  /** Directory of the saved run, or `null` if it was not saved. */
  readonly path: string | null;
  /** Stack trace, if the run threw an exception. */
  readonly stack: string | null;
}

export interface FaultSummary {
  readonly fault: string;
  readonly injected: number;
  readonly effective: number;
  /** Number of runs in which the fault was injected, and in which it had an effect. */
  readonly runs: number;
  readonly runsAffected: number;
}

/** The number of a system's runs (`runs` out of `of`) that reached a coverage point. */
export interface CoverageSummary {
  readonly system: string;
  readonly landmark: string;
  readonly runs: number;
  readonly of: number;
}

/** A histogram bucket: the number of runs with a value from `from` to `to`, inclusive. */
export interface Bucket {
  readonly from: number;
  readonly to: number;
  readonly runs: number;
}
