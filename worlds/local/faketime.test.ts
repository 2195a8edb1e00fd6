import { expect, it } from 'vitest';
import { assertNoFaketimeClash } from './faketime.ts';

it('a node that hangs in libfaketime is recognized by its log', () => {
  const hint =
    'libfaketime:  Please check whether any other libraries are in use that clash with libfaketime.';
  expect(() => assertNoFaketimeClash('n2', `starting\n${hint}\n`)).toThrow(/^n2 .* jemalloc/);
  expect(() => assertNoFaketimeClash('n2', 'starting\nready\n')).not.toThrow();
});
