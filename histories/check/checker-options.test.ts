import { expect, it } from 'vitest';
import { splitCheckerOptions } from './checker-options.ts';

it('a checker option with an unknown value is refused', () => {
  expect(splitCheckerOptions({ staleReads: 'forbid' }).ofCheckers).toEqual({
    staleReads: 'forbid',
  });
  expect(() => splitCheckerOptions({ staleReads: 'never' })).toThrow('a value of staleReads');
});
