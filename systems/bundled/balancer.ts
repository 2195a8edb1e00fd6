import { createBundledSystem } from './create-system.ts';

export const balancer = createBundledSystem({
  name: 'balancer',
  summary: 'A shared-nothing service with a load balancer on each node.',
  operations: ['add', 'read'],
  campaign: {
    workloads: ['set'],
    roundTrips: 2,
    needsAllNodes: (request, { policy }) => request === 'read' || policy === 'hash',
    minimalRedundancy: [{ fall: '1', rise: '1' }],
  },
});
