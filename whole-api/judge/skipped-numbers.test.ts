import { expect, it } from 'vitest';
import { hasSkippedAhead } from './skipped-numbers.ts';

it.for([
  ['an identifier with a gap', [4, 5], 6, 34, true],
  ['the first identifier', [], 2, 34, true],
  ['a link with a gap', ['/v1/users/5'], '/v1/users/6', '/v1/users/34', true],
  ['an identifier that is given out again', [4, 5], 6, 3, false],
  ['a quota that was refilled', [10, 9], 8, 10, false],
  ['an identifier that should have stayed', [5], 5, 34, false],
  ['another text', [], 'open 1', 'closed 2', false],
  ['a fraction', [], 1.5, 2.5, false],
  ['a missing value', [], undefined, 3, false],
] as const)('tells a gap from a change: %s', ([, earlier, before, after, expected]) => {
  expect(hasSkippedAhead({ field: 'id', before, after }, earlier)).toBe(expected);
});
