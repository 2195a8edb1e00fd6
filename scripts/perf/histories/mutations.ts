import { findMax } from '../../../core/collections/arrays.ts';
import type { Json } from '../../../core/json.ts';
import type { Mutation } from './history-options.ts';
import type { SimulatedOperation } from './simulated.ts';

/**
 * Changes one result so that real-time order alone makes the history invalid, without consulting a
 * checker. Operations must be in invocation order. Throws if no operation is suitable.
 */
export function mutate(
  mutation: Exclude<Mutation, 'alternating-reads'>,
  operations: readonly SimulatedOperation[],
  at: number,
): void {
  const apply = { fifo: swapDequeues, 'stale-read': staleRead, 'stale-version': staleVersion }[
    mutation
  ];
  if (apply(operations, at)) return;
  throw new Error(
    `expected a place for the mutation ${mutation}, found none; take a longer history or another seed`,
  );
}

/** Yields indexes from the fraction `at` to the end, then backwards from there to the start. */
function* indexesFrom(at: number, length: number): Generator<number> {
  const from = Math.floor(length * at);
  for (let index = from; index < length; index++) yield index;
  for (let index = from - 1; index >= 0; index--) yield index;
}

/**
 * Creates a stale read: a completed write of another value lies strictly between the read and every
 * write that it could have seen of the returned value.
 */
function staleRead(operations: readonly SimulatedOperation[], at: number): boolean {
  const updates = operations.filter(({ op, phase }) => op !== 'read' && phase !== 'fail');
  const writes = Map.groupBy(updates, ({ key }) => key);
  for (const index of indexesFrom(at, operations.length)) {
    const read = operations[index];
    if (read?.op !== 'read' || read.phase !== 'ok') continue;
    const before = (writes.get(read.key) ?? []).filter(
      (each) => each.calledAtNs < read.returnedAtNs,
    );
    const between = before
      .filter((each) => each.returnedAtNs < read.calledAtNs)
      .sort((one, other) => other.calledAtNs - one.calledAtNs)
      .slice(0, 5);
    const lastReturn = new Map<Json, number>();
    for (const write of before) {
      const value = getWrittenValue(write);
      lastReturn.set(value, Math.max(lastReturn.get(value) ?? -1, write.returnedAtNs));
    }
    for (const write of between) {
      const stale = latestBefore(lastReturn, write);
      if (stale === null) continue;
      read.output = stale;
      return true;
    }
  }
  return false;
}

/**
 * Returns the most recently written value among those whose writes all completed before `write`
 * began.
 */
function latestBefore(lastReturn: ReadonlyMap<Json, number>, write: SimulatedOperation): Json {
  let best: Json = null;
  let bestNs = -Infinity;
  for (const [value, returnedAtNs] of lastReturn) {
    if (value === getWrittenValue(write) || returnedAtNs >= write.calledAtNs) continue;
    if (returnedAtNs > bestNs) {
      best = value;
      bestNs = returnedAtNs;
    }
  }
  return best;
}

function getWrittenValue({ op, input }: SimulatedOperation): Json {
  return op === 'cas' ? ((input as Json[])[1] ?? null) : input;
}

/** Gives a read the result of an earlier read, although a write lies strictly between the two. */
function staleVersion(operations: readonly SimulatedOperation[], at: number): boolean {
  const findBefore = (op: string, later?: SimulatedOperation): SimulatedOperation | undefined =>
    later && operations.findLast((each) => each.op === op && each.returnedAtNs < later.calledAtNs);
  for (const index of indexesFrom(at, operations.length)) {
    const read = operations[index];
    if (read?.op !== 'read') continue;
    const earlier = findBefore('read', findBefore('write', read));
    if (earlier === undefined) continue;
    read.output = earlier.output;
    return true;
  }
  return false;
}

/**
 * Creates sequential reads after the end of a history, as if two replicas of a register disagreed.
 * They alternate between the two values with the most indeterminate updates, more often than those
 * updates can explain.
 */
export function createAlternatingReads(
  operations: readonly SimulatedOperation[],
  endNs: number,
): SimulatedOperation[] {
  const indeterminate = operations.filter(({ phase }) => phase === 'info');
  const [first, second] = [...Map.groupBy(indeterminate, getWrittenValue)]
    .map(([value, { length }]) => ({ value, updates: length }))
    .sort((one, other) => other.updates - one.updates);
  if (first === undefined || second === undefined)
    throw new Error('expected indeterminate updates of two values, found fewer; raise `crashed`');
  const process = findMax(operations.map((each) => each.process)) + 1;
  const latencyNs = 1e6;
  return Array.from({ length: 2 * (second.updates + 1) }, (_, at) => ({
    client: 0,
    process,
    op: 'read',
    key: null,
    input: null,
    calledAtNs: endNs + (2 * at + 1) * latencyNs,
    returnedAtNs: endNs + (2 * at + 2) * latencyNs,
    output: (at % 2 === 0 ? first : second).value,
    phase: 'ok',
  }));
}

/** Swaps the results of two sequential dequeues that follow their sequential enqueues. */
function swapDequeues(operations: readonly SimulatedOperation[], at: number): boolean {
  const { enqueue = [], dequeue = [] } = Object.groupBy(
    operations.filter(({ phase }) => phase === 'ok'),
    ({ op }) => op,
  );
  const puts = new Map(enqueue.map((put) => [put.input, put]));
  const takes = dequeue.filter(({ output }) => puts.has(output));
  for (const index of indexesFrom(at, takes.length)) {
    const first = takes[index] as SimulatedOperation;
    for (const second of takes.slice(index + 1, index + 200)) {
      const order = [puts.get(first.output), puts.get(second.output), first, second];
      if (!isSequential(order as SimulatedOperation[])) continue;
      [first.output, second.output] = [second.output, first.output];
      return true;
    }
  }
  return false;
}

function isSequential(all: readonly SimulatedOperation[]): boolean {
  return all.every(({ returnedAtNs }, at) => returnedAtNs < (all[at + 1]?.calledAtNs ?? Infinity));
}
