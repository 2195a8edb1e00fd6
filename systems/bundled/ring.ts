import { createBundledSystem } from './create-system.ts';
import { operationNames } from '../resp/operations.ts';

export const ring = createBundledSystem({
  name: 'ring',
  summary:
    'A sharded store on consistent hashing (Karger et al. 1997), whose keys move as nodes join and leave.',
  operations: [...operationNames, 'locate'],
  campaign: {
    workloads: ['kv-cas', 'append', 'placement'],
    roundTrips: 2,
    needsAllNodes: () => true,
    minimalRedundancy: [{ members: 'n1,n2' }],
  },
});
