import type { Op } from '../core/history/event.ts';
import type { Workload } from '../core/workload/workload.ts';
import { createNamedChecker } from './checked-by.ts';
import { endless, sequence } from './generators/combinators.ts';

/**
 * Enough keys to measure the balance, and few enough that each is located before and after a
 * change.
 */
const lookups = Array.from({ length: 300 }, (_, key): Op => ({ op: 'locate', key, value: null }));

/** Locates keys while nodes join and leave. Other workloads test whether the values move too. */
export const placement: Workload = {
  name: 'placement',
  summary: 'key ownership while nodes join and leave: one owner, balanced load, minimal movement',
  operations: ['locate'],
  reads: ['locate'],
  defaultFaults: ['membership'],
  generator: () => endless((rng) => rng.pick(lookups)),
  finalGenerator: () => sequence(lookups),
  checker: () => createNamedChecker('placement'),
};
