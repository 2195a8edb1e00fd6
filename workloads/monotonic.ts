import type { Workload } from '../core/workload/workload.ts';
import { endless } from './generators/combinators.ts';
import { byEachWorker } from './by-each-worker.ts';
import { checkedBy } from './checked-by.ts';

const generate = { op: 'generate', value: null };
const options = { reading: 'generate', growth: 'strict' } as const;

/** Unlike a counter, a sequence may skip numbers. */
export const monotonic: Workload = {
  name: 'monotonic',
  summary: 'sequence numbers, each greater than all that were returned before it was requested',
  operations: ['generate'],
  generator: () => endless(() => generate),
  finalGenerator: ({ concurrency }) => byEachWorker([generate], concurrency),
  ...checkedBy('monotonic', () => options),
  checkerSpec: { name: 'monotonic', options, extraOptions: [] },
};
