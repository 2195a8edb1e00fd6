import { createUint32Column, createInt32Column } from './column.ts';
import { type Registers, initial, noTransaction } from './registers.ts';
import { micro, outcome } from './transaction.ts';

/** The anomalies that a single read exhibits in any transaction order. */
export type ReadFault =
  | 'garbage-read'
  | 'G1a'
  | 'G1b'
  | 'internal'
  | 'future-read'
  | 'unrepeatable';

export interface FaultyRead {
  readonly fault: ReadFault;
  readonly transaction: number;
  readonly key: number;
  /**
   * The version that was read, and the one that should have been: `initial`, a version, or null if
   * there is none.
   */
  readonly version: number;
  readonly expected: number | null;
}

/**
 * The reads of what other transactions wrote, in their order. Those of transaction `t` are from
 * `start[t]` to before `start[t + 1]`.
 */
export interface ExternalReads {
  readonly start: Uint32Array;
  readonly key: Uint32Array;
  /** The last version that its writer wrote, or `initial`. */
  readonly version: Int32Array;
}

export interface ClassifiedReads {
  readonly external: ExternalReads;
  readonly faulty: readonly FaultyRead[];
}

/**
 * Splits the reads of committed transactions into those of own writes and those of writes of
 * others, and finds
 * - `garbage-read`: a value that was never written;
 * - `G1a`: a value whose writer failed, and `G1b`: a value that its writer had replaced (Adya 1999,
 *   section 4.2);
 * - `internal`: a transaction that does not see its own latest write (axiom INT of Cerone, Bernardi
 *   & Gotsman 2015), and `future-read`: one that sees a write which it makes later;
 * - `unrepeatable`: a transaction that reads a key twice with different results.
 *
 * A faulty read does not count as a read of others, except the second of two different ones.
 */
export function classifyReads(registers: Registers): ClassifiedReads {
  const { count, microStart, microEnd, microKind, microKey, microValue, keys } =
    registers.transactions;
  const start = new Uint32Array(count + 1);
  const key = createUint32Column();
  const version = createInt32Column();
  const faulty: FaultyRead[] = [];
  const tracker = createReadTracker(registers, keys.length);
  for (let at = 0; at < count; at++) {
    start[at] = key.length();
    if (registers.transactions.outcome[at] !== outcome.ok) continue;
    const end = microEnd[at] ?? 0;
    for (let each = microStart[at] ?? 0; each < end; each++) {
      const its = { transaction: at, key: microKey[each] ?? 0, version: microValue[each] ?? 0 };
      if (microKind[each] === micro.write) {
        tracker.wrote(its);
        continue;
      }
      const found = tracker.read(its);
      if (found !== null && found !== 'own') faulty.push({ ...its, ...found });
      if (found !== null && (found === 'own' || found.fault !== 'unrepeatable')) continue;
      key.push(its.key);
      version.push(its.version);
    }
  }
  start[count] = key.length();
  return { external: { start, key: key.values(), version: version.values() }, faulty };
}

type Step = Pick<FaultyRead, 'transaction' | 'key' | 'version'>;

interface ReadTracker {
  wrote(step: Step): void;
  /**
   * Returns the anomaly, or else `own` for a correct read of the transaction's write and null for
   * an external read.
   */
  read(step: Step): Pick<FaultyRead, 'fault' | 'expected'> | 'own' | null;
}

/**
 * Tracks the current transaction's reads and writes by key. The state resets with each transaction.
 */
function createReadTracker({ writer, isLast, transactions }: Registers, keys: number): ReadTracker {
  const writtenBy = new Int32Array(keys).fill(noTransaction);
  const written = new Int32Array(keys);
  const seenBy = new Int32Array(keys).fill(noTransaction);
  const seen = new Int32Array(keys);
  return {
    wrote({ transaction, key, version }) {
      writtenBy[key] = transaction;
      written[key] = version;
    },
    read({ transaction, key, version }) {
      if (writtenBy[key] === transaction) {
        const expected = written[key] ?? 0;
        return expected === version ? 'own' : { fault: 'internal', expected };
      }
      const before = seenBy[key] === transaction ? (seen[key] ?? 0) : null;
      seenBy[key] = transaction;
      seen[key] = version;
      if (version !== initial) {
        const source = writer[version] ?? noTransaction;
        if (source === noTransaction) return { fault: 'garbage-read', expected: null };
        if (source === transaction) return { fault: 'future-read', expected: null };
        if (transactions.outcome[source] === outcome.fail) return { fault: 'G1a', expected: null };
        if (isLast[version] !== 1) return { fault: 'G1b', expected: null };
      }
      if (before === null || before === version) return null;
      return { fault: 'unrepeatable', expected: before };
    },
  };
}

/** Lists the transaction that wrote what a faulty read returned, if any did, and then the reader. */
export function listInvolved(
  { writer }: Registers,
  { version, transaction }: FaultyRead,
): number[] {
  const involved = new Set([writer[version] ?? noTransaction, transaction]);
  return [...involved].filter((at) => at !== noTransaction);
}
