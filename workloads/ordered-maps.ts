import {
  type EntryRange,
  type EntryStep,
  allEntries,
  entryNames,
  entryReads,
} from '../core/history/entries.ts';
import type { Op, OpName } from '../core/history/event.ts';
import type { Json } from '../core/json.ts';
import type { Rng } from '../core/math/rng.ts';
import type { Workload } from '../core/workload/workload.ts';
import { checkedBy } from './checked-by.ts';
import { listWrittenKeys } from './final-reads.ts';
import { createScanSmokeTest, createTransactionSmokeTest } from './ordered-map-smoke-tests.ts';
import { rotatingKeys } from './rotating-keys.ts';

/** How often each operation is drawn, among the reads or among the updates. Puts keep the maps from being empty. */
const weights: Readonly<Record<OpName, number>> = {
  scan: 3,
  'get-entry': 1,
  'read-entries': 1,
  'put-entry': 6,
  'delete-entry': 1,
  'delete-range': 1,
  'txn-with-deletes': 2,
};

const maxSteps = 4;
const optionalOperations = ['get-entry', 'delete-entry', 'delete-range', 'txn-with-deletes'];

/**
 * Each key is a small ordered map, whose entries are adjacent keys of the store. Clients scan it
 * while they change it with every kind of update that they have.
 */
export const kvScan: Workload = {
  name: 'kv-scan',
  summary: 'scans of adjacent keys that are written and deleted, also by range and in transactions',
  values: 'entries',
  priority: 40,
  optional: { operations: optionalOperations, otherwise: {} },
  smokeTest: ({ clientOperations = [] }) => createScanSmokeTest(clientOperations),
  ...onOrderedMaps(['put-entry', 'scan'], optionalOperations, { op: 'scan', value: allEntries }),
};

/** The same maps for a store without scans, which reads a whole map in a transaction. */
export const kvTxn: Workload = {
  name: 'kv-txn',
  summary: 'transactions that read, write and delete keys, and must see their own updates',
  values: 'items',
  priority: 30,
  smokeTest: createTransactionSmokeTest,
  ...onOrderedMaps(['txn-with-deletes', 'read-entries'], [], { op: 'read-entries', value: null }),
};

function onOrderedMaps(
  required: readonly OpName[],
  optional: readonly OpName[],
  finalRead: Op,
): Omit<Workload, 'name' | 'summary'> {
  const operations = [...required, ...optional];
  const reads = operations.filter((op) => entryReads.includes(op));
  return {
    operations,
    reads,
    generator(options) {
      const { clientOperations = [], readRatio } = options;
      const offered = [...required, ...optional.filter((op) => clientOperations.includes(op))];
      const weighted = offered.flatMap((op) => Array<OpName>(weights[op] ?? 1).fill(op));
      const weightedReads = weighted.filter((op) => reads.includes(op));
      const weightedUpdates = weighted.filter((op) => !reads.includes(op));
      return rotatingKeys(options, {
        op({ key }, fresh, rng) {
          const op = rng.pick(rng.float() < readRatio ? weightedReads : weightedUpdates);
          // Each step of a transaction needs a value of its own.
          return { op, key, value: drawArgument(op, maxSteps * fresh, rng) };
        },
      });
    },
    finalReads: (_, history) =>
      listWrittenKeys(history, ({ op, key }) =>
        key === undefined || reads.includes(op) ? [] : [key],
      ).map((written) => ({ ...written, op: { ...finalRead, key: written.key } })),
    ...checkedBy('scans'),
  };
}

function drawArgument(op: OpName, firstValue: number, rng: Rng): Json {
  switch (op) {
    case 'put-entry':
      return [rng.pick(entryNames), firstValue];
    case 'get-entry':
    case 'delete-entry':
      return rng.pick(entryNames);
    case 'scan':
      return rng.float() < 0.5 ? allEntries : drawRange(rng);
    case 'delete-range':
      return drawRange(rng);
    case 'txn-with-deletes':
      return drawSteps(firstValue, rng);
    default:
      return null;
  }
}

function drawRange(rng: Rng): EntryRange {
  const first = rng.int(0, entryNames.length - 1);
  const last = rng.int(first, entryNames.length - 1);
  return { first: entryNames[first] as string, last: entryNames[last] as string };
}

/** A transaction keeps to two entries, so that its steps often depend on each other. */
function drawSteps(firstValue: number, rng: Rng): readonly EntryStep[] {
  const names = [rng.pick(entryNames), rng.pick(entryNames)];
  const length = rng.int(2, maxSteps);
  const steps = Array.from({ length }, (_, at): EntryStep => {
    const action = rng.pick(['r', 'r', 'w', 'w', 'd'] as const);
    return [action, rng.pick(names), action === 'w' ? firstValue + at : null];
  });
  // The runner takes the success of any transaction as a sign that the cluster accepts updates.
  return steps.some(([action]) => action !== 'r') ? steps : drawSteps(firstValue, rng);
}
