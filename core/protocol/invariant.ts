import type { NodeId } from '../cluster/node-id.ts';

/**
 * A property of the nodes' states that must always hold. The simulator checks it after every step
 * of a node, so the check must be nearly free if nothing has changed.
 */
export interface Invariant<State = unknown> {
  readonly name: string;
  /** One sentence, with its source: the paper's section or figure. */
  readonly summary: string;
  /** Creates a monitor for one cluster. */
  watch(): Watch<State>;
}

/** Monitors one cluster. Both functions return a description of the violation, or null. */
export interface Watch<State> {
  /**
   * Called after each step of a node with its new state. A restarted node has a new state object.
   */
  check(node: NodeId, state: State): string | null;
  /**
   * Called when all faults are healed and nothing changes any more, with the states of all nodes.
   */
  atRest?(states: ReadonlyMap<NodeId, State>): string | null;
}

/** A violation as a world reports it. Without `timeNs`, it happened now. */
export type ReportedViolation = Omit<InvariantViolation, 'timeNs'> &
  Partial<Pick<InvariantViolation, 'timeNs'>>;

/** A violation of an invariant. */
export interface InvariantViolation {
  readonly invariant: string;
  /** The node whose state showed it; absent if it takes the states of several nodes. */
  readonly node?: NodeId;
  readonly timeNs: number;
  readonly summary: string;
}
