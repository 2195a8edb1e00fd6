import { createBundledSystem } from './create-system.ts';

export const quorum = createBundledSystem({
  name: 'quorum',
  summary: 'Leaderless registers on majority quorums (Attiya, Bar-Noy and Dolev 1995).',
  operations: ['read', 'write', 'delete'],
  campaign: {
    workloads: ['kv'],
    roundTrips: 3,
    // Both kinds of request query one quorum and may write to the other.
    needsAllNodes: (_, { readQuorum = 'majority', writeQuorum = 'majority' }) =>
      readQuorum !== 'majority' || writeQuorum !== 'majority',
    minimalRedundancy: [
      { readQuorum: '1', writeQuorum: 'all' },
      { readQuorum: 'all', writeQuorum: '1' },
    ],
  },
});
