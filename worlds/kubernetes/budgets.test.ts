import { expect, it } from 'vitest';
import { describeBudgets } from './budgets.ts';

const pods = new Map<string, Record<string, string>>([
  ['ledger-0', { app: 'ledger', zone: 'a' }],
  ['ledger-1', { app: 'ledger' }],
  ['exporter', { app: 'exporter' }],
]);
const nodes = [
  { id: 'n1', podName: 'ledger-0' },
  { id: 'n2', podName: 'ledger-1' },
];
const where = (key: string, operator: string, ...values: string[]) => ({
  matchExpressions: [{ key, operator, values }],
});

it.each<[object | undefined, boolean, string[]]>([
  [{ matchLabels: { app: 'ledger' } }, true, ['n1', 'n2']],
  [{ matchLabels: { app: 'ledger', tier: 'old' } }, false, []],
  [{ matchLabels: { app: 'exporter' } }, true, []],
  [{}, true, ['n1', 'n2']],
  [undefined, false, []],
  [where('zone', 'In', 'a', 'b'), true, ['n1']],
  [where('zone', 'NotIn', 'a'), true, ['n2']],
  [where('zone', 'Exists'), true, ['n1']],
  [where('app', 'DoesNotExist'), false, []],
])('the selector %j selects pods: %s, and the nodes %j', (selector, selectsPods, ids) => {
  const budget = {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: { name: 'guard' },
    spec: { selector },
  };
  expect(describeBudgets([budget], pods, nodes)).toEqual([
    { name: 'guard', selectsPods, nodes: ids },
  ]);
});
