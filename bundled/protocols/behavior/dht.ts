import type { BehaviorInvariant } from '../../../core/protocol/behavior-invariant.ts';
import type { ChordMessage } from '../chord/messages.ts';
import { isBetween } from '../chord/ring.ts';
import type { DhtMessage, StoreRequest } from '../dht/messages.ts';
import { kademlia } from '../kademlia/kademlia.ts';
import type { KademliaMessage } from '../kademlia/messages.ts';
import { NewestCells, listCells } from './stored-cells.ts';

const durableCopies: BehaviorInvariant<DhtMessage<unknown>> = {
  name: 'durable copies',
  summary:
    'A node acknowledges a version only if it is on its disk, and removes it only after another node has acknowledged it.',
  watch:
    () =>
    ({ self }) => {
      const disk = new NewestCells();
      const handedOver = new NewestCells();
      const incoming = new Map<string, StoreRequest>();
      const outgoing = new Map<number, StoreRequest>();
      return {
        stored(write) {
          if (write.replacesAll) disk.clear();
          for (const [key, cell] of listCells(write)) {
            if (cell !== null) {
              disk.raise(key, cell);
              continue;
            }
            const removed = disk.get(key);
            disk.delete(key);
            if (write.replacesAll || removed === undefined || handedOver.covers(key, removed))
              continue;
            return `${self} removed version ${removed.count} of key ${key}, which no other node had acknowledged`;
          }
          return null;
        },
        received(from, message) {
          if (message.kind === 'keep') incoming.set(`${from} ${message.id}`, message);
          const request = message.kind === 'kept' ? outgoing.get(message.id) : undefined;
          if (request !== undefined) handedOver.raise(request.key, request.cell);
          return null;
        },
        sent(to, message) {
          if (message.kind === 'keep') outgoing.set(message.id, message);
          const request = message.kind === 'kept' ? incoming.get(`${to} ${message.id}`) : undefined;
          if (request === undefined || disk.covers(request.key, request.cell)) return null;
          return `${self} acknowledged version ${request.cell.count} of key ${request.key}, which is not on its disk`;
        },
      };
    },
};

const reportedSuccessors: BehaviorInvariant<DhtMessage<ChordMessage>> = {
  name: 'reported successors',
  summary: 'A node reports its successors in ring order, without duplicates (Zave 2015).',
  watch:
    () =>
    ({ self }) => {
      let checked: readonly string[] = [];
      return {
        sent(_, outer) {
          if (outer.kind !== 'overlay' || outer.message.kind !== 'view') return null;
          const { successors } = outer.message;
          if (successors === checked) return null;
          checked = successors;
          const isOrdered = successors.every(
            (node, at) => node !== self && isBetween(successors[at - 1] ?? self, node, self),
          );
          return isOrdered ? null : `${self} reported the successors ${successors.join(', ')}`;
        },
      };
    },
};

const reportedContacts: BehaviorInvariant<DhtMessage<KademliaMessage>> = {
  name: 'reported contacts',
  summary:
    'A node reports distinct contacts, the closest to the requested point first (Maymounkov and Mazières 2002, §2.3).',
  watch:
    () =>
    ({ self }) => {
      // A response is sent in the step that receives its request.
      let point = 0;
      return {
        received(_, outer) {
          if (outer.kind === 'overlay' && outer.message.kind === 'find')
            ({ point } = outer.message);
          return null;
        },
        sent(_, outer) {
          if (outer.kind !== 'overlay' || outer.message.kind !== 'near') return null;
          const { nodes } = outer.message;
          let previous = -1;
          for (const node of nodes) {
            const distance = kademlia.distance(node, point);
            if (distance <= previous) return `${self} reported ${nodes.join(', ')} out of order`;
            previous = distance;
          }
          return null;
        },
      };
    },
};

export const chordBehavior = [durableCopies, reportedSuccessors];
export const kademliaBehavior = [durableCopies, reportedContacts];
