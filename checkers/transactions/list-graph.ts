import { type DependencyGraph, type GraphBuilder, createGraphBuilder } from './dependency-graph.ts';
import type { Lists } from './list-values.ts';
import { addProcessOrder, addRealTimeOrder } from './order-edges.ts';
import { type Transactions, micro } from './transaction.ts';
import { type VersionOrder, noTransaction } from './version-order.ts';

/** A list-append history with its inferred version order. */
export interface ListHistory {
  readonly transactions: Transactions;
  readonly lists: Lists;
  readonly versions: VersionOrder;
}

/** Builds the dependency graph of a list-append history, with data, process and real-time edges. */
export function buildListGraph(
  history: ListHistory,
  assumed: readonly WriteOrder[],
): DependencyGraph {
  const builder = createGraphBuilder(history.transactions.count);
  addWrites(builder, history.versions);
  for (const [earlier, later] of assumed) builder.add(earlier, later, 'ww');
  const readers = indexReaders(history);
  addReads(builder, history, readers);
  addAntiDependencies(builder, history, readers);
  addProcessOrder(builder, history.transactions);
  addRealTimeOrder(builder, history.transactions);
  return builder.build();
}

/**
 * Adds ww edges between consecutive elements, and from the last observed element to unobserved
 * ones.
 */
function addWrites(builder: GraphBuilder, { start, order, writer, unseen }: VersionOrder): void {
  unseen.forEach((after, key) => {
    const first = start[key] ?? 0;
    const end = start[key + 1] ?? 0;
    for (let at = first + 1; at < end; at++) {
      builder.add(writer[order[at - 1] ?? 0] ?? 0, writer[order[at] ?? 0] ?? 0, 'ww');
    }
    if (end === first) return;
    const last = writer[order[end - 1] ?? 0] ?? 0;
    for (const element of after) builder.add(last, writer[element] ?? 0, 'ww');
  });
}

/** Two transactions that appended to the same key. */
export type WriteOrder = readonly [earlier: number, later: number];

/**
 * Among the transactions whose appends to a key no read observed, puts the one first that read the
 * key's last version. A second such reader is a lost update, and needs no order.
 */
export function orderUnobservedWrites(history: ListHistory): WriteOrder[] {
  const { start, writer, unseen } = history.versions;
  const { first, readers } = indexReaders(history);
  return unseen.flatMap((elements, key) => {
    const writers = new Set(elements.map((element) => writer[element] ?? 0));
    const place = (start[key + 1] ?? 0) + key;
    const updater = readers.subarray(first[place], first[place + 1]).find((at) => writers.has(at));
    if (updater === undefined) return [];
    writers.delete(updater);
    return [...writers].map((other): WriteOrder => [updater, other]);
  });
}

/**
 * The readers of each version: those of version `v` of a key are in `readers` from
 * `first[start[key] + key + v]` on, because a key has one version more than elements.
 */
interface Readers {
  readonly first: Uint32Array;
  readonly readers: Uint32Array;
}

function indexReaders({ transactions, versions }: ListHistory): Readers {
  const { microKind, microKey, microValue, keys } = transactions;
  const first = new Uint32Array(versions.order.length + keys.length + 1);
  const placeOf = (each: number): number | null => {
    if (microKind[each] !== micro.read) return null;
    const version = versions.versionOf(microValue[each] ?? 0);
    const key = microKey[each] ?? 0;
    return version === null ? null : (versions.start[key] ?? 0) + key + version;
  };
  for (let each = 0; each < microKind.length; each++) {
    const place = placeOf(each);
    if (place !== null) first[place + 1] = (first[place + 1] ?? 0) + 1;
  }
  for (let place = 1; place < first.length; place++) {
    first[place] = (first[place] ?? 0) + (first[place - 1] ?? 0);
  }
  const readers = new Uint32Array(first.at(-1) ?? 0);
  const next = first.slice();
  forEachMicroOperation(transactions, (transaction, each) => {
    const place = placeOf(each);
    if (place === null) return;
    const at = next[place] ?? 0;
    next[place] = at + 1;
    readers[at] = transaction;
  });
  return { first, readers };
}

/** Adds wr edges from the writer of a list's last element to its readers. */
function addReads(builder: GraphBuilder, history: ListHistory, { first, readers }: Readers): void {
  const { start, order, writer } = history.versions;
  for (let key = 0; key < history.transactions.keys.length; key++) {
    for (let at = start[key] ?? 0; at < (start[key + 1] ?? 0); at++) {
      const by = writer[order[at] ?? 0] ?? 0;
      const place = at + key + 1;
      const end = first[place + 1] ?? 0;
      for (let each = first[place] ?? 0; each < end; each++) {
        builder.add(by, readers[each] ?? 0, 'wr');
      }
    }
  }
  addStrayReads(builder, history);
}

/**
 * A list that contradicts the order of its key still proves that its last element had been
 * appended.
 */
function addStrayReads(builder: GraphBuilder, history: ListHistory): void {
  const { transactions, versions } = history;
  forEachMicroOperation(transactions, (transaction, each) => {
    if (transactions.microKind[each] !== micro.read) return;
    if (versions.versionOf(transactions.microValue[each] ?? 0) !== null) return;
    const by = versions.writer[findLastObserved(history, each) ?? -1] ?? noTransaction;
    if (by !== noTransaction) builder.add(by, transaction, 'wr');
  });
}

/** Returns the last committed element that a read observed, or null. */
export function findLastObserved(
  { transactions, lists, versions }: ListHistory,
  each: number,
): number | null {
  const read = transactions.microValue[each] ?? 0;
  const version = versions.versionOf(read);
  if (version === 0) return null;
  const start = versions.start[transactions.microKey[each] ?? 0] ?? 0;
  if (version !== null) return versions.order[start + version - 1] ?? null;
  const elements = lists.sequences[lists.readSequence[read] ?? -1]?.elements ?? [];
  const isCommitted = (element: number): boolean =>
    versions.committed[versions.writer[element] ?? noTransaction] === 1;
  return elements.slice(0, lists.readLength[read]).findLast(isCommitted) ?? null;
}

/** Adds rw edges (anti-dependencies) from a list's readers to the writer of the next element. */
function addAntiDependencies(
  builder: GraphBuilder,
  { transactions, versions }: ListHistory,
  { first, readers }: Readers,
): void {
  const { start, order, writer, unseen } = versions;
  for (let key = 0; key < transactions.keys.length; key++) {
    const begin = start[key] ?? 0;
    const end = start[key + 1] ?? 0;
    for (let at = begin; at <= end; at++) {
      const own = readers.subarray(first[at + key] ?? 0, first[at + key + 1] ?? 0);
      const before = at === begin ? noTransaction : (writer[order[at - 1] ?? 0] ?? noTransaction);
      // A reader that appended the version itself has a ww edge to the next one already.
      const missed = own.filter((reader) => reader !== before);
      const next = at < end ? [order[at] ?? 0] : (unseen[key] ?? []);
      addAllPairs(
        builder,
        missed,
        next.map((element) => writer[element] ?? 0),
      );
    }
  }
}

/** Up to this many pairs, an edge for each pair is cheaper than waypoints. */
const maxDirectPairs = 64;

/**
 * Adds an anti-dependency (rw) edge from every reader to every writer other than itself. If there
 * are many of both, it avoids a quadratic number of edges by linking readers to two chains of
 * auxiliary nodes, which reach all writers up to a position and all writers from a position on.
 */
export function addAllPairs(
  builder: GraphBuilder,
  readers: Uint32Array,
  writers: readonly number[],
): void {
  if (readers.length * writers.length <= maxDirectPairs || writers.length === 1) {
    for (const reader of readers) for (const writer of writers) builder.add(reader, writer, 'rw');
    return;
  }
  const row = [...new Set(writers)];
  const places = new Map(row.map((writer, place) => [writer, place]));
  const upTo = chain(builder, row);
  const from = chain(builder, row.toReversed()).toReversed();
  for (const reader of readers) {
    const place = places.get(reader);
    const [below, above] = place === undefined ? [upTo.at(-1)] : [upTo[place - 1], from[place + 1]];
    if (below !== undefined) builder.add(reader, below, 'rw');
    if (above !== undefined) builder.add(reader, above, 'rw');
  }
}

/** Creates a chain of waypoints, each linked to one writer and to the previous waypoint. */
function chain(builder: GraphBuilder, row: readonly number[]): number[] {
  const waypoints: number[] = [];
  for (const writer of row) {
    const waypoint = builder.waypoint();
    const before = waypoints.at(-1);
    builder.add(waypoint, writer, 'rw');
    if (before !== undefined) builder.add(waypoint, before, 'rw');
    waypoints.push(waypoint);
  }
  return waypoints;
}

/** Visits the micro-operations of all transactions. */
export function forEachMicroOperation(
  { count, microStart, microEnd }: Transactions,
  visit: (transaction: number, each: number) => void,
): void {
  for (let at = 0; at < count; at++) {
    const end = microEnd[at] ?? 0;
    for (let each = microStart[at] ?? 0; each < end; each++) visit(at, each);
  }
}
