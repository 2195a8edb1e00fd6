import type { Json } from '../../../core/json.ts';
import { valueKey } from '../../models/value.ts';
import type { AppendableView } from '../../models/view.ts';
import type { Operations } from '../operations.ts';

/**
 * The order of appends, inferred from reads. Values are numbers: 0 is the empty value, and i + 1 is
 * the value after operation i.
 */
export interface AppendOrder {
  /** For each append, the value that it extended; -1 if no read shows it. */
  readonly before: Int32Array;
  /** For each read, the value that it returned. */
  readonly read: Int32Array;
}

/** The operations that a piece can come from. A piece may be both written and appended. */
interface Pieces {
  readonly writes: ReadonlyMap<string | number, number>;
  readonly appends: ReadonlyMap<string | number, readonly number[]>;
  /** The distinct lengths of the pieces, if they are strings. */
  readonly lengths: readonly number[];
}

function indexPieces(views: readonly AppendableView[]): Pieces | null {
  const writes = new Map<string | number, number>();
  const appends = new Map<string | number, number[]>();
  const lengths = new Set<number>();
  for (let at = 0; at < views.length; at++) {
    const view = views[at] as AppendableView;
    if (view.kind === 'read') continue;
    const piece = view.shape === 'text' ? view.piece : valueKey(view.piece);
    if (view.kind === 'append') {
      const others = appends.get(piece);
      if (others === undefined) appends.set(piece, [at]);
      else others.push(at);
    } else if (writes.has(piece)) return null;
    else writes.set(piece, at);
    if (view.shape === 'text') lengths.add(view.piece.length);
  }
  return { writes, appends, lengths: [...lengths] };
}

/**
 * Infers the order of appends from the values that reads returned; returns `ambiguous` if an
 * appended piece may come from several operations, and `contradictory` if a read is definitely
 * wrong. Reads that begin with the same unique piece observe one growing value and must be prefixes
 * of the longest, so only the longest is analyzed.
 */
export function inferAppendOrder(
  views: readonly AppendableView[],
  operations: Operations,
): AppendOrder | 'ambiguous' | 'contradictory' {
  const pieces = indexPieces(views);
  const readGroups = pieces === null ? null : groupReads(views, operations, pieces);
  if (pieces === null || readGroups === null) return 'ambiguous';
  const before = new Int32Array(views.length).fill(-1);
  const read = new Int32Array(views.length);
  const producersOf = createProducerLookup(operations, pieces);
  let contradictory = false;
  for (const { shown, readBy, reads, areAllPrefixes } of readGroups) {
    const producers = producersOf(shown, readBy);
    if (producers === 'ambiguous') return producers;
    if (!areAllPrefixes) contradictory = true;
    for (let place = 0; place < producers.length; place++) {
      const producer = producers[place] as number;
      const value = place === 0 ? 0 : (producers[place - 1] as number) + 1;
      const known = before[producer] ?? -1;
      if (producer < 0 || (known !== -1 && known !== value)) contradictory = true;
      else before[producer] = value;
    }
    reads.forEach((places, at) => (read[at] = (producers[places - 1] ?? -1) + 1));
  }
  return contradictory ? 'contradictory' : { before, read };
}

/** All reads that begin with the same piece. */
interface ReadGroup {
  /** The pieces of the longest read. */
  readonly shown: readonly (string | number)[];
  /** For each piece, the return of the first read that shows it. */
  readonly readBy: Float64Array;
  /** How many of the pieces each read shows. */
  readonly reads: ReadonlyMap<number, number>;
  /** Whether every read is a prefix of the longest one. */
  readonly areAllPrefixes: boolean;
}

/**
 * Groups reads by their first piece. Returns null if a string can be split into pieces in several
 * ways.
 */
function groupReads(
  views: readonly AppendableView[],
  operations: Operations,
  pieces: Pieces,
): readonly ReadGroup[] | null {
  const groups = new Map<string | number, number[]>();
  const valueOf = (at: number): AppendedValue => {
    const view = views[at];
    return view?.kind === 'read' ? ((view.value ?? '') as AppendedValue) : '';
  };
  for (let at = 0; at < views.length; at++) {
    // A read that may not have happened proves nothing.
    if (views[at]?.kind !== 'read' || operations.returns[at] === Infinity) continue;
    const value = valueOf(at);
    if (value.length === 0) continue;
    const first =
      typeof value === 'string' ? pieceAt(value, 0, pieces) : valueKey(value[0] ?? null);
    if (first === null) return null;
    const group = groups.get(first);
    if (group === undefined) groups.set(first, [at]);
    else group.push(at);
  }
  const readGroups: ReadGroup[] = [];
  for (const group of groups.values()) {
    const longest = group.reduce((one, at) => {
      return valueOf(at).length > valueOf(one).length ? at : one;
    });
    const shown = splitIntoPieces(valueOf(longest), pieces);
    if (shown === null) return null;
    const countPrefixPieces = createPrefixCounter(valueOf(longest), shown);
    const readBy = new Float64Array(shown.length).fill(Infinity);
    const reads = new Map<number, number>();
    for (const at of group) {
      const places = countPrefixPieces(valueOf(at));
      reads.set(at, places);
      const last = Math.max(places - 1, 0);
      readBy[last] = Math.min(readBy[last] as number, operations.returns[at] as number);
    }
    for (let place = shown.length - 1; place > 0; place--) {
      readBy[place - 1] = Math.min(readBy[place - 1] as number, readBy[place] as number);
    }
    readGroups.push({
      shown,
      readBy,
      reads,
      areAllPrefixes: [...reads.values()].every((places) => places > 0),
    });
  }
  return readGroups;
}

/** An append-only value: a string or a list. */
type AppendedValue = string | readonly Json[];

/** Returns a function that counts the pieces in a value; 0 if it is not a prefix of `longest`. */
function createPrefixCounter(
  longest: AppendedValue,
  shown: readonly (string | number)[],
): (value: AppendedValue) => number {
  if (typeof longest !== 'string') {
    return (value) =>
      (value as readonly Json[]).every((each, place) => valueKey(each) === shown[place])
        ? value.length
        : 0;
  }
  const places = new Map<number, number>();
  let end = 0;
  shown.forEach((piece, place) => places.set((end += String(piece).length), place + 1));
  return (value) => (longest.startsWith(value as string) ? (places.get(value.length) ?? 0) : 0);
}

/**
 * Finds the operation of each piece; -1 for none. If several operations have the same piece, real
 * time may decide: the right one was called before the first read that shows the piece and before
 * all later pieces returned, and it did not return before an earlier piece was called.
 */
function createProducerLookup(
  operations: Operations,
  { writes, appends }: Pieces,
): (shown: readonly (string | number)[], readBy: Float64Array) => readonly number[] | 'ambiguous' {
  const callOf = (at: number): number => operations.calls[at] ?? Infinity;
  const returnOf = (at: number): number => operations.returns[at] ?? Infinity;
  // No write restores the empty value, so an append to it must have been called by then.
  let firstWritten = Infinity;
  for (const at of writes.values()) firstWritten = Math.min(firstWritten, returnOf(at));
  /** For each operation, the last read value that shows it; finds values that show one twice. */
  const shownBy = new Int32Array(operations.length);
  let values = 0;

  /**
   * For each position, the time by which its piece and all earlier pieces must have been called.
   */
  const deadlinesOf = (shown: readonly (string | number)[], readBy: Float64Array): Float64Array => {
    const deadlines = new Float64Array(shown.length);
    let deadline = Infinity;
    for (let place = shown.length - 1; place >= 0; place--) {
      const appenders = appends.get(shown[place] ?? '');
      if (place > 0 && appenders?.length === 1)
        deadline = Math.min(deadline, returnOf(appenders[0] as number));
      deadlines[place] = deadline = Math.min(deadline, readBy[place] ?? Infinity);
    }
    return deadlines;
  };

  return (shown, readBy) => {
    values++;
    const deadlines = deadlinesOf(shown, readBy);
    const found: number[] = [];
    let latestCall = -Infinity;
    let isFromEmpty = true;
    for (let place = 0; place < shown.length; place++) {
      const piece = shown[place] as string | number;
      const limit = deadlines[place] ?? Infinity;
      const deadline = Math.min(limit, isFromEmpty ? firstWritten : Infinity);
      const candidates = (appends.get(piece) ?? []).filter(
        (at) => callOf(at) <= deadline && returnOf(at) >= latestCall && shownBy[at] !== values,
      );
      const written = place === 0 ? writes.get(piece) : undefined;
      if (written !== undefined) candidates.push(written);
      if (candidates.length > 1) return 'ambiguous';
      const producer = candidates[0] ?? -1;
      found.push(producer);
      if (producer < 0) break;
      if (producer === written) isFromEmpty = false;
      latestCall = Math.max(latestCall, callOf(producer));
      shownBy[producer] = values;
    }
    return found;
  };
}

/** Splits a value into known pieces as far as possible. Returns null if the split is ambiguous. */
function splitIntoPieces(
  value: AppendedValue,
  pieces: Pieces,
): readonly (string | number)[] | null {
  if (typeof value !== 'string') return value.map(valueKey);
  const found: string[] = [];
  for (let from = 0; from < value.length;) {
    const piece = pieceAt(value, from, pieces);
    if (piece === null) return null;
    found.push(piece);
    from += piece.length;
  }
  return found;
}

/**
 * Returns the known piece at an offset of a string, or the rest of the string if there is none.
 * Returns null if one piece is a prefix of another, because the split may be ambiguous.
 */
function pieceAt(text: string, from: number, { writes, appends, lengths }: Pieces): string | null {
  let piece = '';
  for (const length of lengths) {
    if (from + length > text.length) continue;
    const candidate = text.slice(from, from + length);
    if (!writes.has(candidate) && !appends.has(candidate)) continue;
    if (piece !== '') return null;
    piece = candidate;
  }
  return piece === '' ? text.slice(from) : piece;
}
