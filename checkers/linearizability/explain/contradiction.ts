import type { AnomalyName } from '../../../core/anomaly.ts';
import type { Json } from '../../../core/json.ts';
import type { Model } from '../../models/model.ts';
import type { Partition } from '../partition.ts';

/** The violation of an operation that did not see a write that had completed before it began. */
export const missedWrite = 'missed an earlier write';

/** The violation of a read whose value was never written. It may be the initial value. */
export const unwritten = 'returned a value that was never written';

/** A direct reason, found without search, why an operation's result is impossible. */
export interface Contradiction {
  /** The kind of violation, without details. Campaigns group failures by this string. */
  readonly violation: string;
  /** The anomaly, if the contradiction alone proves it. */
  readonly anomaly?: AnomalyName;
  /** The value that the operation found although no successful or indeterminate write had it. */
  readonly unwritten?: Json;
  /** Whether the reason refers to the start or to the end of the operation. */
  readonly moment: 'began' | 'ended';
  /** A clause without a full stop: `write 2 on n1 had been acknowledged 1.1 ms before`. */
  readonly reason: string;
  /** The index of the other operation that the reason names, if any. */
  readonly witness: number | null;
  /** The indexes of further operations that the reason names. */
  readonly others?: readonly number[];
}

/** The operation that cannot be linearized. */
export interface Culprit {
  readonly at: number;
  /** Whether the counterexample already includes the operation at this index. */
  readonly isShown: (at: number) => boolean;
}

/**
 * Finds a simple contradiction of an operation, or returns null. Each claim follows from the order
 * of events alone.
 */
export type Contradict = (model: Model, part: Partition, culprit: Culprit) => Contradiction | null;

/**
 * Returns the index of the last operation for which `contradicts` is true, preferring one that the
 * counterexample shows, or -1 if there is none.
 */
export function findLastWitness(
  { operations }: Partition,
  { isShown }: Culprit,
  contradicts: (at: number) => boolean,
): number {
  const witnesses = [...operations.calls.keys()].filter(contradicts);
  return witnesses.findLast(isShown) ?? witnesses.at(-1) ?? -1;
}
