import type { Checker } from '../../core/verdict/checker.ts';
import type { OpEvent } from '../../core/history/event.ts';
import { type History, operationsOf } from '../../core/history/history.ts';
import type { Json } from '../../core/json.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import {
  createEventTimeFormatter,
  createTally,
  truncateValue,
  outcomeOf,
  describeUnsupportedOps,
  createVerdict,
  inconclusive,
} from '../violations.ts';
import { valueKey, toCanonicalJson, formatValue } from '../models/value.ts';
import { type Work, runWithinLimits } from '../work.ts';

/**
 * Finds two reads of a group of keys, each written once, that saw two writes in opposite orders:
 * one saw the first write but not the second, the other the second but not the first. Parallel
 * snapshot isolation allows that, and snapshot isolation does not (Sovran et al., "Transactional
 * storage for geo-replicated systems", 2011). Reads are `read` or `txn` of `["r", key, value]`,
 * writes are `write` or `txn` of one `["w", key, value]`. A key without a write reads as null. Time
 * is n log n. After `long-fork` of Jepsen.
 */
export const longFork: Checker = {
  name: 'long-fork',
  summary: 'no two reads of a group of keys saw two writes in opposite orders',
  isIrrevocable: () => true,
  check: (history, context = {}) => runWithinLimits('long-fork', context, checkLongFork(history)),
};

/** The operations between two `yield`s, and roughly the bytes for each. */
const operationsPerSlice = 1000;
const bytesPerOperation = 300;

function* checkLongFork(history: History): Work<Verdict> {
  const operations = operationsOf(history);
  const unsupported = describeUnsupportedOps(operations, ['read', 'write', 'txn']);
  if (unsupported !== null) return inconclusive('long-fork', unsupported);
  const values = new Map<string | number, Json>();
  const groupReads: GroupRead[] = [];
  for (const [at, operation] of operations.entries()) {
    if (at % operationsPerSlice === 0) {
      yield { steps: 50 * operationsPerSlice, bytes: bytesPerOperation * operationsPerSlice };
    }
    const done = outcomeOf(operation) === 'ok';
    const event = (done ? operation.complete : undefined) ?? operation.invoke;
    const micros = parseMicroOperations(event.value);
    const problem =
      micros === null ? describeMalformed(event.value) : recordValues(values, micros, done);
    if (problem !== null) return inconclusive('long-fork', problem);
    if (done && micros?.every(({ write }) => !write) === true)
      groupReads.push(toGroupRead(event, micros));
  }
  return buildVerdict(groupReads, createEventTimeFormatter(operations));
}

interface Micro {
  readonly write: boolean;
  readonly key: Json;
  readonly value: Json;
}

/** Whether a micro-operation with this name writes. */
const spellings: ReadonlyMap<string, boolean> = new Map([
  ['r', false],
  ['read', false],
  ['w', true],
  ['write', true],
]);

/** Null if the value is neither one write nor only reads. */
function parseMicroOperations(value: Json): readonly Micro[] | null {
  if (!Array.isArray(value) || value.length === 0) return null;
  const micros = (value as readonly Json[]).map((each): Micro | null => {
    const [kind, key, its] = Array.isArray(each) ? (each as readonly Json[]) : [];
    const write = typeof kind === 'string' ? spellings.get(kind) : undefined;
    return write === undefined || key === undefined ? null : { write, key, value: its ?? null };
  });
  const known = micros.filter((each) => each !== null);
  const writes = known.filter(({ write }) => write).length;
  return known.length === micros.length && (writes === 0 || micros.length === 1) ? known : null;
}

function describeMalformed(value: Json): string {
  return `expected reads such as [["r", 1, null], ["r", 2, null]] and single writes such as [["w", 1, 1]], got ${formatValue(value)}: nothing can be concluded`;
}

/** Records the value of each key. Returns an error message if a key was written twice. */
function recordValues(
  values: Map<string | number, Json>,
  micros: readonly Micro[],
  done: boolean,
): string | null {
  for (const { write, key, value } of micros) {
    if (value === null || (!write && !done)) continue;
    const name = valueKey(key);
    const known = values.get(name);
    if (known !== undefined && valueKey(known) !== valueKey(value)) {
      return `expected each key to be written once, got ${formatValue(known)} and ${formatValue(value)} for ${formatValue(key)}: reads do not say what was unwritten`;
    }
    values.set(name, value);
  }
  return null;
}

/** A read of a group: its keys in a fixed order, and whether each had been written. */
interface GroupRead {
  readonly event: OpEvent;
  readonly group: string;
  readonly keys: readonly Json[];
  readonly seen: readonly boolean[];
  readonly count: number;
}

function toGroupRead(event: OpEvent, micros: readonly Micro[]): GroupRead {
  const named = new Map(micros.map((each) => [toCanonicalJson(each.key), each]));
  const sorted = [...named].sort(([one], [other]) => (one < other ? -1 : 1));
  const seen = sorted.map(([, { value }]) => value !== null);
  return {
    event,
    group: sorted.map(([name]) => name).join(),
    keys: sorted.map(([, { key }]) => key),
    seen,
    count: seen.filter(Boolean).length,
  };
}

function buildVerdict(groupReads: readonly GroupRead[], at: (event: OpEvent) => string): Verdict {
  const forks = createTally();
  const groups = Map.groupBy(groupReads, ({ group }) => group);
  for (const own of groups.values()) {
    for (const [one, other] of findForks(own)) {
      const [first, second] = [findMissedKey(one, other), findMissedKey(other, one)].map(
        formatValue,
      );
      forks.add({
        severity: 0,
        message:
          `process ${one.event.process} saw the write of ${second} but not that of ${first} at ${at(one.event)}, and ` +
          `process ${other.event.process} saw the opposite at ${at(other.event)}`,
        events: [one.event, other.event].sort((a, b) => a.index - b.index),
        evidence: {
          reads: [one, other].map(({ event }) => truncateValue(event.value)),
          index: one.event.index,
          otherIndex: other.event.index,
        },
      });
    }
  }
  const partial = groupReads.filter(({ seen, count }) => count > 0 && count < seen.length).length;
  return createVerdict({
    checker: 'long-fork',
    violations: { forks },
    inconclusiveReasons: groupReads.length === 0 ? ['no read of several keys succeeded'] : [],
    validSummary: `${groupReads.length} reads of ${groups.size} groups, and no two of them saw two writes in opposite orders`,
    details: { reads: groupReads.length, groups: groups.size, sawSomeButNotAll: partial },
  });
}

/**
 * Without a fork, the reads can be sorted so that each one saw all writes that the one before it
 * saw. So it is enough to compare neighbors in the order of the number of writes that they saw.
 */
function* findForks(groupReads: readonly GroupRead[]): Generator<readonly [GroupRead, GroupRead]> {
  const sorted = groupReads.toSorted((one, other) => one.count - other.count);
  for (const [place, larger] of sorted.entries()) {
    const smaller = sorted[place - 1];
    if (smaller === undefined || smaller.seen.every((seen, key) => !seen || larger.seen[key])) {
      continue;
    }
    yield [smaller, larger];
  }
}

/** A key that the other read saw as written and this one did not. */
function findMissedKey(one: GroupRead, other: GroupRead): Json {
  return one.keys[one.seen.findIndex((seen, key) => !seen && other.seen[key])] ?? null;
}
