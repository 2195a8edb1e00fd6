import { expect, it } from 'vitest';
import { formatCoveragePoint } from '../../core/protocol/coverage-point.ts';
import { coveragePointLabels, invariantLabels } from '../../core/protocol/display-labels.ts';
import { storeBehaviorInvariants } from './behavior/index.ts';
import { storeCoveragePoints } from './coverage-points.ts';
import { storeInvariants } from './invariants.ts';

it('every labeled invariant exists under its saved name', () => {
  const invariants = [...Object.values(storeInvariants), ...Object.values(storeBehaviorInvariants)];
  const names = new Set(invariants.flat().map(({ name }) => name));
  expect([...invariantLabels.keys()].filter((name) => !names.has(name))).toEqual([]);
});

it('every labeled coverage point exists under its saved name', () => {
  const names = new Set(Object.values(storeCoveragePoints).flat().map(formatCoveragePoint));
  expect([...coveragePointLabels.keys()].filter((name) => !names.has(name))).toEqual([]);
});
