import type { NodeId } from '../../../core/cluster/node-id.ts';
import { type KvMachine, maxSizeBytes } from '../kv/index.ts';
import { hashOf } from '../placement/hash.ts';

/** Keys hash to a fixed number of slots, which are the unit of placement and transfer. */
export const slotNames = Array.from({ length: 256 }, (_, slot) => `slot ${slot}`);

/** A slot must fit in one message. At this size it accepts no writes except deletes. */
export const maxSlotBytes = maxSizeBytes / slotNames.length;

/** One node's state of a slot. */
export interface Slot {
  /** Incremented on every move, so that a delayed duplicate of a handover is ignored. */
  readonly epoch: number;
  /** Null if the slot is on another node. */
  readonly keys: KvMachine | null;
  /**
   * The recipient of an unconfirmed handover. Until it confirms, the keys are kept but not served.
   */
  readonly heir: NodeId | null;
}

/** Returns the hash slot of a key. */
export function slotOf(key: string): number {
  return hashOf(key) % slotNames.length;
}

/**
 * Returns the key-value data of a hash slot, or null if this node does not hold the slot or is
 * handing it over.
 */
export function servableKeys(slot: Slot | undefined): KvMachine | null {
  return slot?.heir === null ? slot.keys : null;
}
