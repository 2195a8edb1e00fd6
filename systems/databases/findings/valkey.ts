import type { DatabaseFinding } from './finding.ts';

export const valkeyFindings: readonly DatabaseFinding[] = [
  {
    name: 'valkey-failover-loses-writes',
    product: 'Valkey 9.1 in cluster mode',
    anomaly: 'lost writes',
    summary: 'A replica is promoted without the last writes that its primary acknowledged.',
    source: 'https://valkey.io/topics/cluster-spec/#write-safety',
    run: 'set --system valkey-cluster --read-ratio 0 --rate 100 --nemesis failover --nemesis-interval 3s --time 4s',
    trigger: '--set wait=0',
    cure: '--set wait=1',
  },
];
