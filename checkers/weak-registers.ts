// Two guarantees of registers that judge each read by itself. Both leave out the reads that they allow,
// and let a linearizability checker find the others, so that a violation has the usual evidence.
import type { Checker } from '../core/verdict/checker.ts';
import { type History, type Operation, operationsOf } from '../core/history/history.ts';
import type { Json } from '../core/json.ts';
import { valueKey } from './models/value.ts';
import { getWrittenValue, omitOperations } from './stale-reads.ts';

/**
 * Lamport's regular register, which is what a quorum store promises without repairing reads: a read
 * returns the value of a concurrent update, or of an earlier one that no other has replaced. While a write
 * is in flight, one read may therefore return the new value, and a later one the old.
 */
export function checkAsRegular(linearizable: Checker, init: Json): Checker {
  return {
    name: linearizable.name,
    summary: 'every read returns the last acknowledged write, or one that overlaps it',
    isIrrevocable: () => true,
    async check(history, context) {
      const { allowed } = classifyReads(history, init, 'regular');
      const rest = omitOperations(history, allowed);
      const verdict = await linearizable.check(rest, { ...context, unfiltered: history });
      if (verdict.valid !== 'valid') return verdict;
      const summary = `all ${allowed.length} reads returned the last acknowledged write, or one that overlapped them`;
      return {
        checker: linearizable.name,
        valid: 'valid',
        summary,
        details: { reads: allowed.length },
      };
    },
  };
}

/** A cache may lose any value and keep any old one, but must not invent one. */
export function checkAsCache(linearizable: Checker, init: Json): Checker {
  return {
    name: linearizable.name,
    summary: 'every read returns a value that was written, or none',
    isIrrevocable: () => true,
    async check(history, context) {
      const { allowed, hasOthers } = classifyReads(history, init, 'cache');
      if (!hasOthers) {
        const summary = `all ${allowed.length} reads returned a value that was written, or none`;
        return {
          checker: linearizable.name,
          valid: 'valid',
          summary,
          details: { reads: allowed.length },
        };
      }
      // The result of a cas depends on what the cache has lost.
      const conditional = operationsOf(history).filter(({ invoke }) => invoke.op === 'cas');
      const rest = omitOperations(history, [...allowed, ...conditional]);
      return linearizable.check(rest, { ...context, unfiltered: history });
    },
  };
}

interface ClassifiedReads {
  readonly allowed: readonly Operation[];
  /** Whether a successful read is not among them. */
  readonly hasOthers: boolean;
}

/** Goes through the events of each key once, in the order of their indexes. */
function classifyReads(
  history: History,
  init: Json,
  guarantee: 'regular' | 'cache',
): ClassifiedReads {
  const allowed: Operation[] = [];
  let hasOthers = false;
  const relevant = operationsOf(history).filter(({ invoke, complete }) =>
    invoke.op === 'read' ? complete?.phase === 'ok' : complete?.phase !== 'fail',
  );
  for (const operations of Map.groupBy(relevant, ({ invoke }) => invoke.key).values()) {
    /** By value, the latest end of the updates that have begun. One without a result never ends. */
    const endOf = new Map([[valueKey(init), -1]]);
    /** The latest start of an acknowledged update. It has replaced every update that ended before. */
    let replacedBefore = -1;
    const replacedAtStart = new Map<Operation, number>();
    for (const { operation, isStart } of listSteps(operations)) {
      const { invoke, complete } = operation;
      if (invoke.op !== 'read' && isStart) {
        const value = valueKey(getWrittenValue(invoke, init));
        const end = complete?.phase === 'ok' ? complete.index : Infinity;
        endOf.set(value, Math.max(end, endOf.get(value) ?? -1));
      } else if (invoke.op !== 'read') {
        replacedBefore = Math.max(replacedBefore, invoke.index);
      } else if (isStart) {
        replacedAtStart.set(operation, guarantee === 'regular' ? replacedBefore : -1);
      } else {
        const end = endOf.get(valueKey(complete?.value ?? null)) ?? -Infinity;
        if (end >= (replacedAtStart.get(operation) ?? -1)) allowed.push(operation);
        else hasOthers = true;
      }
    }
  }
  return { allowed, hasOthers };
}

/** Lists the start of each operation, and the end of each successful one. */
function listSteps(operations: readonly Operation[]): { operation: Operation; isStart: boolean }[] {
  return operations
    .flatMap((operation) => {
      const { invoke, complete } = operation;
      const start = { operation, isStart: true, index: invoke.index };
      return complete?.phase === 'ok'
        ? [start, { operation, isStart: false, index: complete.index }]
        : start;
    })
    .sort((one, other) => one.index - other.index);
}
