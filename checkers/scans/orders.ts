// Asks the linearizability checker whether the parts of operations have an order. Each part may take
// effect at any moment of its operation, independently of the other parts.
import type { Op, OpEvent } from '../../core/history/event.ts';
import { type Operation, historyOf } from '../../core/history/history.ts';
import type { CheckContext } from '../../core/verdict/checker.ts';
import { linearizable } from '../linearizability/index.ts';
import { createBundledModel } from '../models/index.ts';
import { valueKey } from '../models/value.ts';
import { successOf } from '../violations.ts';
import type { Access, SplitOperation } from './accesses.ts';

/** Accesses of an operation that take effect at one moment. */
export interface Part {
  readonly operation: Operation;
  readonly accesses: readonly Access[];
}

/** Parts that have no order. */
export interface Conflict {
  /** The first part whose result is impossible. */
  readonly culprit: Part;
  readonly others: readonly Part[];
}

export interface OrderResult {
  readonly conflicts: readonly Conflict[];
  /** Why the search gave neither an order nor a conflict. */
  readonly whyUndecided?: string;
}

/** Checks each entry of a map as a register of its own. */
export function orderEachEntry(
  operations: readonly SplitOperation[],
  context: CheckContext,
): Promise<OrderResult> {
  const toOp = ({ accesses }: Part): Op => {
    const [{ isWrite, name: key, value }] = accesses as readonly [Access];
    if (!isWrite) return { op: 'read', key, value };
    return { op: value === null ? 'delete' : 'write', key, value };
  };
  return findOrder(operations.flatMap(separateAccesses), { model: 'kv', toOp }, context);
}

/** Checks a map as a whole. Each scan is one part, and so are the updates of each transaction. */
export function orderWholeMap(
  operations: readonly SplitOperation[],
  context: CheckContext,
): Promise<OrderResult> {
  const toOp = ({ accesses }: Part): Op => ({
    op: 'txn',
    value: accesses.map(({ isWrite, name, value }) => [isWrite ? 'w' : 'r', name, value]),
  });
  const parts = dropUnseenWrites(operations.flatMap(groupAccesses));
  return findOrder(parts, { model: 'multi-register', toOp }, context);
}

function separateAccesses({ operation, accesses }: Part): readonly Part[] {
  return accesses.map((access) => ({ operation, accesses: [access] }));
}

/** A store with snapshots may still delete a range key by key, and let a transaction read what others commit. */
function groupAccesses({ operation, accesses }: SplitOperation): readonly Part[] {
  if (operation.invoke.op === 'delete-range') return separateAccesses({ operation, accesses });
  const writes = { operation, accesses: accesses.filter(({ isWrite }) => isWrite) };
  const reads = { operation, accesses: accesses.filter(({ isWrite }) => !isWrite) };
  const parts = [...(operation.invoke.op === 'scan' ? [reads] : separateAccesses(reads)), writes];
  return parts.filter((part) => part.accesses.length > 0);
}

/**
 * If no read returned what an indeterminate update wrote, an order without that update is as good as
 * any with it. Each one that is left in doubles the search.
 */
function dropUnseenWrites(parts: readonly Part[]): readonly Part[] {
  const identify = ({ name, value }: Access): string => JSON.stringify([name, valueKey(value)]);
  const reads = parts.flatMap(({ accesses }) => accesses.filter(({ isWrite }) => !isWrite));
  const seen = new Set(reads.map(identify));
  return parts.filter(
    ({ operation, accesses }) =>
      successOf(operation) !== null || accesses.some((access) => seen.has(identify(access))),
  );
}

interface Translation {
  readonly model: string;
  readonly toOp: (part: Part) => Op;
}

async function findOrder(
  parts: readonly Part[],
  { model, toOp }: Translation,
  context: CheckContext,
): Promise<OrderResult> {
  // The process of a part is its position, by which a counterexample leads back to it.
  const events = parts.flatMap((part, process): OpEvent[] => {
    const op = toOp(part);
    const { index } = part.operation.invoke;
    const asked = op.op === 'read' ? null : op.value;
    const invoke = { ...op, value: asked, process, index, timeNs: 0, phase: 'invoke' } as const;
    const result = successOf(part.operation);
    if (result === null) return [invoke];
    return [invoke, { ...op, process, index: result.index, timeNs: 0, phase: 'ok' }];
  });
  const ordered = events
    .sort((one, other) => one.index - other.index)
    .map((event, index) => ({ ...event, index, timeNs: index }));
  const verdict = await linearizable(createBundledModel(model)).check(historyOf(ordered), context);
  if (verdict.valid === 'valid') return { conflicts: [] };
  const { evidence } = verdict;
  const failures = evidence?.kind === 'counterexamples' ? evidence.failures : [];
  const conflicts = failures.flatMap(({ operations, stuck }) => {
    const involved = operations.map(({ process }) => parts[process] as Part);
    const culprit = involved[stuck.at(-1) ?? -1];
    return culprit ? { culprit, others: involved.filter((part) => part !== culprit) } : [];
  });
  return conflicts.length > 0 ? { conflicts } : { conflicts, whyUndecided: verdict.summary };
}
