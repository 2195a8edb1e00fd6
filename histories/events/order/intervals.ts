import { freeArray } from '../free-array.ts';
import { listIndexes, sortIndexes } from '../../../core/collections/sort-indexes.ts';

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
  const byEnd = sortIndexes(endsNs);
  const starts = sortIndexes(startsNs, byEnd.slice());
  const ends = byEnd.subarray(0, byEnd.findLastIndex((each) => endsNs[each] !== Infinity) + 1);
  // Only ties within one client need this, and most files have none.
  let sequential: ((client: Client) => boolean) | undefined;
  const isSequential = (client: Client): boolean =>
    (sequential ??= findSequentialClients(intervals, starts))(client);
  const orderTie = (starting: readonly number[], ending: readonly number[]): readonly number[] => {
    const tied = [...new Set([...ending, ...starting])];
    const chains = chooseChains(intervals, tied, isSequential, onTie);
    const isUnchained = (operation: number): boolean => !chains.has(intervals.getClient(operation));
    const chained = [...chains.values()]
      .flat()
      .flatMap((each) => (endsNs[each] === startsNs[each] ? [each, each] : each));
    return starting.filter(isUnchained).concat(chained, ending.filter(isUnchained));
  };
  const order = mergeEvents(intervals, starts, ends, orderTie);
  freeArray(starts);
  freeArray(byEnd);
  return order;
}

/** Merges the sorted starts and ends. `orderTie` orders those of a time that has both. */
function mergeEvents(
  { startsNs, endsNs }: Intervals,
  starts: Int32Array,
  ends: Int32Array,
  orderTie: (starting: readonly number[], ending: readonly number[]) => readonly number[],
): Int32Array {
  const order = new Int32Array(starts.length + ends.length);
  let nextStart = 0;
  let nextEnd = 0;
  while (nextStart < starts.length && nextEnd < ends.length) {
    const position = nextStart + nextEnd;
    const startNs = startsNs[starts[nextStart] as number] as number;
    const endNs = endsNs[ends[nextEnd] as number] as number;
    if (startNs !== endNs) {
      order[position] = (startNs < endNs ? starts[nextStart++] : ends[nextEnd++]) as number;
      continue;
    }
    const starting = listSimultaneous(starts, nextStart, startsNs);
    const ending = listSimultaneous(ends, nextEnd, endsNs).sort(
      (one, other) => (startsNs[one] as number) - (startsNs[other] as number),
    );
    order.set(orderTie(starting, ending), position);
    nextStart += starting.length;
    nextEnd += ending.length;
  }
  order.set(starts.subarray(nextStart), nextStart + nextEnd);
  order.set(ends.subarray(nextEnd), starts.length + nextEnd);
  return order;
}

/** The operations from a place in `sorted` on that have the same time. */
function listSimultaneous(sorted: Int32Array, from: number, times: Float64Array): number[] {
  const now = times[sorted[from] as number];
  const operations: number[] = [];
  for (let place = from; place < sorted.length && times[sorted[place] as number] === now; place++) {
    operations.push(sorted[place] as number);
  }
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
    listIndexes(intervals.startsNs),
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
