import { isFaultEvent } from '../core/history/event.ts';
import type { Rng } from '../core/math/rng.ts';
import type { OpGenerator } from '../core/workload/generator.ts';
import type { Json } from '../core/json.ts';
import type { Workload, WorkloadOptions } from '../core/workload/workload.ts';
import { checkedBy, getConsistencyOption } from './checked-by.ts';
import { listTransactionReads } from './final-reads.ts';
import { probeTransaction } from './probes.ts';
import { defineCase, returns } from './smoke-cases.ts';
import { type Sampler, countAcknowledgment, createSampler, sampleUpdate } from './write-once.ts';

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
  // No append hides the loss of another, and a single object has no other key.
  const isPreserving = writing === 'w' && options.opsPerKey !== Infinity;
  const from = (state: State, sampler: Sampler): OpGenerator => {
    const self: OpGenerator = {
      next(context) {
        const [parts, after] = drawTransaction(state, context.rng, writing, options);
        const at = isPreserving ? parts.findIndex(isWrite) : -1;
        const sample = at < 0 ? { isSelected: false, sampler } : sampleUpdate(sampler, context);
        const value = sample.isSelected ? parts.with(at, [writing, after.nextKey, 1]) : parts;
        const nextKey = after.nextKey + (sample.isSelected ? 1 : 0);
        const then = from({ ...after, nextKey }, sample.sampler);
        return { kind: 'op', draw: { op: { op: 'txn', value } }, then };
      },
      update(event) {
        if (!isPreserving || isFaultEvent(event) || event.phase !== 'ok') return self;
        const isUpdate = Array.isArray(event.value) && event.value.some(isWrite);
        return isUpdate ? from(state, countAcknowledgment(sampler, event)) : self;
      },
    };
    return self;
  };
  return from({ slots: unused, nextKey: options.keys }, createSampler(options.concurrency));
}

function isWrite(part: unknown): boolean {
  return Array.isArray(part) && part[0] === 'w';
}

function drawTransaction(
  state: State,
  rng: Rng,
  writing: string,
  options: WorkloadOptions,
): readonly [readonly MicroOp[], State] {
  const parts: MicroOp[] = [];
  const slots = [...state.slots];
  for (let left = rng.int(1, maxMicroOps); left > 0; left--) {
    const at = rng.int(0, slots.length - 1);
    const isRead = rng.float() < options.readRatio;
    const { key, used, written } = slots[at] as Slot;
    parts.push(isRead ? ['r', key, null] : [writing, key, written + 1]);
    slots[at] = { key, used: used + 1, written: written + (isRead ? 0 : 1) };
  }
  return [parts, retired({ ...state, slots }, options)];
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
  values: 'elements',
  priority: 10,
  isAlternative: true,
  smokeCases(options) {
    const withRead = (result: Json): Json => [
      ['append', 0, 1],
      ['r', 0, result],
    ];
    const step = returns('txn', withRead(null), withRead([1]));
    return [defineCase('append 1 and read, in one transaction', [step], options)];
  },
  ...checkedBy('list-append', getConsistencyOption),
};

export const txnRwRegister: Workload = {
  ...transactions('w'),
  name: 'txn-rw-register',
  summary: 'transactions that write registers and read them, checked against an isolation level',
  values: 'items',
  priority: 20,
  // `txn` may work on registers, on lists or on both.
  isAlternative: true,
  ...checkedBy('rw-register', getConsistencyOption),
};
