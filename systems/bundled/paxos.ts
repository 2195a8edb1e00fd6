import { createBundledSystem } from './create-system.ts';

export const paxos = createBundledSystem({
  name: 'paxos',
  summary: 'A key-value store on Multi-Paxos (Lamport 2001).',
  campaign: {
    workloads: ['kv-cas', 'append'],
    roundTrips: 3,
    minimalRedundancy: [{ members: 'n1,n2' }, { members: 'all', alpha: '3' }],
  },
});
