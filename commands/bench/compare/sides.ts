import type { ComparedResult } from '../../../core/run/comparison.ts';

/** The values of each metric by round. `null` means that the round did not measure it. */
export type Rounds = Readonly<Record<string, readonly (number | null)[]>>;

/** One combination of parameters, measured in several rounds. */
export interface Cell {
  /** The cell's id, without the system if both sides have different ones. */
  readonly name: string;
  /** The cell in words. */
  readonly label: string;
  /** Cells with equal keys are comparable. */
  readonly key: string;
  readonly rounds: Rounds;
  /** The metrics that fell among the timeouts in some round, so that their true values are higher. */
  readonly lowerBounds?: readonly string[];
  /** Reasons to distrust the cell's metrics, each as a clause. */
  readonly caveats: readonly string[];
  /** Whether the load generator or the delay mechanism limited some round. */
  readonly isGeneratorLimited?: boolean;
  /** Whether the delay mechanism did. */
  readonly isDelayLimited?: boolean;
}

/** The baseline or a candidate of a comparison. */
export interface Side extends ComparedResult {
  readonly cells: readonly Cell[];
  /** Whether a signal or an error left rounds out, which might have shown a regression. */
  readonly lacksRounds?: boolean;
  /** Whether a search for a rate chose its cells, so that those of another side differ by design. */
  readonly isSearch?: boolean;
}
