import type { Workload } from '../core/workload.ts';
import { checkedAsSets } from './checked-by.ts';
import { listKeyReads } from './final-reads.ts';
import { probeCollection } from './probes.ts';
import { rotatingKeys } from './rotating-keys.ts';

/** Grow-only sets: the simplest test of whether acknowledged writes are kept. */
export const set: Workload = {
  name: 'set',
  summary: 'add and read on grow-only sets, checked for lost and stale elements',
  operations: ['add', 'read'],
  generator: (options) =>
    rotatingKeys(options, {
      op: ({ key }, fresh, rng) =>
        rng.float() < options.readRatio
          ? { op: 'read', key, value: null }
          : { op: 'add', key, value: fresh },
      seen: () => null,
    }),
  finalReads: (_, history) => listKeyReads(history),
  probe: probeCollection('add'),
  ...checkedAsSets(),
};
