import { expect, it } from 'vitest';
import type { Invariant, ReportedViolation } from '../../core/protocol/invariant.ts';
import { watchInvariants } from './invariant-watch.ts';

it('watchInvariants reports only the first violation of each invariant', () => {
  const below = (limit: number): Invariant<number> => ({
    name: `below ${limit}`,
    summary: '',
    watch: () => ({
      check: (_, state) => (state < limit ? null : `${state}`),
      atRest: (states) => (states.size < limit ? null : `${states.size} nodes`),
    }),
  });
  const violations: ReportedViolation[] = [];
  const watch = watchInvariants([below(3), below(5), below(2)], (violation) =>
    violations.push(violation),
  );
  for (const state of [1, 4, 4, 6]) watch.check('n1', state);
  expect(violations).toEqual([
    { invariant: 'below 3', node: 'n1', summary: '4' },
    { invariant: 'below 2', node: 'n1', summary: '4' },
    { invariant: 'below 5', node: 'n1', summary: '6' },
  ]);
  const resting: ReportedViolation[] = [];
  watchInvariants([below(1)], (violation) => resting.push(violation)).atRest(new Map([['n1', 0]]));
  expect(resting).toEqual([{ invariant: 'below 1', summary: '1 nodes' }]);
});
