import type { BehaviorInvariant } from '../../../core/protocol/behavior-invariant.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Request } from '../../../core/protocol/protocol.ts';
import { type Cell, isLater } from '../cell.ts';
import type { QuorumMessage, StoreRequest } from '../quorum/messages.ts';
import { readQuorumSettings } from '../quorum/settings.ts';
import { NewestCells, listCells } from './stored-cells.ts';

const durableAcknowledgements: BehaviorInvariant<QuorumMessage> = {
  name: 'durable acknowledgements',
  summary:
    'A replica acknowledges a version only if its disk has that version or a newer one (Attiya, Bar-Noy and Dolev 1995).',
  watch:
    () =>
    ({ self }) => {
      const disk = new NewestCells();
      const requests = new Map<string, StoreRequest>();
      return {
        stored(write) {
          if (write.replacesAll) disk.clear();
          for (const [key, cell] of listCells(write)) if (cell !== null) disk.raise(key, cell);
          return null;
        },
        received(_, { said: items }) {
          for (const item of items) {
            if (item.kind === 'store') requests.set(`${item.life} ${item.id}`, item);
          }
          return null;
        },
        sent(_, { said: items }) {
          for (const { kind, life, id } of items) {
            const request = kind === 'stored' ? requests.get(`${life} ${id}`) : undefined;
            if (request === undefined || disk.covers(request.key, request.cell)) continue;
            return `${self} acknowledged version ${request.cell.count} of key ${request.key}, which is not on its disk`;
          }
          return null;
        },
      };
    },
};

const repliesFromQuorum: BehaviorInvariant<QuorumMessage> = {
  name: 'replies from a quorum',
  summary:
    'When a client is told that a value was written or read, a write quorum has stored it or a newer one (Attiya, Bar-Noy and Dolev 1995).',
  watch() {
    /** What each node has stored, or acknowledged just before it stopped. */
    const disks = new Map<NodeId, NewestCells>();
    /** The oldest version of each key and value. A write that was lost may be repeated with an older one. */
    const versions = new Map<string, Cell>();
    const learn = (key: string, cell: Cell): void => {
      const known = versions.get(`${key} ${cell.value}`);
      if (known === undefined || isLater(known, cell)) versions.set(`${key} ${cell.value}`, cell);
    };
    const raise = (node: NodeId, key: string, cell: Cell): void => {
      disks.get(node)?.raise(key, cell);
      learn(key, cell);
    };
    return ({ self, nodes, settings }) => {
      const { writeQuorum } = readQuorumSettings(settings, nodes.length);
      const requests = new Map<number, Request>();
      const stores = new Map<number, StoreRequest>();
      disks.set(self, new NewestCells());
      return {
        requested: (id, request) => void requests.set(id, request),
        stored(write) {
          for (const [key, cell] of listCells(write)) if (cell !== null) raise(self, key, cell);
          return null;
        },
        sent(_, { said: items }) {
          for (const item of items) {
            if (item.kind !== 'store') continue;
            stores.set(item.id, item);
            // A version that a newer one overtook may be read without reaching any disk.
            learn(item.key, item.cell);
          }
          return null;
        },
        received(from, { said: items }) {
          for (const { kind, life, id } of items) {
            const store = kind === 'stored' ? stores.get(id) : undefined;
            if (store?.life === life) raise(from, store.key, store.cell);
          }
          return null;
        },
        replied(id, reply) {
          const request = requests.get(id);
          if (reply.kind !== 'ok' || (request?.op !== 'get' && request?.op !== 'set')) return null;
          const { key } = request;
          const value = request.op === 'set' ? request.value : reply.value;
          if (typeof value !== 'string') return null;
          const cell = versions.get(`${key} ${value}`);
          // A single node sends no messages, and a snapshot may replace the record of a version.
          if (cell === undefined && (request.op === 'set' || nodes.length === 1)) return null;
          const holders = nodes.filter((node) => cell && disks.get(node)?.covers(key, cell));
          if (holders.length >= writeQuorum) return null;
          return `${self} completed a ${request.op} of key ${key} with ${JSON.stringify(value)}, which ${holders.length} of the required ${writeQuorum} nodes have stored`;
        },
      };
    };
  },
};

export const quorumBehavior = [durableAcknowledgements, repliesFromQuorum];
