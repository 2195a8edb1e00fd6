import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { idBits, xorDistance, bucketIndex } from './distance.ts';

const point = fc.integer({ min: 0, max: 2 ** idBits - 1 });

it('computes the same XOR distance as BigInt (§2.1)', async () => {
  await fc.assert(
    fc.property(point, point, (one, other) => {
      const distance = BigInt(one) ^ BigInt(other);
      expect(xorDistance(one, other)).toBe(Number(distance));
      expect(bucketIndex(xorDistance(one, other))).toBe(
        distance === 0n ? -1 : distance.toString(2).length - 1,
      );
    }),
  );
});

it.each([1, 31, 32, 47, 52])('finds the bucket just below and at 2^%i', (power) => {
  expect([bucketIndex(2 ** power - 1), bucketIndex(2 ** power)]).toEqual([power - 1, power]);
});
