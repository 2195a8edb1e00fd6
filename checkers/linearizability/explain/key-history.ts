import { type FaultEvent, type OpEvent, isFaultEvent } from '../../../core/history/event.ts';
import { type FaultSpan, collectFaultSpans } from '../../../core/faults/fault-spans.ts';
import {
  type History,
  type Operation,
  historyOf,
  operationsOf,
} from '../../../core/history/history.ts';
import { outcomeOf } from '../../violations.ts';
import type { Model, ModelOperation } from '../../models/model.ts';
import type { ObjectView } from '../../models/view.ts';
import type { Partition } from '../partition.ts';

/**
 * The full history of one key. A `Partition` is not enough to classify an anomaly: it omits failed
 * operations, faults and the other nodes.
 */
export interface KeyHistory {
  readonly operations: readonly KeyOperation[];
  readonly faults: readonly FaultSpan[];
  /** The nodes on which any operation succeeded, on any key. */
  readonly nodes: ReadonlySet<string>;
  /** Whether the history marks final reads, on any key. */
  readonly hasFinalReads: boolean;
}

export interface KeyOperation {
  readonly record: Operation;
  readonly operation: ModelOperation;
  /** For a failed write, what it would have done. Null for a read without a result. */
  readonly view: ObjectView | null;
  readonly isRead: boolean;
  /** Event indexes. An indeterminate operation returns at Infinity. */
  readonly calledAt: number;
  readonly returnedAt: number;
}

/**
 * Reads the history once, and returns a function that gives the context for diagnosing each of the
 * sub-histories `parts`: all operations on its key, the faults and the nodes.
 */
export function readKeyHistories(
  history: History,
  model: Model,
  parts: readonly Partition[],
): (part: Partition) => KeyHistory {
  const keys = new Set(parts.flatMap((part) => part.records().map(({ invoke }) => invoke.key)));
  const events: OpEvent[] = [];
  const faultEvents: FaultEvent[] = [];
  const nodes = new Set<string>();
  const isKept = new Map<number, boolean>();
  let hasFinalReads = false;
  for (const event of history.events()) {
    if (isFaultEvent(event)) {
      faultEvents.push(event);
      continue;
    }
    if (event.phase === 'invoke') isKept.set(event.process, keys.has(event.key));
    hasFinalReads ||= isFinalRead({ invoke: event });
    if (event.phase === 'ok' && event.node !== undefined) nodes.add(event.node);
    if (isKept.get(event.process) === true) events.push(event);
  }
  const faults = collectFaultSpans(faultEvents);
  const byPart = Map.groupBy(
    operationsOf(historyOf(events)).flatMap((record) => toKeyOperation(model, record) ?? []),
    ({ partition }) => partition,
  );
  return ({ key }) => ({ operations: byPart.get(key) ?? [], faults, nodes, hasFinalReads });
}

/**
 * Returns null for a failed operation that the model cannot interpret; the check itself ignores
 * those.
 */
function toKeyOperation(
  model: Model,
  record: Operation,
): (KeyOperation & { readonly partition: string | null }) | null {
  const { invoke, complete } = record;
  const phase = outcomeOf(record);
  const operation: ModelOperation = {
    process: invoke.process,
    op: invoke.op,
    key: invoke.key ?? null,
    input: invoke.value,
    output: complete?.phase === 'ok' ? complete.value : null,
    phase,
  };
  const attempted: ModelOperation = phase === 'fail' ? { ...operation, phase: 'info' } : operation;
  try {
    const isRead = model.readOnly?.(attempted) === true;
    return {
      record,
      operation,
      view: isRead && phase !== 'ok' ? null : (model.view?.(attempted) ?? null),
      isRead,
      calledAt: invoke.index,
      returnedAt: phase === 'info' ? Infinity : (complete?.index ?? Infinity),
      partition: model.partition(attempted),
    };
  } catch (error) {
    if (phase === 'fail') return null;
    throw error;
  }
}

/** Whether the operation is one of the reads that follow recovery, when no client writes. */
export function isFinalRead({ invoke: { final, stage } }: Operation): boolean {
  return final === true || stage === 'recovery' || stage === 'readback';
}

export function hasSucceeded({ operation }: KeyOperation): boolean {
  return operation.phase === 'ok';
}

export function hasFailed({ operation }: KeyOperation): boolean {
  return operation.phase === 'fail';
}
