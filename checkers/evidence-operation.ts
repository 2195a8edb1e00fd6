import type { EvidenceOperation } from '../core/verdict/evidence.ts';
import type { Operation } from '../core/history/history.ts';
import { getEventTime } from './event-times.ts';
import type { Model, ModelOperation } from './models/model.ts';

/** Converts an operation to the form that verdicts show: its process, times and description. */
export function toEvidenceOperation(
  model: Model,
  operation: ModelOperation,
  { invoke, complete }: Operation,
  isTimed: boolean,
): EvidenceOperation {
  const hasReturned = operation.phase !== 'info' && complete !== undefined;
  return {
    process: invoke.process,
    node: complete?.node ?? invoke.node ?? null,
    op: operation.op,
    key: operation.key,
    input: operation.input,
    output: operation.output,
    phase: operation.phase,
    callNs: getEventTime(invoke, isTimed),
    returnNs: hasReturned ? getEventTime(complete, isTimed) : null,
    label: model.describeOperation(operation),
    ...(complete?.raw && { raw: complete.raw }),
  };
}
