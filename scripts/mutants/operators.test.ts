import { expect, it } from 'vitest';
import { listMutations } from './operators.ts';

it('mutates comparisons, conditions, statements and offsets, but only in functions', () => {
  const source = `const top = 1 + 1;
    function f(a: number, b: number): void {
      if (a < b && b !== 0) return;
      save(Math.min(a, b - 1));
      throw new Error(String(a + 1));
    }`;
  expect(listMutations(source).map(({ original, replacement }) => [original, replacement])).toEqual(
    [
      ['if (a < b && b !== 0) return;', ';'],
      ['a < b && b !== 0', 'a < b'],
      ['a < b && b !== 0', 'b !== 0'],
      ['a < b', 'a <= b'],
      ['b !== 0', 'b === 0'],
      ['save(Math.min(a, b - 1));', ';'],
      ['Math.min', 'Math.max'],
      ['b - 1', 'b'],
    ],
  );
});
