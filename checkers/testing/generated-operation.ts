import type { Json } from '../../core/json.ts';
import type { Rng } from '../../core/math/rng.ts';

/** A randomly generated operation, with functions that compute its output. */
export interface GeneratedOperation {
  readonly op: string;
  readonly value: Json;
  /**
   * Returns the output in a model state. The model decides whether the operation is possible there.
   */
  answer(state: unknown): Json;
  /** Returns a replacement for the correct output, to mutate a history. */
  other(right: Json, rng: Rng): Json;
}

/** Generates the next operation. `draw` supplies values to write. */
export type OperationGenerator = (draw: () => number, rng: Rng) => GeneratedOperation;
