import type { DatabaseFinding } from './finding.ts';

const product = 'Patroni 3.0';

export const patroniFindings: readonly DatabaseFinding[] = [
  {
    name: 'patroni-split-brain',
    product,
    anomaly: 'split brain',
    summary:
      'Without a watchdog, the primary keeps committing while its Patroni hangs and a standby takes over.',
    source: 'https://access.crunchydata.com/documentation/patroni/latest/watchdog',
    // The pause must outlast the lease of 20 s, and the promotion after it.
    run: 'set --system patroni --rate 30 --read-ratio 0 --nemesis hang --nemesis-interval 50s --time 62s',
    trigger: '--set synchronous_mode=off',
    cure: '--set synchronous_mode=strict',
  },
];
