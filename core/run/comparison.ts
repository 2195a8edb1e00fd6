import type { Validity } from '../verdict/verdict.ts';

/** The result of `dtest compare`, as printed by `--json`. */
export interface Comparison {
  readonly schema: 2;
  readonly kind: 'benches' | 'runs';
  /** The compared results. The first is the baseline and the others are candidates. */
  readonly things: readonly ComparedResult[];
  /** Description of the statistical method and its limits. */
  readonly basis: string;
  /** Probability that the intervals of all primary rows contain their true values. */
  readonly confidence: number;
  /** Ratios within this many percent of each other are equivalent. */
  readonly marginPercent: number;
  readonly rows: readonly ComparedMetric[];
  /**
   * One row for each candidate over all cells, in the first primary ratio. These intervals hold
   * together, and no gate uses them. Empty without a common cell or enough rounds.
   */
  readonly overall?: readonly ComparedMetric[];
  readonly gates: readonly GateOutcome[];
  /** The terms in which the measured systems differed, such as their guarantees. Absent if there are none. */
  readonly unequal?: readonly string[];
  /** Other differences between the results, and reasons to distrust the metrics. */
  readonly warnings: readonly string[];
  /** A one-sentence summary. */
  readonly reason: string;
  readonly exitCode: number;
}

export interface ComparedResult {
  readonly label: string;
  readonly paths: readonly string[];
  readonly startedAt: string;
  readonly command: string;
  readonly valid: Validity;
}

/** One metric of one cell of a candidate, compared with the baseline. */
export interface ComparedMetric {
  /** The candidate's label. */
  readonly thing: string;
  /** The cell's name, or empty when comparing runs. */
  readonly cell: string;
  /** The cell in words, such as `64 clients, writes only`. */
  readonly cellLabel: string;
  readonly figure: string;
  readonly unit: MetricUnit;
  readonly better: 'higher' | 'lower';
  /** Means over the rounds, geometric if the change is their ratio, or `null` if no round measured the metric. */
  readonly baseline: number | null;
  readonly candidate: number | null;
  /** Present if that side's latency fell among its timeouts in some round, so that the true one is higher. */
  readonly isBaselineLowerBound?: true;
  readonly isCandidateLowerBound?: true;
  /** The error rates of both sides in percent. Present if the metric is a speed and they differ. */
  readonly errors?: { readonly baseline: number; readonly candidate: number };
  readonly rounds: { readonly baseline: number; readonly candidate: number };
  readonly change: Change | null;
  readonly verdict: MetricVerdict;
  readonly outcome: MetricOutcome;
  /**
   * For an inconclusive row with an interval: the number of rounds that would probably settle it, or
   * `null` if no practical number would.
   */
  readonly roundsNeeded?: number | null;
  /** Whether a gate or the headline uses this row. */
  readonly isPrimary: boolean;
  /** Present if the load generator or the delay mechanism limited a round of either side. */
  readonly isGeneratorLimited?: true;
  /** Present if the delay mechanism limited a round of either side. */
  readonly isDelayLimited?: true;
}

/**
 * `different`: the interval excludes "no change". `equivalent`: it lies within the margin.
 * `inconclusive`: neither.
 */
export type MetricOutcome = 'different' | 'equivalent' | 'inconclusive';

export type MetricUnit = 'ms' | '/s' | '%' | '' | 'B';

/**
 * The change from baseline to candidate, with its confidence interval. An unbounded side is `null`.
 */
export interface Change {
  /** `percent` of the baseline's mean, or `points`: the difference in the metric's unit. */
  readonly kind: 'percent' | 'points';
  readonly estimate: number;
  readonly low: number | null;
  readonly high: number | null;
}

/** `untold` means that there were fewer than three rounds, or no mean to compare with. */
export type MetricVerdict = 'better' | 'worse' | 'no difference shown' | 'untold';

/** The result of one `--fail-on` gate. */
export interface GateOutcome {
  /** As the user wrote it: `p99>+10%`. */
  readonly text: string;
  /**
   * `missed`: the regression exceeds the limit and is statistically significant. `not shown`: it
   * exceeds the limit but is not significant. `nothing to judge`: the metric was not measured in
   * enough rounds of every cell, or the candidate's latency fell among its timeouts.
   */
  readonly outcome: 'met' | 'missed' | 'not shown' | 'nothing to judge';
  /** The gate is not missed, but the intervals do not rule out a regression beyond its limit. */
  readonly isInconclusive: boolean;
  /** For an inconclusive gate with data, as in `ComparedMetric`. */
  readonly roundsNeeded?: number | null;
  /** Present if the gate is inconclusive because the load generator limited a cell. */
  readonly isGeneratorLimited?: true;
  /** Present if the server's CPU time per operation stood in for the metric in a cell that the load generator limited. */
  readonly usesServerCpu?: true;
  /** Present if the outcome depends on an interval that contains the limit, and that more rounds would narrow. */
  readonly isNearLimit?: true;
  /** Descriptions of the metrics that decided the outcome. */
  readonly reasons: readonly string[];
}
