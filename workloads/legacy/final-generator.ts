import { atRest } from '../../checkers/dht.ts';
import { type Op, isFaultEvent } from '../../core/event.ts';
import type { OpGenerator } from '../../core/generator.ts';
import type { History } from '../../core/history.ts';
import type { Workload, WorkloadOptions } from '../../core/workload.ts';
import { byEachWorker } from '../by-each-worker.ts';
import { none } from '../generators/combinators.ts';
import { readRecentKeys } from './recent-keys.ts';

/** The approximate number of final reads of a hash table's recent keys, by all clients together. */
const maxDhtReads = 4000;

/**
 * Creates the generator of the reads that end a run, in the fixed order that plans saved by older
 * versions (`legacyFinalReads`) need to reproduce their histories. It must never change.
 */
export function createLegacyFinalGenerator(
  workload: Workload,
  options: WorkloadOptions,
  history: History,
): OpGenerator {
  if (workload.finalGenerator !== undefined) return workload.finalGenerator(options, history);
  if (workload.finalReads === undefined) return none;
  const { keys, concurrency } = options;
  switch (workload.name) {
    case 'long-fork':
    case 'write-skew':
      return none;
    case 'bank': {
      const accounts = Array.from({ length: Math.max(keys, 2) }, (_, account) => account);
      return byEachWorker([{ op: 'read-accounts', value: accounts }], concurrency);
    }
    case 'txn-list-append':
    case 'txn-rw-register': {
      const read = (key: number): Op => ({ op: 'txn', value: [['r', key, null]] });
      return byEachWorker(listTransactionKeys(history).slice(-keys).map(read), concurrency);
    }
    case 'dht': {
      const recent = Math.max(keys, Math.floor(maxDhtReads / 2 / concurrency));
      return markAtRest(readRecentKeys({ ...options, keys: recent }, history, workload.reads));
    }
    default:
      return readRecentKeys(options, history, workload.reads);
  }
}

/** Lists the keys of all transactions, most recently used last. */
function listTransactionKeys(history: History): readonly number[] {
  const keys = new Set<number>();
  for (const event of history.events()) {
    if (isFaultEvent(event) || event.phase !== 'invoke') continue;
    for (const [, key] of event.value as readonly (readonly [string, number])[]) {
      keys.delete(key);
      keys.add(key);
    }
  }
  return [...keys];
}

/** Marks each operation as issued at rest, so that the checker may expect more of it. */
function markAtRest(inner: OpGenerator): OpGenerator {
  const self: OpGenerator = {
    next(context) {
      const next = inner.next(context);
      if (next.kind === 'done') return next;
      const then = markAtRest(next.then);
      if (next.kind === 'pending') return { ...next, then };
      const op: Op = { ...next.draw.op, value: atRest };
      return { ...next, draw: { ...next.draw, op }, then };
    },
    update(event) {
      const after = inner.update(event);
      return after === inner ? self : markAtRest(after);
    },
  };
  return self;
}
