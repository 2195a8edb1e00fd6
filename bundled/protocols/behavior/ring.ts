import type { BehaviorInvariant, DiskWrite } from '../../../core/protocol/behavior-invariant.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { BatchItem, RingMessage } from '../ring/messages.ts';
import { slotOf } from '../ring/slots.ts';
import type { RingRecord } from '../ring/state.ts';

type SlotRecord = Extract<RingRecord, { readonly kind: 'slot' }>;

/** The last record of each slot on a node's disk. A slot that has never moved may have none. */
type StoredSlots = Map<number, SlotRecord>;

const durableHandovers: BehaviorInvariant<RingMessage> = {
  name: 'durable handovers',
  summary:
    'A node gives up a slot on its disk before it hands it over, writes to it no more, and has it on its disk before it acknowledges a handover.',
  watch:
    () =>
    ({ self }) => {
      const slots: StoredSlots = new Map();
      return {
        stored(write) {
          if (write.replacesAll) slots.clear();
          for (const record of listRecords(write)) {
            if (record.kind === 'slot') slots.set(record.slot, record);
            if (record.kind !== 'write') continue;
            const stored = slots.get(slotOf(record.request.key));
            if (stored === undefined || isServed(stored)) continue;
            return `${self} wrote key ${record.request.key} after it had given up slot ${stored.slot}`;
          }
          return null;
        },
        sent(_, { said: items }) {
          for (const item of items) {
            const violation = checkItem(self, slots, item);
            if (violation !== null) return violation;
          }
          return null;
        },
      };
    },
};

function checkItem(self: NodeId, slots: StoredSlots, item: BatchItem): string | null {
  if (item.kind !== 'handover' && item.kind !== 'taken') return null;
  const { kind, slot, epoch } = item;
  const stored = slots.get(slot);
  if (stored === undefined || stored.epoch < epoch) {
    return `${self} sent ${kind} for slot ${slot} in epoch ${epoch}, but its disk has epoch ${stored?.epoch ?? 0}`;
  }
  if (kind === 'taken' || stored.epoch > epoch || !isServed(stored)) return null;
  return `${self} handed over slot ${slot}, but would serve it again after a restart`;
}

function isServed({ keys, heir }: SlotRecord): boolean {
  return keys !== null && heir === null;
}

const durableMemberships: BehaviorInvariant<RingMessage> = {
  name: 'durable memberships',
  summary: 'A node acknowledges a membership change only after it has stored a newer membership.',
  watch:
    () =>
    ({ self }) => {
      let version = 0;
      /** For each requested change, the version that was on the disk when it arrived. */
      const requests = new Map<number, number>();
      return {
        requested(id, { op }) {
          if (op === 'members') requests.set(id, version);
        },
        stored(write) {
          for (const record of listRecords(write)) {
            if (record.kind === 'roster') ({ version } = record.roster);
          }
          return null;
        },
        replied(id, { kind }) {
          if (kind !== 'ok' || version > (requests.get(id) ?? -1)) return null;
          return `${self} acknowledged a membership change, but its disk still has version ${version} of the membership`;
        },
      };
    },
};

function listRecords({ snapshot = [], records }: DiskWrite): readonly RingRecord[] {
  return [...(snapshot as unknown[]), ...records] as RingRecord[];
}

export const ringBehavior = [durableHandovers, durableMemberships];
