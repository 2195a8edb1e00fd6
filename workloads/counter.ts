import type { Workload } from '../core/workload/workload.ts';
import { checkedAsCounters } from './checked-by.ts';
import { listKeyReads } from './final-reads.ts';
import { probeCounter } from './probes.ts';
import { mixReadsWith } from './rotating-keys.ts';
import { defineCase, reads, returns, succeeds } from './smoke-cases.ts';

/**
 * Counters whose increments return the new sum, which exposes an increment that took effect twice.
 */
export const counter: Workload = {
  name: 'counter',
  summary: 'increments and reads of counters, checked for linearizability or convergence',
  priority: 60,
  operations: ['add-and-get', 'read'],
  generator: mixReadsWith('add-and-get', { value: 1, isPreserved: true }),
  finalReads: (_, history) => listKeyReads(history),
  probe: probeCounter,
  smokeCases(options) {
    // The result of an increment may be only one replica's view, or no sum at all if it is queued.
    const isConvergent = options.checkerOptions?.staleReads === 'allow';
    const increments = [1, 2].map((sum) =>
      isConvergent ? succeeds('add-and-get', 1) : returns('add-and-get', 1, sum),
    );
    return [
      defineCase('increment, increment again, then read', [...increments, reads(2)], options),
    ];
  },
  ...checkedAsCounters(),
};
