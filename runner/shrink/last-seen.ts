import { findPartitionPoint } from '../../core/collections/binary-search.ts';
import type { Operation } from '../../core/history/history.ts';
import type { Json } from '../../core/json.ts';

export const registerOps: ReadonlySet<string> = new Set(['read', 'write', 'cas']);

/**
 * Returns a function that gives the last event at which a register write can still be read: the
 * completion of a later, non-overlapping write of another value. A later read of the same value saw
 * another write. For other objects the bound is infinite.
 */
export function findVisibilityBounds(
  operations: readonly Operation[],
): (writer: Operation) => number {
  if (!operations.every(({ invoke }) => registerOps.has(invoke.op))) return () => Infinity;
  const byKey = Map.groupBy(operations.filter(isAcknowledgedUpdate), ({ invoke }) => invoke.key);
  const suffixesByKey = new Map([...byKey].map(([key, updates]) => [key, listSuffixes(updates)]));
  return (writer) => {
    const completedAt = writer.complete?.phase === 'ok' ? writer.complete.index : Infinity;
    const later = findSuffixAfter(suffixesByKey.get(writer.invoke.key) ?? [], completedAt);
    const written = formatWrittenValue(writer);
    return later?.firstCompletions.find(({ value }) => value !== written)?.completedAt ?? Infinity;
  };
}

interface Completion {
  readonly value: string;
  readonly completedAt: number;
}

/** The updates of a key that were invoked at or after an event. */
interface Suffix {
  readonly invokedAt: number;
  /** The first of them to complete, and the first with another value. One of these overwrites any value. */
  readonly firstCompletions: readonly Completion[];
}

function isAcknowledgedUpdate({ invoke, complete }: Operation): boolean {
  return invoke.op !== 'read' && complete?.phase === 'ok';
}

/** Returns the suffix that begins with each update. The updates come in order of invocation. */
function listSuffixes(updates: readonly Operation[]): readonly Suffix[] {
  let firstCompletions: readonly Completion[] = [];
  const suffixes: Suffix[] = [];
  for (const update of updates.toReversed()) {
    const own = {
      value: formatWrittenValue(update),
      completedAt: update.complete?.index ?? Infinity,
    };
    const [first = own, ...others] = [own, ...firstCompletions].sort(
      (one, other) => one.completedAt - other.completedAt,
    );
    const different = others.find(({ value }) => value !== first.value);
    firstCompletions = different === undefined ? [first] : [first, different];
    suffixes.push({ invokedAt: update.invoke.index, firstCompletions });
  }
  return suffixes.reverse();
}

function findSuffixAfter(suffixes: readonly Suffix[], event: number): Suffix | undefined {
  return suffixes[
    findPartitionPoint(suffixes.length, (at) => (suffixes[at]?.invokedAt ?? 0) <= event)
  ];
}

/** Returns the register's value after the operation. */
function formatWrittenValue({ invoke: { op, value } }: Operation): string {
  const written: Json =
    op === 'cas' && Array.isArray(value) ? ((value as readonly Json[])[1] ?? null) : value;
  return JSON.stringify(written);
}
