import { createBundledSystem } from './create-system.ts';

export const primaryBackup = createBundledSystem({
  name: 'primary-backup',
  summary:
    'A key-value store on primary-backup replication with view changes (Oki and Liskov 1988).',
  campaign: {
    workloads: ['kv-cas', 'bank'],
    roundTrips: 3,
    minimalRedundancy: [{ keepEntries: '0', snapshotEntries: '10', snapshotChunk: '100' }],
  },
});
