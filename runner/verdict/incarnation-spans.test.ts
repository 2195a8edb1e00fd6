import { expect, it } from 'vitest';
import type { Node } from '../../core/cluster/cluster.ts';
import { hasStarted, listIncarnationSpans } from './incarnation-spans.ts';

it.each([
  ['before the workload began', 3000, 2e9, true],
  ['as the workload began', 2000, 2e9, true],
  ['during the workload', 1999, 2e9, false],
  ['in a cluster whose workload never began', 3000, 0, false],
])('a gap that a node first met %s may be outlived', async (_, agoMs, nowNs, isOutlived) => {
  const incarnations = [
    { startedAgoMs: 5000, endedAgoMs: 1000, gaps: [{ what: 'a system call', agoMs }] },
    { startedAgoMs: 500, gaps: [{ what: 'a system call', agoMs: 0 }] },
  ];
  const node = { id: 'n1', incarnations: () => Promise.resolve(incarnations) } as unknown as Node;
  expect(await listIncarnationSpans([node], () => nowNs)).toEqual([
    {
      node: 'n1',
      startNs: nowNs - 5e9,
      endNs: nowNs - 1e9,
      gaps: [{ what: 'a system call', atNs: nowNs - agoMs * 1e6, isOutlived }],
    },
    {
      node: 'n1',
      startNs: nowNs - 5e8,
      endNs: Infinity,
      gaps: [{ what: 'a system call', atNs: nowNs, isOutlived }],
    },
  ]);
});

const exit = { code: 1, signal: null, log: '' };

it.each([
  ['never responded', false, { endNs: 9e9 }],
  ['was killed just after its first response', true, { respondedNs: 0, endNs: 1 }],
  ['exited within a second of it', false, { respondedNs: 0, endNs: 1e9, exit }],
  ['exited later', true, { respondedNs: 0, endNs: 1e9 + 1, exit }],
])('a process that %s has started: %s', (_, expected, fields) => {
  expect(hasStarted({ node: 'n1', startNs: 0, ...fields })).toBe(expected);
});
