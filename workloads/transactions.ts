import type { OpGenerator } from '../core/generator.ts';
import type { Json } from '../core/json.ts';
import type { Workload, WorkloadOptions } from '../core/workload.ts';
import { checkedBy, getConsistencyOption } from './checked-by.ts';
import { listTransactionReads } from './final-reads.ts';
import { unfold } from './generators/combinators.ts';
import { probeTransaction } from './probes.ts';

/** `["r", key, null]`, `["append", key, element]` or `["w", key, value]`. */
type MicroOp = readonly [does: string, key: number, value: Json];

interface Slot {
  readonly key: number;
  /** The number of micro-operations that have used the key. */
  readonly used: number;
  readonly written: number;
}

interface State {
  readonly slots: readonly Slot[];
  readonly nextKey: number;
}

const maxMicroOps = 4;

/**
 * Creates a workload of transactions with up to four reads and writes or appends. No key gets the
 * same value twice.
 */
function transactions(
  writing: 'append' | 'w',
): Pick<
  Workload,
  'operations' | 'generator' | 'finalReads' | 'probe' | 'dialect' | 'defaultFaults'
> {
  return {
    operations: ['txn'],
    dialect: 'any',
    defaultFaults: ['partition', 'pause'],
    generator: (options) => generateTransactions(writing, options),
    finalReads: (_, history) => listTransactionReads(history),
    probe: probeTransaction(writing),
  };
}

function fresh(key: number): Slot {
  return { key, used: 0, written: 0 };
}

function generateTransactions(writing: string, options: WorkloadOptions): OpGenerator {
  const unused = Array.from({ length: options.keys }, (_, key) => fresh(key));
  return unfold<State>({ slots: unused, nextKey: options.keys }, (state, rng) => {
    const parts: MicroOp[] = [];
    const slots = [...state.slots];
    for (let left = rng.int(1, maxMicroOps); left > 0; left--) {
      const at = rng.int(0, slots.length - 1);
      const isRead = rng.float() < options.readRatio;
      const { key, used, written } = slots[at] as Slot;
      parts.push(isRead ? ['r', key, null] : [writing, key, written + 1]);
      slots[at] = { key, used: used + 1, written: written + (isRead ? 0 : 1) };
    }
    return [{ op: 'txn', value: parts }, retired({ ...state, slots }, options)];
  });
}

/** Replaces keys that were used often, so that lists stay short. */
function retired({ slots, nextKey }: State, { opsPerKey }: WorkloadOptions): State {
  let next = nextKey;
  const kept = slots.map((slot) => (slot.used < opsPerKey ? slot : fresh(next++)));
  return { slots: kept, nextKey: next };
}

export const txnListAppend: Workload = {
  ...transactions('append'),
  name: 'txn-list-append',
  summary: 'transactions that append to lists and read them, checked against an isolation level',
  ...checkedBy('list-append', getConsistencyOption),
};

export const txnRwRegister: Workload = {
  ...transactions('w'),
  name: 'txn-rw-register',
  summary: 'transactions that write registers and read them, checked against an isolation level',
  ...checkedBy('rw-register', getConsistencyOption),
};
