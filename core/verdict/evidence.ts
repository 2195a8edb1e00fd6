import type { AnomalyName } from './anomaly.ts';
import type { Key, OpName, RawExchange } from '../history/event.ts';
import type { Json } from '../json.ts';

/**
 * The evidence that checkers put into a verdict's `details` for reports: `failures` holds
 * `LinearizabilityFailure`s, and `cycles` holds `TransactionCycle`s. Both are plain data.
 */

/**
 * A minimized counterexample: the operations on one key that the violation needs, up to the
 * completion that cannot be linearized. They are not linearizable by themselves, unless `omitted`
 * shows that some were left out.
 */
export interface LinearizabilityFailure {
  readonly key: string | null;
  readonly model: string;
  /** Absent if not recorded, as for sequential consistency. */
  readonly anomaly?: AnomalyName;
  /** What the operation did wrong, without particulars. Absent if not recorded. */
  readonly violation?: string;
  readonly summary: string;
  /** From the call to the return of the operation that cannot be linearized. */
  readonly window: { readonly fromNs: number; readonly toNs: number };
  readonly operations: readonly EvidenceOperation[];
  /** The longest order that the model allows, with the state after each operation. */
  readonly linearization: readonly { readonly operation: number; readonly state: string }[];
  /** Operations that returned but cannot be linearized. */
  readonly stuck: readonly number[];
  /** The operation that contradicts the last of `stuck`, if a single one does. */
  readonly contradictedBy?: number;
  /** A clause that justifies the anomaly's name, or the order of the writes. */
  readonly proof?: string;
  /** Further operations that justify the anomaly's name, such as a later read or a failed write. */
  readonly related?: readonly EvidenceOperation[];
  /** Operations left out for length alone. */
  readonly omitted: number;
}

/** One order that explains the operations on one key of a valid history; in `details.linearization`. */
export interface Linearization {
  readonly key: string | null;
  /**
   * Every successful operation, and those of unknown outcome that take effect in this order. Null if
   * the search for the order reached a limit.
   */
  readonly order: readonly LinearizationStep[] | null;
  /** The number of operations that are left out at the end. */
  readonly omitted: number;
}

export interface LinearizationStep extends EvidenceOperation {
  /** The index of the invocation in the history. */
  readonly index: number;
  /** The state of the model after the operation. */
  readonly state: string;
}

export interface EvidenceOperation {
  readonly process: number;
  readonly node: string | null;
  readonly op: OpName;
  readonly key: Key | null;
  readonly input: Json;
  readonly output: Json;
  readonly phase: 'ok' | 'info' | 'fail';
  readonly callNs: number;
  /** Null when it had not returned. */
  readonly returnNs: number | null;
  readonly label: string;
  /** The operation's role in the anomaly, such as `also misses the write`. */
  readonly note?: string;
  readonly raw?: RawExchange;
}

/** Why one transaction must come before another (Adya 1999, section 3.1; the last two after Elle). */
export type DependencyKind = 'ww' | 'wr' | 'rw' | 'process' | 'realtime';

/**
 * A dependency cycle: each transaction must precede the next, and the last must precede the first.
 */
export interface TransactionCycle {
  /**
   * The anomaly's name in Adya and Elle: `G0`, `G1c`, `G-single`, `G2-item-realtime`, and so on.
   */
  readonly anomaly: string;
  /** One sentence without a full stop. */
  readonly summary: string;
  readonly transactions: readonly EvidenceTransaction[];
  /**
   * The outgoing dependency of each transaction, in the same order. The last one closes the cycle.
   */
  readonly dependencies: readonly EvidenceDependency[];
}

export interface EvidenceTransaction {
  /** Its name in messages: `T1`, `T2`, and so on. */
  readonly name: string;
  readonly process: number;
  readonly node: string | null;
  readonly phase: 'ok' | 'info' | 'fail';
  readonly callNs: number;
  /** Null when it had not returned. */
  readonly returnNs: number | null;
  /** What it did: `append x 3, read y [1, 2]`. */
  readonly label: string;
}

export interface EvidenceDependency {
  readonly kind: DependencyKind;
  /** An explanation, such as `T1 appended 3 to x, and T2 read it`. */
  readonly why: string;
}
