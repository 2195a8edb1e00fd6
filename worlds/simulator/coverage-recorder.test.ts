import { expect, it } from 'vitest';
import { defineKillPoints, defineCoveragePoints } from '../../core/protocol/coverage-point.ts';
import { createCoverageRecorder } from './coverage-recorder.ts';

it('coverage records the states that incarnations reached, and those in which they were killed', () => {
  const points = [
    ...defineCoveragePoints<number>({
      'above one': (state) => state > 1,
      'above nine': (state) => state > 9,
    }),
    ...defineKillPoints<number>({
      odd: (state) => state % 2 === 1,
      even: (state) => state % 2 === 0,
    }),
  ];
  const reached = new Set<string>();
  const coverage = createCoverageRecorder(points, reached);
  coverage.killed(3);
  coverage.over();
  coverage.killed(10);
  expect([...reached]).toEqual(['above one', 'killed odd', 'above nine']);
});
