import type { Workload } from '../core/workload/workload.ts';
import { checkedByModel } from './checked-by.ts';
import { listKeyReads } from './final-reads.ts';
import { probeCollection } from './probes.ts';
import { mixReadsWith } from './rotating-keys.ts';
import { defineCase, reads, succeeds } from './smoke-cases.ts';

/**
 * Append-only lists. A read shows every append in order, so it exposes what a register would hide:
 * duplicated, lost and reordered appends.
 */
export const append: Workload = {
  name: 'append',
  summary: 'append and read on append-only lists, checked for linearizability',
  values: 'elements',
  priority: 80,
  operations: ['append', 'read'],
  generator: mixReadsWith('append'),
  finalReads: (_, history) => listKeyReads(history),
  probe: probeCollection('append'),
  smokeCases: (options) => [
    defineCase(
      'append 1, append 2, then read',
      [succeeds('append', 1), succeeds('append', 2), reads([1, 2])],
      options,
    ),
  ],
  ...checkedByModel('append-list'),
};
