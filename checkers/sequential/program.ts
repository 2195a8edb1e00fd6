import type { Operation } from '../../core/history/history.ts';
import type { Partition } from '../linearizability/partition.ts';
import type { Model, ModelOperation } from '../models/model.ts';

/** An operation and its partition. */
export interface ProgramOperation {
  readonly operation: ModelOperation;
  readonly record: Operation;
  /** The index of its partition. */
  readonly part: number;
}

/**
 * A history without times: each process's operations in program order. It includes all partitions,
 * each with a separate state, because sequential consistency is not local: two queues may each be
 * sequentially consistent but not together (Herlihy and Wing 1990, section 3.3).
 */
export interface Program {
  readonly model: Model;
  readonly parts: readonly (string | null)[];
  /**
   * In return order, with indeterminate operations last. The order need not respect real time, but
   * the search tries that first.
   */
  readonly operations: readonly ProgramOperation[];
  /** Each process's completed operations, in program order. */
  readonly sessions: readonly (readonly number[])[];
  readonly crashed: readonly IndeterminateOperation[];
}

/** An operation that took effect at any time after the earlier ones of its process, or never. */
export interface IndeterminateOperation {
  readonly operation: number;
  readonly session: number;
  /** How many operations of its session come before it. */
  readonly after: number;
}

/**
 * Merges the per-key sub-histories and groups their operations by process, in program order, as
 * input for the sequential consistency search.
 */
export function buildProgram(model: Model, parts: readonly Partition[]): Program {
  const operations = parts
    .flatMap((part, at) =>
      part.records().map((record, place): ProgramOperation => {
        return { operation: part.operations.operation(place), record, part: at };
      }),
    )
    .sort((one, other) => endOf(one) - endOf(other) || callOf(one) - callOf(other));
  const byCall = [...operations.keys()].sort(
    (one, other) => callOf(operations[one]) - callOf(operations[other]),
  );
  const byProcess = Map.groupBy(byCall, (at) => operations[at]?.record.invoke.process);
  const sessions: number[][] = [];
  const crashed: IndeterminateOperation[] = [];
  for (const [session, own] of [...byProcess.values()].entries()) {
    const certain: number[] = [];
    for (const operation of own) {
      if (operations[operation]?.operation.phase !== 'info') certain.push(operation);
      else crashed.push({ operation, session, after: certain.length });
    }
    sessions.push(certain);
  }
  return { model, parts: parts.map(({ key }) => key), operations, sessions, crashed };
}

function endOf({ operation, record }: ProgramOperation): number {
  return operation.phase === 'info' ? Infinity : (record.complete?.index ?? Infinity);
}

function callOf(each: ProgramOperation | undefined): number {
  return each?.record.invoke.index ?? 0;
}
