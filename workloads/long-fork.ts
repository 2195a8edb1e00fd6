import type { OpGenerator } from '../core/workload/generator.ts';
import type { Workload, WorkloadOptions } from '../core/workload/workload.ts';
import { createNamedChecker } from './checked-by.ts';
import { listTransactionReads } from './final-reads.ts';
import { unfold } from './generators/combinators.ts';
import { probeTransaction } from './probes.ts';

/**
 * Each key is written once by a separate transaction, while other transactions read its whole
 * group.
 */
export const longFork: Workload = {
  name: 'long-fork',
  summary:
    'single writes and reads of groups of keys: all readers must see the writes in one order',
  operations: ['txn'],
  generator: generateTraffic,
  finalReads: (options, history) => listTransactionReads(history, groupSize(options)),
  probe: probeTransaction('w'),
  checker: () => createNamedChecker('long-fork'),
};

function groupSize({ keys }: WorkloadOptions): number {
  return Math.max(2, keys);
}

function generateTraffic(options: WorkloadOptions): OpGenerator {
  const size = groupSize(options);
  return unfold(0, (written, rng) => {
    if (rng.float() >= options.readRatio) {
      return [{ op: 'txn', value: [['w', written, 1]] }, written + 1];
    }
    // A fork needs two concurrent writes in a group, so readers stay with a group until the next
    // has two.
    const first = size * Math.floor(Math.max(0, written - 2) / size);
    const value = Array.from({ length: size }, (_, at) => ['r', first + at, null]);
    return [{ op: 'txn', value }, written];
  });
}
