import type { Workload } from '../core/workload/workload.ts';
import { checkedAsSets } from './checked-by.ts';
import { listKeyReads } from './final-reads.ts';
import { probeCollection } from './probes.ts';
import { mixReadsWith } from './rotating-keys.ts';
import { defineCase, succeeds } from './smoke-cases.ts';

/** Grow-only sets: the simplest test of whether acknowledged writes are kept. */
export const set: Workload = {
  name: 'set',
  summary: 'add and read on grow-only sets, checked for lost and stale elements',
  values: 'elements',
  priority: 70,
  operations: ['add', 'read'],
  generator: mixReadsWith('add'),
  finalReads: (_, history) => listKeyReads(history),
  probe: probeCollection('add'),
  smokeCases: (options) => [
    defineCase(
      'add 1, add 2, then read',
      [
        succeeds('add', 1),
        succeeds('add', 2),
        { op: 'read', value: null, wanted: { result: [1, 2], isUnordered: true } },
      ],
      options,
    ),
  ],
  ...checkedAsSets(),
};
