import { createBundledSystem } from './create-system.ts';

export const chain = createBundledSystem({
  name: 'chain',
  summary:
    'A key-value store on chain replication (van Renesse and Schneider 2004), optionally with reads at every node.',
  violatedAssumption: (fault, { queries }) =>
    fault === 'clock' && queries === 'any' ? 'clocks are skewed more than leases allow for' : null,
  campaign: {
    workloads: ['kv-cas', 'counter'],
    roundTrips: 4,
    minimalRedundancy: [{ keepEntries: '0', snapshotEntries: '10', snapshotChunk: '100' }],
    // A lock operation reads at the tail and writes at the head, through one node.
    requiredSettings: { lock: { forward: 'on' }, lease: { forward: 'on' } },
  },
});
