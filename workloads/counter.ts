import type { Workload } from '../core/workload/workload.ts';
import { checkedAsCounters } from './checked-by.ts';
import { listKeyReads } from './final-reads.ts';
import { probeCounter } from './probes.ts';
import { mixReadsWith } from './rotating-keys.ts';

/**
 * Counters whose increments return the new sum, which exposes an increment that took effect twice.
 */
export const counter: Workload = {
  name: 'counter',
  summary: 'increments and reads of counters, checked for linearizability or convergence',
  operations: ['add-and-get', 'read'],
  generator: mixReadsWith('add-and-get', { value: 1, isPreserved: true }),
  finalReads: (_, history) => listKeyReads(history),
  probe: probeCounter,
  ...checkedAsCounters(),
};
