import type { EvidenceOperation } from './evidence.ts';

/**
 * The one violation that an invalid verdict is about. The headline quotes its summary, and the
 * evidence, the explanation and the picture of every report are built from it.
 */
export interface Witness {
  /** The checker that found it. */
  readonly checker: string;
  /**
   * One of `anomalyNames` if it applies. Otherwise the checker's own term, such as `G-single`,
   * `wrongTotal` or `invariant violation`.
   */
  readonly anomaly: string;
  /** One sentence without a full stop. */
  readonly summary: string;
  /** Null if the violation involves no key, or several. */
  readonly key: string | null;
  /** The node whose state or process showed the violation, if no operation did. */
  readonly node?: string;
  /** When the violation became visible. Null if it is a property of the whole run. */
  readonly atNs: number | null;
  /** In order of invocation. */
  readonly operations: readonly WitnessOperation[];
  /** In order of injection. */
  readonly faults: readonly WitnessFault[];
}

export interface WitnessOperation extends EvidenceOperation {
  /** The index of its invocation in the history. */
  readonly index: number;
  /** The client's reason for `fail` or `info`. */
  readonly error?: string;
  /** Whether its result exposed the violation. */
  readonly isCulprit?: true;
}

export interface WitnessFault {
  readonly faultId: number;
  readonly fault: string;
  readonly summary: string;
  /** When the injection started. */
  readonly beginNs: number;
  /** When the fault was verified to be active. Null if the history does not say. */
  readonly activeNs: number | null;
  /** When healing began. Null if the history ends first. */
  readonly endNs: number | null;
  /**
   * - `during`: active during one of the operations, or at `atNs` if there are none.
   * - `between`: began and ended between the operations.
   * - `before`: ended earlier. Listed only if the time of the damage is unknown, or if no fault was active then.
   */
  readonly timing: 'during' | 'between' | 'before';
  /** The indexes in `Witness.operations` of the operations that it overlapped. */
  readonly operations: readonly number[];
}
