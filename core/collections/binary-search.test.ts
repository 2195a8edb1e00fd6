import { expect, it } from 'vitest';
import { findPartitionPoint } from './binary-search.ts';

it('finds every partition point of every short range', () => {
  for (let length = 0; length <= 17; length++) {
    for (let point = 0; point <= length + 1; point++) {
      expect(findPartitionPoint(length, (index) => index < point)).toBe(Math.min(point, length));
    }
  }
});
