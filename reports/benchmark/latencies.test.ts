import * as fc from 'fast-check';
import { build, encodeIntoCompressedBase64 } from 'hdr-histogram-js';
import { expect, it } from 'vitest';
import { decodeLatencies } from './latencies.ts';

it('the mean latency equals that of HdrHistogram', async () => {
  const property = fc.property(fc.array(fc.nat(60e6)), (latenciesUs) => {
    const histogram = build();
    for (const latencyUs of latenciesUs) histogram.recordValue(latencyUs);
    const { meanMs } = decodeLatencies([
      { latencies: { read: encodeIntoCompressedBase64(histogram) } },
    ]);
    expect(meanMs).toBe(histogram.mean / 1000);
  });
  await fc.assert(property, { examples: [[[]], [[0, 7, 7]]] });
});
