// The subjects of `npm test`. Two files share them, so that two workers can.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { tries } from '../../../core/testing/tries.ts';
import { drawCase, formatCase } from '../case.ts';
import { findKnownMistake } from '../known-mistakes.ts';
import { examineCase } from '../properties.ts';

const count = Math.max(200, tries(1000));

/** Defines a test for each subject of one half. `DTEST_PROPERTY_SEED` chooses another range of seeds. */
export async function testHalf(half: 0 | 1): Promise<void> {
  const { seed: range = 1 } = fc.readConfigureGlobal();
  const first = (Math.max(1, range) - 1) * count + 1;
  for (let seed = first + half; seed < first + count; seed += 2) {
    const given = await drawCase(seed);
    it(`the four properties hold for a ${formatCase(given)}`, async () => {
      const { mistakes } = await examineCase(given);
      const unlisted = mistakes.filter((mistake) => findKnownMistake(given, mistake) === undefined);
      expect(unlisted, `npm run subjects -- --explain ${seed} shows the case`).toEqual([]);
    });
  }
}
