import { expect, it } from 'vitest';
import type { Cluster } from '../core/cluster/cluster.ts';
import { explainWrongDistance } from './distances.ts';

const link = { from: 'n1', to: 'n2' };

it.each([
  [2, 2.9, false],
  [2, 3.1, true],
  [100, 109, false],
  [100, 111, true],
  [100, 0.2, true],
])('%d ms that took %d ms is limited: %s', async (rttMs, measuredMs, isLimited) => {
  const cluster = { network: {} } as Cluster;
  const problem = await explainWrongDistance(cluster, [{ ...link, rttMs, measuredMs }]);
  expect(problem !== null).toBe(isLimited);
});

it('nodes that bypass the proxies have no distance, whatever the probes measure', async () => {
  const cluster = {
    network: { findBypasses: () => Promise.resolve([link]) },
  } as unknown as Cluster;
  expect(await explainWrongDistance(cluster, [])).toContain('n1 connected to n2 directly');
});
