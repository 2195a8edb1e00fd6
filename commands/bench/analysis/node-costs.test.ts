import { expect, it } from 'vitest';
import type { NodeStatus } from '../../../core/system/system.ts';
import { computeOperationCosts } from './node-costs.ts';

function node(id: string, counters: Record<string, number>): NodeStatus {
  return { id, role: 'other', term: 1, commitIndex: 0, appliedIndex: 0, counters };
}

it('divides the totals of all nodes by the number of operations', () => {
  const before = { n1: node('n1', { peersSentFrames: 10, walSyncs: 5, elections: 1 }), n2: null };
  const after = {
    n1: node('n1', { peersSentFrames: 110, walSyncs: 25, elections: 2 }),
    n2: node('n2', { peersSentFrames: 100, peersSentBytes: 5000 }),
  };
  expect(computeOperationCosts(before, after, 100)).toEqual({
    messages: 2,
    bytes: 50,
    fsyncs: 0.2,
    elections: 1,
  });
});

it('counts a restarted node from zero', () => {
  const before = { n1: node('n1', { peersSentFrames: 1000 }) };
  const after = { n1: node('n1', { peersSentFrames: 40 }) };
  expect(computeOperationCosts(before, after, 10)?.messages).toBe(4);
});

it('reports no costs if the nodes have no counters', () => {
  expect(computeOperationCosts({ n1: null }, { n1: node('n1', {}) }, 10)).toBeNull();
});
