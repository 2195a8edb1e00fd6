import { expect, it } from 'vitest';
import { historyOf } from '../../core/history/history.ts';
import type { FaultWindow } from '../faults/fault-windows.ts';
import { findUnaskedSide } from './partition-sides.ts';

const cut = ['n2', 'n3'].map((to) => ({ from: 'n1', to }));
const partition = { cut, activeNs: 10, healNs: 20 } as unknown as FaultWindow;

it.each([
  [{ n1: 15, n2: 15 }, ['n1', 'n2', 'n3'], undefined],
  [{ n1: 9, n2: 15 }, ['n1', 'n2', 'n3'], ['n1']],
  [{ n1: 15, n2: 21 }, ['n1', 'n2', 'n3'], ['n2', 'n3']],
  [{ n2: 15 }, ['n2', 'n3', 'n4'], undefined],
])('requests at %j to the client nodes %j leave out the side %j', (times, nodes, side) => {
  const events = Object.entries(times).map(([node, timeNs], index) => ({
    index,
    timeNs,
    node,
    process: index,
    phase: 'invoke' as const,
    op: 'read',
    value: null,
  }));
  expect(findUnaskedSide(partition, historyOf(events), nodes)).toEqual(side);
});
