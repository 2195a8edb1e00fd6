import * as fc from 'fast-check';
import { build, decodeFromCompressedBase64, encodeIntoCompressedBase64 } from 'hdr-histogram-js';
import { expect, it } from 'vitest';
import { getPercentile } from './percentile.ts';

it('no percentile exceeds the maximum, even after decoding and merging', async () => {
  const values = fc.array(fc.integer({ min: 1, max: 3600e6 }), { minLength: 1, maxLength: 50 });
  await fc.assert(
    fc.property(values, fc.double({ min: 0, max: 100, noNaN: true }), (all, percentile) => {
      const recorded = build({ highestTrackableValue: 3600e6, numberOfSignificantValueDigits: 3 });
      for (const value of all) recorded.recordValue(value);
      const sum = build({ highestTrackableValue: 7200e6, numberOfSignificantValueDigits: 3 });
      sum.add(decodeFromCompressedBase64(encodeIntoCompressedBase64(recorded), 64));
      for (const histogram of [recorded, sum]) {
        const value = getPercentile(histogram, percentile);
        expect(value).toBeLessThanOrEqual(histogram.maxValue);
        expect(value).toBeLessThanOrEqual(Math.max(...all));
        expect(value).toBeGreaterThanOrEqual(0.999 * Math.min(...all));
      }
    }),
  );
});
