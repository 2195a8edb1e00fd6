import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Page } from './page.ts';
import type { SlotLog } from './slot-log.ts';

/** The results of phase 1, which a leader continues whenever new members are added. */
export interface Promises {
  /** Nodes that have promised this ballot and reported every slot. */
  readonly nodes: NodeId[];
  /**
   * For each peer that was sent a prepare, the first slot of its next page, or 0 after the last
   * page.
   */
  readonly pages: Record<NodeId, number>;
  /** For each peer, the pages that arrived out of order. */
  readonly ahead: Record<NodeId, readonly Page[]>;
  /** For each slot, the reported value with the highest ballot. */
  readonly reports: SlotLog;
}
