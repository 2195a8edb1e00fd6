import { expect, it } from 'vitest';
import type { DisruptionBudget } from '../../core/cluster/cluster.ts';
import type { FaultWindow } from '../faults/fault-windows.ts';
import { checkDisruptionBudgets, describeMissingBudget } from './disruption-budgets.ts';

const nodes = ['n1', 'n2', 'n3'];
const own = { name: 'own', selectsPods: true, nodes };
const stale = { name: 'stale', selectsPods: false, nodes: [] };
const evictAll = (refusedPods: number) =>
  [{ targets: nodes, tally: { evictedPods: 3, refusedPods } }] as unknown as FaultWindow[];

it.each<[string, DisruptionBudget[], number, string | undefined]>([
  ['selects no pod', [stale], 0, 'invalid'],
  ['selects the pods of another', [own, { ...own, name: 'twin' }], 3, 'invalid'],
  ['lets a majority go at once', [own], 1, 'unknown'],
  ['makes a majority wait', [own], 2, undefined],
  ['selects no pod, beside one that works', [stale, own], 2, undefined],
  ["selects no pod, beside an operator's", [stale], 2, undefined],
])('a budget that %s', (_, budgets, refusedPods, expected) => {
  expect(checkDisruptionBudgets(budgets, evictAll(refusedPods), { nodes: 3 })?.valid).toBe(
    expected,
  );
});

it('a budget is not judged without evictions, and its absence is only noted', () => {
  expect(checkDisruptionBudgets([stale], [], { nodes: 3 })).toBeNull();
  expect(checkDisruptionBudgets([], evictAll(0), { nodes: 3 })).toBeNull();
  expect(describeMissingBudget([], evictAll(0))).toHaveLength(1);
  expect(describeMissingBudget([own], evictAll(0))).toEqual([]);
});

it('a budget may let unready pods go', () => {
  const tally = { evictedPods: 3, refusedPods: 1, unreadyPods: 1 };
  const windows = [{ targets: nodes, tally }] as unknown as FaultWindow[];
  expect(checkDisruptionBudgets([own], windows, { nodes: 3 })).toBeNull();
});
