import { expect, it } from 'vitest';
import { moveFault } from './fault-nodes.ts';

const kill = {
  kind: 'kill',
  variant: 'minority',
  targets: ['n1', 'n2'],
  summary: 'n1 (leader), n2 killed',
  data: {},
};

it.each([
  ['n1', 'n1 (leader), n2 killed'],
  ['n2', 'n1, n2 (leader) killed'],
  ['n3', 'n1, n2 killed'],
])('a recorded fault labels the current leader, %s', (leader, summary) => {
  expect(moveFault(kill, (node) => node, [leader])).toEqual({ ...kill, summary });
});

it('the nodes in the parameters of a fault move with its targets', () => {
  const data = { cut: [{ from: 'n1', to: 'n2' }], file: 'n1.log' };
  expect(moveFault({ ...kill, data }, (node) => `${node}0`, [])).toMatchObject({
    targets: ['n10', 'n20'],
    summary: 'n10, n20 killed',
    data: { cut: [{ from: 'n10', to: 'n20' }], file: 'n1.log' },
  });
});
