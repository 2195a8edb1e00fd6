import { findPartitionPoint } from '../../../core/collections/binary-search.ts';
import type { Json } from '../../../core/json.ts';
import { sameValue, valueKey } from '../../models/value.ts';
import type { ObjectView } from '../../models/view.ts';
import { type KeyOperation, hasFailed, hasSucceeded } from './key-history.ts';
import { countPiece, isConfusable } from './pieces.ts';

/** What a successful operation shows about a write. */
export type Observation =
  | { readonly kind: 'present' | 'absent' | 'inconclusive' }
  /** The write is absent from a state that a later write, the rival, has built on. */
  | { readonly kind: 'diverged'; readonly rival: KeyOperation };

/** Follows a write that an operation missed through the rest of the history. */
export interface WriteTrace {
  readonly write: KeyOperation;
  /** The write of the older value that the operation found, if there is one. */
  readonly previous?: KeyOperation | undefined;
  /**
   * Whether `previous` may have come last after all, if the reads that put it before the write were
   * stale. The write was then overwritten in the ordinary way.
   */
  readonly mayBeOverwritten?: boolean;
  readonly observe: (operation: KeyOperation) => Observation;
}

/** An operation that missed a write, and the earlier operation that wrote or read it. */
interface Miss {
  readonly culprit: KeyOperation;
  readonly witness: KeyOperation;
  readonly init: unknown;
}

const present: Observation = { kind: 'present' };
const absent: Observation = { kind: 'absent' };
const inconclusive: Observation = { kind: 'inconclusive' };

/**
 * Finds which reads saw a write that another operation missed. Returns null if reads do not
 * identify the write, for example because its value is not unique.
 */
export function traceWrite(all: readonly KeyOperation[], miss: Miss): WriteTrace | null {
  const operations = all.filter((each) => !hasFailed(each));
  switch (miss.culprit.view?.object) {
    case 'register':
      return traceRegisterWrite(operations, miss);
    case 'appendable':
      return traceAppend(operations, miss);
    case 'set':
      return traceSetAdd(operations, miss);
    case 'counter':
      return traceIncrement(operations, miss);
    default:
      return null;
  }
}

/** The value that an operation writes or inserts; undefined if it does neither. */
function getWrittenValue(view: ObjectView | null): Json | undefined {
  switch (view?.kind) {
    case 'cas':
      return view.to;
    case 'write':
    case 'append':
      return view.object === 'register' ? view.value : view.piece;
    case 'insert':
      return view.value;
    default:
      return undefined;
  }
}

function getFoundValue(view: ObjectView | null): Json | undefined {
  if (view?.object !== 'register' || view.kind === 'write') return undefined;
  return view.kind === 'cas' ? view.from : view.value;
}

/** Whether two operations found the same value in a register. */
export function findsSameValue(one: KeyOperation, other: KeyOperation): boolean {
  const [first, second] = [getFoundValue(one.view), getFoundValue(other.view)];
  return first !== undefined && second !== undefined && sameValue(first, second);
}

/** Returns the operations that write or insert this value, whatever their outcome. */
export function findWriters(operations: readonly KeyOperation[], value: Json): KeyOperation[] {
  return operations.filter(({ view }) => {
    const written = getWrittenValue(view);
    return written !== undefined && sameValue(written, value);
  });
}

function traceRegisterWrite(
  operations: readonly KeyOperation[],
  { culprit, witness, init }: Miss,
): WriteTrace | null {
  const older = getFoundValue(culprit.view) ?? null;
  const written = getWrittenValue(witness.view);
  const newer = written === undefined ? (getFoundValue(witness.view) ?? null) : written;
  const writers = Map.groupBy(
    operations.filter(({ view }) => getWrittenValue(view) !== undefined),
    ({ view }) => valueKey(getWrittenValue(view) ?? null),
  );
  const getWriters = (value: Json): readonly KeyOperation[] => writers.get(valueKey(value)) ?? [];
  const isUnique = (value: Json): boolean =>
    getWriters(value).length === (sameValue(value, init as Json) ? 0 : 1);
  const [write] = getWriters(newer);
  if (write === undefined || !isUnique(older) || !isUnique(newer)) return null;

  const isOlder = (value: Json): boolean =>
    isUnique(value) && getWriters(value).every(({ returnedAt }) => returnedAt < write.calledAt);

  const swaps = Map.groupBy(
    operations.filter(({ view }) => view?.kind === 'cas'),
    ({ view }) => valueKey(getFoundValue(view) ?? null),
  );
  /** The value and the unique values that chains of cas derive from it. */
  const listDescendants = (value: Json): ReadonlySet<string | number> => {
    const keys = new Set([valueKey(value)]);
    for (const key of keys) {
      const next = (swaps.get(key) ?? []).map(({ view }) => getWrittenValue(view) ?? null);
      for (const each of next.filter(isUnique)) keys.add(valueKey(each));
    }
    return keys;
  };
  const descendants = listDescendants(newer);
  const swapsOfOlder = swaps.get(valueKey(older)) ?? [];
  const rivals = swapsOfOlder
    .filter((swap) => swap !== write && hasSucceeded(swap))
    .filter((swap) => swap.calledAt > write.returnedAt || swapsOfOlder.includes(write))
    .map((rival) => {
      const value = getWrittenValue(rival.view) ?? null;
      return { rival, values: isUnique(value) ? listDescendants(value) : new Set() };
    });
  const [previous] = getWriters(older);
  const isProvenOlder =
    listDescendants(older).has(valueKey(newer)) ||
    findFirstSighting(operations, older) < findLastUpdateCall(operations, write, descendants);
  return {
    write,
    previous,
    mayBeOverwritten: previous !== undefined && !isProvenOlder,
    observe(operation) {
      const found = getFoundValue(operation.view);
      if (found === undefined) return inconclusive;
      const key = valueKey(found);
      if (descendants.has(key)) return present;
      const branch = rivals.find(({ rival, values }) => rival === operation || values.has(key));
      if (branch !== undefined) return { kind: 'diverged', rival: branch.rival };
      return sameValue(found, older) || isOlder(found) ? absent : inconclusive;
    },
  };
}

/** Finds when a value had certainly been written. Even a stale read cannot return it too early. */
function findFirstSighting(operations: readonly KeyOperation[], value: Json): number {
  const shows = ({ view }: KeyOperation): boolean =>
    [getWrittenValue(view), getFoundValue(view)].some(
      (each) => each !== undefined && sameValue(each, value),
    );
  return operations
    .filter(shows)
    .reduce((first, { returnedAt }) => Math.min(first, returnedAt), Infinity);
}

/**
 * Finds when the write, or the last cas that built on it, began. No other update fits into a chain of
 * cas, so an update that had taken effect by then came before the write.
 */
function findLastUpdateCall(
  operations: readonly KeyOperation[],
  write: KeyOperation,
  descendants: ReadonlySet<string | number>,
): number {
  return operations
    .filter(hasSucceeded)
    .filter(({ view }) => view?.kind === 'cas' && descendants.has(valueKey(view.from)))
    .reduce((last, { calledAt }) => Math.max(last, calledAt), write.calledAt);
}

function traceAppend(operations: readonly KeyOperation[], { witness }: Miss): WriteTrace | null {
  const piece = witness.view;
  if (piece?.object !== 'appendable' || piece.kind === 'read') return null;
  const updates = operations.filter((each) => !each.isRead && each !== witness);
  const appends = updates.flatMap((update) => {
    const { view } = update;
    return view?.object === 'appendable' && view.kind !== 'read' ? { update, view } : [];
  });
  if (appends.some(({ view }) => isConfusable(piece, view))) return null;
  const replacedAt = updates
    .filter(({ view, returnedAt }) => view?.kind !== 'append' && returnedAt > witness.calledAt)
    .reduce((first, { calledAt }) => Math.min(first, calledAt), Infinity);
  const later = appends.filter(({ update }) => update.calledAt > witness.returnedAt);
  return {
    write: witness,
    observe({ view, returnedAt }) {
      if (view?.object !== 'appendable' || view.kind !== 'read') return inconclusive;
      if (countPiece(view.value, piece) > 0) return present;
      if (returnedAt > replacedAt) return inconclusive;
      const rival = later.find(
        (each) =>
          countPiece(view.value, each.view) > 0 &&
          appends.every((other) => other === each || !isConfusable(each.view, other.view)),
      );
      return rival === undefined ? absent : { kind: 'diverged', rival: rival.update };
    },
  };
}

function traceSetAdd(operations: readonly KeyOperation[], { culprit }: Miss): WriteTrace | null {
  const [write, another] = operations.filter(({ isRead }) => !isRead);
  if (write?.view?.kind !== 'add' || another !== undefined) return null;
  if (culprit.view?.kind !== 'contains' || culprit.view.present) return null;
  return {
    write,
    observe({ view }) {
      if (view?.kind !== 'contains') return inconclusive;
      return view.present ? present : absent;
    },
  };
}

/** A sum does not show which increment is missing, so the witness stands for all earlier ones. */
function traceIncrement(
  operations: readonly KeyOperation[],
  { witness, init }: Miss,
): WriteTrace | null {
  const adds = operations.flatMap(({ view, calledAt, returnedAt }) =>
    view?.object === 'counter' && view.kind === 'add'
      ? { amount: view.amount, calledAt, returnedAt }
      : [],
  );
  if (typeof init !== 'number' || adds.some(({ amount }) => amount < 0)) return null;
  const sumReturned = createSums(adds, 'returnedAt', init);
  const sumCalled = createSums(adds, 'calledAt', init);
  return {
    write: witness,
    observe({ view, calledAt, returnedAt }) {
      if (view?.object !== 'counter' || view.kind !== 'read') return inconclusive;
      if (view.sum < sumReturned(calledAt)) return absent;
      return view.sum === sumCalled(returnedAt) ? present : inconclusive;
    },
  };
}

type Addition = Readonly<Record<'amount' | 'calledAt' | 'returnedAt', number>>;

/** Creates a function that sums the additions that were called, or had returned, before a moment. */
function createSums(
  adds: readonly Addition[],
  edge: 'calledAt' | 'returnedAt',
  init: number,
): (moment: number) => number {
  const sorted = adds
    .filter((add) => add[edge] < Infinity)
    .sort((one, other) => one[edge] - other[edge]);
  let total = init;
  const sums = sorted.map(({ amount }) => (total += amount));
  return (moment) =>
    sums[findPartitionPoint(sorted.length, (at) => (sorted[at] as Addition)[edge] < moment) - 1] ??
    init;
}
