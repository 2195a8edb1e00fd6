import type { Op } from '../core/history/event.ts';
import type { Rng } from '../core/math/rng.ts';
import type { Workload } from '../core/workload/workload.ts';
import { checkedBy, getConsistencyOption } from './checked-by.ts';
import { listTransactionReads } from './final-reads.ts';
import { unfold } from './generators/combinators.ts';
import { probeTransaction } from './probes.ts';

/** Every transaction writes a new key, so the final reads take several at a time. */
const keysPerFinalRead = 8;

/**
 * Two transactions read the same two new keys, and each writes one of them. If both commit and neither saw the other's
 * write, that is G2-item: snapshot isolation allows it, serializability does not.
 */
export const writeSkew: Workload = {
  name: 'write-skew',
  summary: 'pairs of transactions that read two keys and write one each: one must see the other',
  operations: ['txn'],
  generator: () => unfold(0, drawWriter),
  finalReads: (_, history) => listTransactionReads(history, keysPerFinalRead),
  probe: probeTransaction('w'),
  ...checkedBy('rw-register', getConsistencyOption),
};

function drawWriter(key: number, rng: Rng): [Op, nextKey: number] {
  const first = key - (key % 2);
  // A key of an earlier pair as well: where one of each pair is aborted, no other read finds a value.
  const earlier = first === 0 ? [] : [rng.int(0, first - 1)];
  const reads = [first, first + 1, ...earlier].map((each) => ['r', each, null]);
  return [{ op: 'txn', value: [...reads, ['w', key, 1]] }, key + 1];
}
