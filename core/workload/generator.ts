import type { HistoryEvent, Op } from '../history/event.ts';
import type { Rng } from '../math/rng.ts';

/** The inputs of a generator. All randomness comes from here, which keeps runs deterministic. */
export interface GeneratorContext {
  readonly timeNs: number;
  /** The indexes of the workers that can take an operation now. */
  readonly free: readonly number[];
  readonly workers: number;
  readonly rng: Rng;
  /** Absent outside a run. */
  readonly faults?: FaultCounts | undefined;
  /** Whether a fault lets through only a few updates, each of which it puts at risk. */
  readonly isAimed?: boolean;
}

/** The number of faults that have become active so far, and of those whose healing has begun. */
export interface FaultCounts {
  readonly injected: number;
  readonly healed: number;
}

/** A generated operation, for any free worker or for a specific one. */
export interface Draw {
  readonly op: Op;
  readonly worker?: number;
  /** When it is due, if later than now. */
  readonly dueNs?: number;
}

/**
 * The next step: an operation and the remaining generator; `pending` until an event or the time
 * `untilNs`; or `done`.
 */
export type Next =
  | { readonly kind: 'op'; readonly draw: Draw; readonly then: OpGenerator }
  | { readonly kind: 'pending'; readonly untilNs?: number; readonly then: OpGenerator }
  | { readonly kind: 'done' };

/** A lazy, pure sequence of operations. `generators` has functions that create and combine them. */
export interface OpGenerator {
  next(context: GeneratorContext): Next;
  update(event: HistoryEvent): OpGenerator;
}
