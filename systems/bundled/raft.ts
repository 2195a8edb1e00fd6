import { createBundledSystem } from './create-system.ts';

export const raft = createBundledSystem({
  name: 'raft',
  summary: 'A key-value store on Raft (Ongaro and Ousterhout 2014).',
  hasUniqueTerms: true,
  campaign: {
    workloads: ['kv-cas', 'txn-list-append', 'lock'],
    roundTrips: 3,
    minimalRedundancy: [
      { members: 'n1,n2', keepEntries: '0' },
      { members: 'all', keepEntries: '0' },
    ],
  },
});
