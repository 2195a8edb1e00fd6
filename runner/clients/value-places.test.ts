import { expect, it } from 'vitest';
import type { Json } from '../../core/json.ts';
import { listReadNumbers } from './value-places.ts';

it.each<[Json, number[]]>([
  [
    [
      ['w', 1, 2],
      ['r', 1, [3, 4]],
    ],
    [3, 4],
  ],
  [null, []],
  [{ ok: true }, []],
  [[7, null, ['r', 1, 5]], [5]],
])('a transaction with the result %j has read %j', (result, numbers) => {
  expect(listReadNumbers('txn', result)).toEqual(numbers);
});
