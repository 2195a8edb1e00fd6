import { expect, it } from 'vitest';
import type { OpEvent } from '../../core/history/event.ts';
import { NodeService } from './node-service.ts';

it('waits for a node that begins to hang in a run without faults, until it serves again', () => {
  const service = new NodeService(['n1', 'n2']);
  const perform = (node: string, outcome: Partial<OpEvent>) => {
    const call = { index: 0, timeNs: 0, process: 0, op: 'read', value: null, node };
    service.add({ ...call, phase: 'invoke' });
    service.add({ ...call, phase: 'ok', ...outcome });
    return service.listPending();
  };
  expect(perform('n1', { phase: 'ok' })).toEqual([]);
  expect(perform('n2', { phase: 'ok' })).toEqual([]);
  expect(perform('n2', { phase: 'info', reason: 'timeout' })).toEqual(['n2']);
  expect(perform('n2', { phase: 'ok' })).toEqual([]);
});
