import type { NodeId } from '../cluster/node-id.ts';

/**
 * One thing that a fault is about to do. Its beginning is an act, and so is each hit of a fault that waits
 * for events, such as an ambush. Healing is none.
 */
export interface ProposedAct {
  /** The kind of fault, such as `ambush`. */
  readonly kind: string;
  /** Present if the act is the beginning of this fault. */
  readonly faultId?: number;
  /** The nodes that it hits. Empty if it names none. */
  readonly nodes: readonly NodeId[];
  /** A clause, such as `n2 lost power (it synced /data/log)`. */
  readonly text: string;
  /** Whether it makes the `next` system call of its node fail, or strikes because the `previous` one has failed. */
  readonly failedCall?: 'next' | 'previous' | undefined;
}

/**
 * Decides whether a fault of a simulated run may act. It draws no random number, so a run is the same up
 * to the first act that is refused.
 */
export type AdmitAct = (act: ProposedAct) => boolean;
