import type { GraphBuilder } from './dependency-graph.ts';
import type { LastWrites } from './last-writes.ts';
import { type SparseMap, createSparseMap } from './sparse-map.ts';
import type { ExternalReads } from './register-reads.ts';
import { type Registers, initial, noTransaction } from './registers.ts';
import { type Sessions } from './sessions.ts';

/** The reads and writes of a register history, from which each level's order is inferred. */
export interface Accesses {
  readonly registers: Registers;
  readonly reads: ExternalReads;
  readonly writes: LastWrites;
}

/** The transaction that wrote a version; `noTransaction` for the initial one. */
export function getWriter({ writer }: Registers, version: number): number {
  return version === initial ? noTransaction : (writer[version] ?? noTransaction);
}

/** Adds a write-read (wr) edge to each transaction from every transaction whose write it read. */
export function addReadsFrom(builder: GraphBuilder, { registers, reads }: Accesses): void {
  forEachRead(registers, reads, (reader, each) => {
    const source = getWriter(registers, reads.version[each] ?? initial);
    if (source !== noTransaction) builder.add(source, reader, 'wr');
  });
}

/**
 * A visible writer whose version a read skipped: `reader` read `version` of `key`, although it had
 * seen `other`, which also wrote that key.
 */
export interface SkippedWrite {
  readonly other: number;
  readonly reader: number;
  readonly key: number;
  readonly version: number;
}

/** Receives each skipped write that a level finds. */
export type SkippedWriteHandler = (skipped: SkippedWrite) => void;

/**
 * Adds the edge implied by a read that skipped a visible write: that write came first. If the
 * initial value was read, nothing precedes it, so the reader must precede the transaction that it
 * saw.
 */
export function addSkippedWriteEdge(
  builder: GraphBuilder,
  registers: Registers,
  skipped: SkippedWrite,
): void {
  const { other, reader, version } = skipped;
  const source = getWriter(registers, version);
  if (source === noTransaction) builder.add(reader, other, 'rw');
  else builder.add(other, source, 'ww');
}

/**
 * Reports the write orderings that an isolation level requires. Read committed: after reading from
 * a transaction, a transaction must not read an older version of a key that the first one wrote.
 * After AWDIT (Møldrup & Pavlogiannis 2025, section 3.1), only the first read from each writer, and
 * the next read of a key after it, have to be checked; the others follow. For each writer, the
 * algorithm goes through its writes or through the later reads, whichever are fewer. That makes
 * O(n^1.5) in all.
 */
export function inferReadCommittedOrder(accesses: Accesses, report: SkippedWriteHandler): void {
  const { registers, reads } = accesses;
  const { count, keys } = registers.transactions;
  const later = createSparseMap(keys.length);
  const firstRead = createSparseMap(count);
  for (let reader = 0; reader < count; reader++) {
    const start = reads.start[reader] ?? 0;
    const end = reads.start[reader + 1] ?? 0;
    if (end - start < 2) continue;
    later.clear();
    firstRead.clear();
    for (let each = start; each < end; each++) {
      const source = getWriter(registers, reads.version[each] ?? initial);
      if (source !== noTransaction && !firstRead.has(source)) firstRead.set(source, each);
    }
    for (let each = end - 1; each >= start; each--) {
      const own = reads.version[each] ?? initial;
      const key = reads.key[each] ?? 0;
      const other = getWriter(registers, own);
      const pass = (shared: number): void => {
        const version = later.get(shared);
        if (getWriter(registers, version) === other) return;
        report({ other, reader, key: shared, version });
      };
      if (other !== noTransaction && later.has(key)) pass(key);
      if (firstRead.get(other) === each && firstRead.has(other)) {
        forSharedKeys(accesses, other, later, pass);
      }
      later.set(key, own);
    }
  }
}

/**
 * Reports the write orderings that read atomic isolation derives from reads: a transaction that
 * reads from another must not read an older version of any key that the other wrote (Bailis et al.
 * 2014).
 */
export function inferReadAtomicOrder(accesses: Accesses, report: SkippedWriteHandler): void {
  const { registers, reads } = accesses;
  const { count, keys } = registers.transactions;
  const read = createSparseMap(keys.length);
  const sources = createSparseMap(count);
  for (let reader = 0; reader < count; reader++) {
    const start = reads.start[reader] ?? 0;
    const end = reads.start[reader + 1] ?? 0;
    if (end - start < 2) continue;
    read.clear();
    sources.clear();
    for (let each = start; each < end; each++) {
      const version = reads.version[each] ?? initial;
      read.set(reads.key[each] ?? 0, version);
      if (version !== initial) sources.set(getWriter(registers, version), 1);
    }
    for (const other of sources.indexes()) {
      forSharedKeys(accesses, other, read, (key) => {
        const version = read.get(key);
        if (getWriter(registers, version) !== other) report({ other, reader, key, version });
      });
    }
  }
}

/**
 * Reports the write orderings that read atomic isolation derives from sessions: a transaction must
 * not read an older version of a key than an earlier transaction of its session wrote. Only the
 * last such writer is checked, because the others precede it anyway.
 */
export function inferSessionOrder(
  { registers, reads, writes }: Accesses,
  sessions: Sessions,
  report: SkippedWriteHandler,
): void {
  const latest = createSparseMap(registers.transactions.keys.length);
  for (let session = 0; session < sessions.count; session++) {
    latest.clear();
    const end = sessions.members.start[session + 1] ?? 0;
    for (let place = sessions.members.start[session] ?? 0; place < end; place++) {
      const reader = sessions.members.rows[place] ?? 0;
      const last = reads.start[reader + 1] ?? 0;
      for (let each = reads.start[reader] ?? 0; each < last; each++) {
        const key = reads.key[each] ?? 0;
        const version = reads.version[each] ?? initial;
        const other = latest.get(key);
        if (!latest.has(key) || other === getWriter(registers, version)) continue;
        report({ other, reader, key, version });
      }
      const until = writes.byWriter.start[reader + 1] ?? 0;
      for (let each = writes.byWriter.start[reader] ?? 0; each < until; each++) {
        latest.set(registers.keyOf[writes.byWriter.rows[each] ?? 0] ?? 0, reader);
      }
    }
  }
}

/** Visits the marked keys that a transaction wrote, by going through whichever are fewer. */
function forSharedKeys(
  { registers, writes }: Accesses,
  transaction: number,
  marked: SparseMap,
  visit: (key: number) => void,
): void {
  const { start, rows } = writes.byWriter;
  const from = start[transaction] ?? 0;
  const until = start[transaction + 1] ?? 0;
  const indexes = marked.indexes();
  if (indexes.length < until - from) {
    for (const key of indexes) if (writes.find(transaction, key) !== null) visit(key);
    return;
  }
  for (let each = from; each < until; each++) {
    const key = registers.keyOf[rows[each] ?? 0] ?? 0;
    if (marked.has(key)) visit(key);
  }
}

function forEachRead(
  { transactions }: Registers,
  reads: ExternalReads,
  visit: (reader: number, each: number) => void,
): void {
  for (let reader = 0; reader < transactions.count; reader++) {
    const end = reads.start[reader + 1] ?? 0;
    for (let each = reads.start[reader] ?? 0; each < end; each++) visit(reader, each);
  }
}
