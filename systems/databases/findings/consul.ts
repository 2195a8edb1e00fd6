import type { DatabaseFinding } from './finding.ts';

export const consulFindings: readonly DatabaseFinding[] = [
  {
    name: 'consul-stale-reads',
    product: 'Consul 1.7',
    anomaly: 'stale read',
    summary: 'In stale mode, a follower serves reads before it has applied acknowledged writes.',
    source: 'https://developer.hashicorp.com/consul/api-docs/features/consistency',
    run: 'register --system consul --nemesis none --ops 300 --keys 1 --concurrency 3 --read-ratio 0.8',
    trigger: '--set reads=stale',
    cure: '--set reads=consistent',
  },
];
