import type { Validity } from '../../core/verdict/verdict.ts';
import type { Operations } from './operations.ts';

/**
 * An algorithm that decides whether one partition is linearizable. It can be paused and resumed at
 * any step.
 */
export interface Decider {
  readonly name: string;
  /** Steps taken so far. What a step is depends on the algorithm. */
  steps(): number;
  /** Runs until the result is known. Returns null after about `maxSteps` steps in total. */
  run(maxSteps: number): 'valid' | 'invalid' | null;
  /** Whether it reached its memory limit, so that more steps would not help. */
  isFull?(): boolean;
  /**
   * The index of the operation that could not be linearized, or of the current one; null if
   * unknown. If the result is `invalid`, the history up to this operation's return is not
   * linearizable. The history before that return is, unless several operations are each invalid by
   * themselves.
   */
  stuck(): number | null;
}

/** The result for one partition. `unknown` means that a limit was reached. */
export interface Decision {
  readonly valid: Validity;
  readonly algorithm: string;
  readonly steps: number;
  readonly stuck: number | null;
  /** Whether that limit was memory, not steps. */
  readonly isFull: boolean;
}

/**
 * Builds the result of one linearizability check: its validity, algorithm, step count and the
 * operation at which it got stuck. A null `result` means that a limit was reached, and gives
 * `unknown`.
 */
export function toDecision(decider: Decider, result: 'valid' | 'invalid' | null): Decision {
  return {
    valid: result ?? 'unknown',
    algorithm: decider.name,
    steps: decider.steps(),
    stuck: result === 'valid' ? null : decider.stuck(),
    isFull: result === null && decider.isFull?.() === true,
  };
}

/** Creates the decider of operations that one pass has already shown not to be linearizable. */
export function createRefutation(name: string, { length }: Operations, culprit: number): Decider {
  return { name, steps: () => length, stuck: () => culprit, run: () => 'invalid' };
}
