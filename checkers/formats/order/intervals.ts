import { sortIndexes } from './sort-indexes.ts';

/** Undefined if the file does not name clients. */
export type Client = string | number | boolean | undefined;

/** The times during which operations were open. Operations are numbered in the order of the file. */
export interface Intervals {
  readonly startsNs: Float64Array;
  /** Infinity if the operation never returned. */
  readonly endsNs: Float64Array;
  getClient(operation: number): Client;
  getKey(operation: number): string | number | undefined;
}

/**
 * Orders the starts and ends of operations by time. Operations of different clients overlap if one
 * ends when the other starts, as in Porcupine. A sequential client's own operations do not.
 *
 * If several clients of one key end an operation and start the next at the same time, no order of events
 * expresses both rules. All but one of these clients then overlap with themselves, which cannot cause
 * a false violation. `onTie` is told which case applies.
 *
 * The result has each number twice, first for the start and then for the end, or once if the operation
 * never returned.
 */
export function orderIntervals(
  intervals: Intervals,
  onTie: (isExact: boolean) => void,
): Int32Array {
  const { startsNs, endsNs } = intervals;
  const starts = sortIndexes(sortIndexes(listInFileOrder(intervals), endsNs), startsNs);
  const byEnd = sortIndexes(starts.slice(), endsNs);
  const ends = byEnd.subarray(0, byEnd.findLastIndex((each) => endsNs[each] !== Infinity) + 1);
  const getStart = (place: number): number =>
    place < starts.length ? (startsNs[starts[place] as number] as number) : Infinity;
  const getEnd = (place: number): number =>
    place < ends.length ? (endsNs[ends[place] as number] as number) : Infinity;
  // Only ties within one client need this, and most files have none.
  let sequential: ((client: Client) => boolean) | undefined;
  const isSequential = (client: Client): boolean =>
    (sequential ??= findSequentialClients(intervals, starts))(client);
  const order = new Int32Array(starts.length + ends.length);
  let nextStart = 0;
  let nextEnd = 0;
  while (nextStart + nextEnd < order.length) {
    const now = Math.min(getStart(nextStart), getEnd(nextEnd));
    const firstStart = nextStart;
    const firstEnd = nextEnd;
    while (nextStart < starts.length && getStart(nextStart) === now) nextStart++;
    while (nextEnd < ends.length && getEnd(nextEnd) === now) nextEnd++;
    const position = firstStart + firstEnd;
    // At most times, a single operation starts or ends.
    if (nextStart + nextEnd === position + 1) {
      order[position] = (nextStart > firstStart ? starts[firstStart] : ends[firstEnd]) as number;
      continue;
    }
    const starting = Array.from(starts.subarray(firstStart, nextStart));
    const ending = Array.from(ends.subarray(firstEnd, nextEnd));
    const tied = starting.length === 0 || ending.length === 0 ? [] : [...ending, ...starting];
    const chains = chooseChains(intervals, [...new Set(tied)], isSequential, onTie);
    const isUnchained = (operation: number): boolean => !chains.has(intervals.getClient(operation));
    const chained = [...chains.values()]
      .flat()
      .flatMap((each) => (endsNs[each] === startsNs[each] ? [each, each] : each));
    order.set(starting.filter(isUnchained).concat(chained, ending.filter(isUnchained)), position);
  }
  return order;
}

function listInFileOrder({ startsNs }: Intervals): Int32Array {
  const operations = new Int32Array(startsNs.length);
  for (let operation = 0; operation < operations.length; operation++)
    operations[operation] = operation;
  return operations;
}

/**
 * Takes the operations that start or end at one time, and selects the sequential clients with several
 * of them whose order can be kept. Keys are checked separately, so only clients that share one conflict.
 */
function chooseChains(
  intervals: Intervals,
  tied: readonly number[],
  isSequential: (client: Client) => boolean,
  onTie: (isExact: boolean) => void,
): ReadonlyMap<Client, readonly number[]> {
  const chains = new Map<Client, readonly number[]>();
  const usedKeys = new Set<string | number | undefined>();
  for (const [client, chain] of Map.groupBy(tied, (operation) => intervals.getClient(operation))) {
    if (chain.length === 1 || !isSequential(client)) continue;
    const keys = chain.map((operation) => intervals.getKey(operation));
    const isExact = !keys.some((key) => usedKeys.has(key));
    onTie(isExact);
    if (!isExact) continue;
    chains.set(client, chain);
    for (const key of keys) usedKeys.add(key);
  }
  return chains;
}

/**
 * A client is sequential if none of its operations starts before an earlier one ends. The order of
 * instantaneous operations at the same time is that of the file, if the file has the client's
 * operations in order.
 */
function findSequentialClients(
  intervals: Intervals,
  byStart: Int32Array,
): (client: Client) => boolean {
  const getStartNs = (operation: number): number => intervals.startsNs[operation] as number;
  const getEndNs = (operation: number): number => intervals.endsNs[operation] as number;
  const unordered = findClients(
    intervals,
    listInFileOrder(intervals),
    (previous, next) => getStartNs(next) < getStartNs(previous),
  );
  const concurrent = findClients(intervals, byStart, (previous, next) => {
    const startNs = getStartNs(previous);
    const endNs = getEndNs(previous);
    if (endNs === Infinity) return startNs === getStartNs(next);
    if (getStartNs(next) < endNs) return true;
    return startNs === getEndNs(next) && unordered.has(intervals.getClient(next));
  });
  return (client) => client !== undefined && !concurrent.has(client);
}

/** The clients with two consecutive operations that match. */
function findClients(
  intervals: Intervals,
  operations: Int32Array,
  matches: (previous: number, next: number) => boolean,
): ReadonlySet<Client> {
  const latest = new Map<Client, number>();
  const found = new Set<Client>();
  for (const operation of operations) {
    const client = intervals.getClient(operation);
    const previous = latest.get(client);
    if (previous !== undefined && matches(previous, operation)) found.add(client);
    latest.set(client, operation);
  }
  return found;
}
