import { formatValue } from '../models/value.ts';
import { type DependencyGraph, kindBit } from './dependency-graph.ts';
import { type Explainer, describeTransaction, missingReason, type Link } from './evidence.ts';
import { formatRegisterKey, registerLabel, explainWr } from './register-format.ts';
import { initial } from './registers.ts';
import type { WeakLevel } from './weak-levels.ts';
import type { Accesses } from './weak-order.ts';

/**
 * Creates formatters that describe register transactions and why read committed, read atomic or
 * causal consistency orders one before another.
 */
export function createWeakExplainer(
  accesses: Accesses,
  { level, graph }: { readonly level: WeakLevel; readonly graph: DependencyGraph },
): Explainer {
  const { registers } = accesses;
  return {
    label: (transaction) => registerLabel(registers, transaction),
    why(link) {
      if (link.kind === 'wr') return explainWr(registers, link);
      if (link.kind === 'rw') return explainInitialRead(accesses, link);
      return explainSkippedWrite(accesses, link, createVisibility(accesses, level, graph));
    },
  };
}

/** The first transaction read the initial value of a key, and the other one wrote the key. */
function explainInitialRead({ registers, reads, writes }: Accesses, link: Link): string {
  const [one, other] = link.names;
  for (let each = reads.start[link.from] ?? 0; each < (reads.start[link.from + 1] ?? 0); each++) {
    if (reads.version[each] !== initial) continue;
    const key = reads.key[each] ?? 0;
    const written = writes.find(link.to, key);
    if (written === null) continue;
    const [first, then] = [initial, written].map((version) =>
      formatValue(registers.valueOf(version)),
    );
    return `${one} read ${formatRegisterKey(registers, key)} as ${first}, before ${other} wrote ${then}`;
  }
  throw missingReason();
}

/** Whether a level makes a transaction visible to a read; `each` is a row of the reads. */
type Visibility = (transaction: number) => (reader: number, each: number) => boolean;

/**
 * A transaction had seen the first one, and still read what the other wrote. So the first one wrote
 * before the other.
 */
function explainSkippedWrite(
  { registers, reads, writes }: Accesses,
  link: Link,
  visibility: Visibility,
): string {
  const { transactions, writer, valueOf } = registers;
  const [one, other] = link.names;
  const sees = visibility(link.from);
  for (let reader = 0; reader < transactions.count; reader++) {
    for (let each = reads.start[reader] ?? 0; each < (reads.start[reader + 1] ?? 0); each++) {
      const version = reads.version[each] ?? initial;
      if (version === initial || writer[version] !== link.to) continue;
      const key = reads.key[each] ?? 0;
      const skipped = writes.find(link.from, key);
      if (skipped === null || reader === link.from || !sees(reader, each)) continue;
      const name = reader === link.to ? other : describeTransaction(transactions, reader);
      return (
        `${one} wrote ${formatValue(valueOf(skipped))} to ${formatRegisterKey(registers, key)} before ${other} ` +
        `wrote ${formatValue(valueOf(version))}, because ${name} read that although it had seen ${one}`
      );
    }
  }
  throw missingReason();
}

function createVisibility(
  accesses: Accesses,
  level: WeakLevel,
  graph: DependencyGraph,
): Visibility {
  const { registers, reads } = accesses;
  const readFrom = (transaction: number, from: number, until: number): boolean => {
    for (let each = from; each < until; each++) {
      const version = reads.version[each] ?? initial;
      if (version !== initial && registers.writer[version] === transaction) return true;
    }
    return false;
  };
  return (transaction) => {
    if (level === 'read-committed') {
      return (reader, each) => readFrom(transaction, reads.start[reader] ?? 0, each);
    }
    if (level === 'causal') {
      const reached = reachedFrom(graph, transaction);
      return (reader) => reached[reader] === 1;
    }
    const { process } = registers.transactions;
    return (reader) =>
      (process[reader] === process[transaction] && transaction < reader) ||
      readFrom(transaction, reads.start[reader] ?? 0, reads.start[reader + 1] ?? 0);
  };
}

/** 1 for each transaction that comes after the start, by sessions and reads. */
function reachedFrom(graph: DependencyGraph, start: number): Uint8Array {
  const reached = new Uint8Array(graph.nodes);
  const waiting = [start];
  for (let node = waiting.pop(); node !== undefined; node = waiting.pop()) {
    for (let edge = graph.offsets[node] ?? 0; edge < (graph.offsets[node + 1] ?? 0); edge++) {
      const target = graph.targets[edge] ?? 0;
      const follows = (graph.kinds[edge] ?? 0) & (kindBit.process | kindBit.wr);
      if (follows === 0 || reached[target] === 1) continue;
      reached[target] = 1;
      waiting.push(target);
    }
  }
  return reached;
}
