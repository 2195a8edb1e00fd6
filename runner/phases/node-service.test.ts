import { expect, it } from 'vitest';
import type { NodeStatus } from '../../core/cluster/node-status.ts';
import type { OpEvent } from '../../core/history/event.ts';
import { NodeService } from './node-service.ts';

it('waits for a node that begins to hang in a run without faults, until it serves again', () => {
  const service = new NodeService(['n1', 'n2'], () => undefined);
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

const redirect = { phase: 'info', reason: 'unclear', error: '503: ask n1' } as const;
const lost = { ...redirect, error: '503: no cluster' } as const;

it.each<[string, boolean, Partial<NodeStatus>, Partial<OpEvent>, leaderTerm?: number]>([
  ['names the leader', false, { role: 'follower', leader: 'n1' }, lost],
  ["has the leader's term", false, { role: 'other', term: 4 }, lost],
  ['responds as followers did before', false, { role: 'other', term: 0 }, redirect, 0],
  ['does not lead, with a new error', true, { role: 'other', term: 0 }, lost, 0],
  ['has an old term', true, { role: 'other', term: 3 }, lost],
  ['knows no leader', true, { role: 'candidate' }, lost],
  ['follows a node that does not lead', true, { role: 'follower', leader: 'n3' }, lost],
  ['follows, but is slow', true, { role: 'follower', leader: 'n1' }, { ...lost, timeNs: 3e9 }],
  ['follows, but hangs up', true, { role: 'follower' }, { ...lost, reason: 'disconnected' }],
])(
  'a node that has served, and now %s, must serve again: %s',
  (...[, mustServe, status, outcome, term = 4]) => {
    const statuses = {
      n1: { id: 'n1', role: 'leader', term },
      n2: { id: 'n2', role: 'other', term, ...status },
    } as const;
    const service = new NodeService(['n1', 'n2'], () => ({ timeNs: 0, statuses }));
    const perform = (node: string, result: Partial<OpEvent> = {}) => {
      const call = { index: 0, timeNs: 0, process: 0, op: 'read', value: null, node };
      service.add({ ...call, phase: 'invoke' });
      service.add({ ...call, phase: 'ok', ...result });
    };
    perform('n2', redirect);
    perform('n2');
    perform('n1');
    service.add({
      index: 0,
      timeNs: 0,
      process: 'nemesis',
      phase: 'end',
      fault: 'pause',
      faultId: 0,
      value: null,
    });
    perform('n1');
    perform('n2', outcome);
    expect(service.listPending()).toEqual(mustServe ? ['n2'] : []);
  },
);
