import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { createConfigurations } from './configurations.ts';

it('has exactly the configurations that were added, even very many', async () => {
  const word = fc.integer({ min: -4, max: 4 });
  const entry = fc.tuple(word, fc.tuple(word, word), word);
  await fc.assert(
    fc.property(fc.array(entry, { maxLength: 8000, size: 'max' }), (entries) => {
      const set = createConfigurations(2);
      const reference = new Set<string>();
      for (const [first, bits, state] of entries) {
        const isNew = !reference.has(JSON.stringify([first, bits, state]));
        reference.add(JSON.stringify([first, bits, state]));
        expect(set.add(first, Int32Array.from(bits), state)).toBe(isNew);
      }
      expect(set.size()).toBe(reference.size);
    }),
    { numRuns: 20 },
  );
});
