import type { Json } from '../../../core/json.ts';
import type { Mutation } from './history-options.ts';
import type { SimulatedOperation } from './simulated.ts';

type Mutate = (operations: readonly SimulatedOperation[], at: number) => boolean;

/**
 * Changes one result so that real-time order alone makes the history invalid, without consulting a
 * checker. Operations must be in invocation order. Throws if no operation is suitable.
 */
export function mutate(
  mutation: Mutation,
  operations: readonly SimulatedOperation[],
  at: number,
): void {
  if (mutations[mutation](operations, at)) return;
  throw new Error(
    `expected a place for the mutation ${mutation}, found none; take a longer history or another seed`,
  );
}

const mutations: Record<Mutation, Mutate> = {
  'stale-read': staleRead,
  fifo: (operations, at) => swapTakes(operations, at, isFifoPair),
  lifo: (operations, at) => swapTakes(operations, at, isLifoPair),
  'dup-deq': takeTwice,
  flip: flipContains,
  'lost-append': loseAppend,
};

/** Yields indexes from the fraction `at` to the end, then backwards from there to the start. */
function* indexesFrom(at: number, length: number): Generator<number> {
  const from = Math.floor(length * at);
  for (let index = from; index < length; index++) yield index;
  for (let index = from - 1; index >= 0; index--) yield index;
}

interface WriteInterval {
  readonly value: Json;
  readonly calledAtNs: number;
  readonly returnedAtNs: number;
  readonly isKnown: boolean;
}

/**
 * Creates a stale read: a completed write of another value lies strictly between the read and every
 * write that it could have seen of the returned value.
 */
function staleRead(operations: readonly SimulatedOperation[], at: number): boolean {
  const writes = writesByKey(operations);
  for (const index of indexesFrom(at, operations.length)) {
    const read = operations[index];
    if (read?.op !== 'read' || read.phase !== 'ok') continue;
    const before = (writes.get(read.key) ?? []).filter(
      (each) => each.calledAtNs < read.returnedAtNs,
    );
    const between = before
      .filter((each) => each.isKnown && each.returnedAtNs < read.calledAtNs)
      .sort((one, other) => other.calledAtNs - one.calledAtNs)
      .slice(0, 5);
    const lastReturn = new Map<Json, number>();
    for (const { value, returnedAtNs } of before) {
      lastReturn.set(value, Math.max(lastReturn.get(value) ?? -1, returnedAtNs));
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

function writesByKey(
  operations: readonly SimulatedOperation[],
): Map<number | null, WriteInterval[]> {
  const writes = new Map<number | null, WriteInterval[]>();
  for (const { op, key, input, phase, calledAtNs, returnedAtNs } of operations) {
    if (op !== 'write' && (op !== 'cas' || phase === 'fail')) continue;
    const isKnown = phase === 'ok';
    const write = {
      value: op === 'write' ? input : ((input as Json[])[1] ?? null),
      calledAtNs,
      returnedAtNs: isKnown ? returnedAtNs : Infinity,
      isKnown,
    };
    const list = writes.get(key);
    if (list === undefined) writes.set(key, [write]);
    else list.push(write);
  }
  return writes;
}

/**
 * Returns the most recently written value among those whose writes all completed before `write`
 * began.
 */
function latestBefore(lastReturn: ReadonlyMap<Json, number>, write: WriteInterval): Json {
  let best: Json = null;
  let bestNs = -Infinity;
  for (const [value, returnedAtNs] of lastReturn) {
    if (value === write.value || returnedAtNs >= write.calledAtNs) continue;
    if (returnedAtNs > bestNs) {
      best = value;
      bestNs = returnedAtNs;
    }
  }
  return best;
}

interface Pair {
  readonly firstPut: SimulatedOperation;
  readonly secondPut: SimulatedOperation;
  readonly firstTake: SimulatedOperation;
  readonly secondTake: SimulatedOperation;
}

/** Whether two sequential puts are followed by their sequential takes in the same order. */
function isFifoPair({ firstPut, secondPut, firstTake, secondTake }: Pair): boolean {
  return (
    firstPut.returnedAtNs < secondPut.calledAtNs &&
    firstTake.returnedAtNs < secondTake.calledAtNs &&
    secondPut.returnedAtNs < firstTake.calledAtNs
  );
}

/** Like `isFifoPair`, with the takes in reverse order. */
function isLifoPair({ firstPut, secondPut, firstTake, secondTake }: Pair): boolean {
  return (
    secondPut.returnedAtNs < firstTake.calledAtNs &&
    firstTake.returnedAtNs < secondTake.calledAtNs &&
    secondPut.returnedAtNs < firstPut.calledAtNs &&
    firstPut.returnedAtNs < firstTake.calledAtNs
  );
}

/** Swaps the results of two takes. */
function swapTakes(
  operations: readonly SimulatedOperation[],
  at: number,
  fits: (pair: Pair) => boolean,
): boolean {
  const puts = new Map<Json, SimulatedOperation>();
  for (const operation of operations) {
    if (isPut(operation) && operation.phase === 'ok') puts.set(operation.input, operation);
  }
  const takes = operations.filter((each) => hasTaken(each) && puts.has(each.output));
  for (const index of indexesFrom(at, takes.length)) {
    const firstTake = takes[index];
    for (const secondTake of takes.slice(index + 1, index + 200)) {
      if (firstTake === undefined) continue;
      const firstPut = puts.get(firstTake.output);
      const secondPut = puts.get(secondTake.output);
      if (firstPut === undefined || secondPut === undefined) continue;
      if (!fits({ firstPut, secondPut, firstTake, secondTake })) continue;
      [firstTake.output, secondTake.output] = [secondTake.output, firstTake.output];
      return true;
    }
  }
  return false;
}

function isPut({ op }: SimulatedOperation): boolean {
  return op === 'enqueue' || op === 'push';
}

function hasTaken({ op, phase, output }: SimulatedOperation): boolean {
  return (op === 'dequeue' || op === 'pop') && phase === 'ok' && output !== null;
}

/** Makes an element that was added once come out twice. */
function takeTwice(operations: readonly SimulatedOperation[], at: number): boolean {
  const takes = operations.filter(hasTaken);
  const index = Math.floor(takes.length * at);
  const take = takes[index];
  const another = takes[index + 1];
  if (take === undefined || another === undefined) return false;
  another.output = take.output;
  return true;
}

/** Inverts a set membership result that only one completed update can explain. */
function flipContains(operations: readonly SimulatedOperation[], at: number): boolean {
  const updates = operations.filter(({ op }) => op === 'add' || op === 'remove');
  const changes = Map.groupBy(updates, ({ input }) => input);
  const end = (each: SimulatedOperation): number =>
    each.phase === 'ok' ? each.returnedAtNs : Infinity;
  for (const index of indexesFrom(at, operations.length)) {
    const read = operations[index];
    if (read?.op !== 'contains' || read.phase !== 'ok') continue;
    const all = changes.get(read.input) ?? [];
    const last = all
      .filter((each) => end(each) < read.calledAtNs)
      .sort((one, other) => other.calledAtNs - one.calledAtNs)[0];
    if (last === undefined) continue;
    const isContested = all.some(
      (each) =>
        each.op !== last.op && each.calledAtNs < read.returnedAtNs && end(each) > last.calledAtNs,
    );
    if (isContested) continue;
    read.output = [read.input, last.op !== 'add'];
    return true;
  }
  return false;
}

/** Removes the second-to-last element from a read of a list with at least four. */
function loseAppend(operations: readonly SimulatedOperation[], at: number): boolean {
  for (const { phase, output } of operations.slice(Math.floor(operations.length * at))) {
    if (phase !== 'ok') continue;
    const steps = output as unknown as readonly (readonly [string, number, number[]])[];
    const read = steps.find(([action, , list]) => action === 'r' && list.length > 3);
    if (read === undefined) continue;
    const [, key, list] = read;
    if (steps.some(([action, other]) => action === 'append' && other === key)) continue;
    list.splice(list.length - 2, 1);
    return true;
  }
  return false;
}
