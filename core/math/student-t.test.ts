import { expect, it } from 'vitest';
import { findCriticalValue } from './student-t.ts';

it.each([
  [1, 0.05, 12.706],
  [2, 0.05, 4.303],
  [3, 0.01, 5.841],
  [8, 0.001, 5.041],
  [25, 0.05, 2.06],
  [120, 0.01, 2.617],
])(
  'the critical value for %d degrees of freedom at %d matches the published table',
  (degrees, alpha, value) => {
    expect(findCriticalValue(degrees, alpha)).toBeCloseTo(value, 3);
  },
);

it('fractional degrees of freedom are rounded down', () => {
  expect(findCriticalValue(2.9, 0.05)).toBe(findCriticalValue(2, 0.05));
});
