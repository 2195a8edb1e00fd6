import { createBundledSystem } from './create-system.ts';

export const shards = createBundledSystem({
  name: 'shards',
  summary:
    'Shards on Raft groups, with cross-shard transactions by two-phase commit (Gray and Lamport 2004).',
  campaign: {
    workloads: ['bank', 'txn-list-append', 'kv-cas'],
    roundTrips: 12,
    maxInFlight: 5,
    minimalRedundancy: [{ shards: '2', keepEntries: '0' }],
    weakerModes: {
      'txn-list-append': {
        settings: { isolation: 'snapshot' },
        consistency: 'strong-snapshot-isolation',
      },
    },
  },
});
