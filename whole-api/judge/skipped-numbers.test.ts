import { expect, it } from 'vitest';
import { findRenumbered, hasSkippedAhead } from './skipped-numbers.ts';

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

it.for([
  [2, 34, true],
  ['2', '34', true],
  [2, 2, false],
  [34, 2, false],
  [7_341_022_118, 7_341_022_905, false],
  ['a', 'b', false],
] as const)(
  'an identifier %j that is %j with faults was renumbered: %s',
  ([own, other, expected]) => {
    const answer = (id: string | number) => ({
      exchanges: new Map([
        [1, { text: '', command: [], answers: [{ status: 201, body: { id } }] }],
      ]),
    });
    const found = findRenumbered([{ $from: [1, 'body', 'id'] }], answer(other), answer(own));
    expect(found !== undefined).toBe(expected);
  },
);
