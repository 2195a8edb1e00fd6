import type { OperationCosts } from '../../../core/run/bench.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { NodeStatus } from '../../../core/system/system.ts';

export type Statuses = Readonly<Record<NodeId, NodeStatus | null>>;

/** Node counters for each cost. The first one that a node reports is used. */
const names = {
  messages: ['peersSentFrames', 'messagesSent'],
  bytes: ['peersSentBytes', 'bytesSent'],
  fsyncs: ['walSyncs', 'fsyncs'],
  elections: ['elections'],
} as const;

type Cost = keyof typeof names;

/**
 * Computes the cost per successful operation between two status samples, or `null` if the nodes
 * have no such counters. A node that restarted in between counts from 0, so its earlier work is
 * missing.
 */
export function computeOperationCosts(
  before: Statuses,
  after: Statuses,
  operations: number,
): OperationCosts | null {
  const total = (cost: Cost): number => {
    let sum = 0;
    for (const [id, status] of Object.entries(after)) {
      const now = counterOf(status, cost) ?? 0;
      const then = counterOf(before[id] ?? null, cost) ?? 0;
      sum += now >= then ? now - then : now;
    }
    return sum;
  };
  const isCounted = Object.values(after).some((status) => counterOf(status, 'messages') !== null);
  if (!isCounted || operations === 0) return null;
  const perOperation = (cost: Cost): number => Math.round((1000 * total(cost)) / operations) / 1000;
  return {
    messages: perOperation('messages'),
    bytes: perOperation('bytes'),
    fsyncs: perOperation('fsyncs'),
    elections: total('elections'),
  };
}

function counterOf(status: NodeStatus | null, cost: Cost): number | null {
  for (const name of names[cost]) {
    const value = status?.counters?.[name];
    if (value !== undefined) return value;
  }
  return null;
}
