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
  const byKey = Map.groupBy(operations.filter(isOver), ({ invoke }) => invoke.key);
  const writers = new Map([...byKey].map(([key, own]) => [key, withSoonest(own)]));
  return (writer) => {
    const over = writer.complete?.phase === 'ok' ? writer.complete.index : Infinity;
    const later = firstAfter(writers.get(writer.invoke.key) ?? [], over);
    const own = valueOf(writer);
    return later?.soonest.find(({ value }) => value !== own)?.end ?? Infinity;
  };
}

interface Written {
  readonly value: string;
  readonly end: number;
}

interface Writer {
  readonly begin: number;
  /**
   * Among this write and all later ones: the first to complete, and the first with another value.
   */
  readonly soonest: readonly Written[];
}

function isOver({ invoke, complete }: Operation): boolean {
  return invoke.op !== 'read' && complete?.phase === 'ok';
}

/** Operations come in order of invocation. */
function withSoonest(operations: readonly Operation[]): readonly Writer[] {
  let soonest: readonly Written[] = [];
  const writers: Writer[] = [];
  for (const each of operations.toReversed()) {
    const own = { value: valueOf(each), end: each.complete?.index ?? Infinity };
    const [first, ...others] = [own, ...soonest].sort((one, other) => one.end - other.end);
    const second = others.find(({ value }) => value !== first?.value);
    soonest = [...(first === undefined ? [] : [first]), ...(second === undefined ? [] : [second])];
    writers.push({ begin: each.invoke.index, soonest });
  }
  return writers.reverse();
}

function firstAfter(writers: readonly Writer[], event: number): Writer | undefined {
  return writers[findPartitionPoint(writers.length, (at) => (writers[at]?.begin ?? 0) <= event)];
}

/** Returns the register's value after the operation. */
function valueOf({ invoke: { op, value } }: Operation): string {
  const written: Json =
    op === 'cas' && Array.isArray(value) ? ((value as readonly Json[])[1] ?? null) : value;
  return JSON.stringify(written);
}
