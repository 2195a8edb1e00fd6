import type { StateSummary } from '../../core/state-summary.ts';
import type { Run } from '../../core/run.ts';

/** The contents of `explanation.json`: the events that led to the counterexample of an invalid run. */
export interface Explanation {
  readonly schema: 1;
  /** The summary of the counterexample that it explains. Absent from older saved runs. */
  readonly summary?: string;
  /** The time of the violation on the run's clock. */
  readonly atNs: number;
  /** The sentences of the narrative. */
  readonly story: readonly string[];
  /** The settings that differ from the system's defaults, as `name=value`. */
  readonly settings: readonly string[];
  /** In chronological order. */
  readonly steps: readonly ExplainedStep[];
  /** The state of each node at that time. */
  readonly nodes: readonly { readonly node: string; readonly held: StateSummary }[];
}

export interface ExplainedStep {
  /** Negative before the clients started. */
  readonly timeNs: number;
  /** A node, `client 3`, or `fault`. */
  readonly who: string;
  readonly text: string;
  /** 0 for the step that matters most; a view with room for n steps shows the ranks below n. */
  readonly rank: number;
  /** Whether this step exposed the violation. */
  readonly isBlamed?: true;
}

export interface Explained {
  readonly explanation: Explanation;
}

/** Whether a run has an explanation of its violation. */
export function isExplained(run: Run): run is Run & Explained {
  return 'explanation' in run;
}

export function formatSeconds(timeNs: number): string {
  return `${(timeNs / 1e9).toFixed(3)} s`;
}
