import type { LinearizabilityFailure } from '../../../core/verdict/evidence.ts';
import { hasUsableTimes, getEventTime } from '../../event-times.ts';
import { toEvidenceOperation } from '../../evidence-operation.ts';
import type { Operation } from '../../../core/history/history.ts';
import type { Model } from '../../models/model.ts';
import { prefixWithKey, maxShownOperations } from '../evidence.ts';
import { operationsFrom } from '../operations.ts';
import { type FailedCas, type Partition, toTimedOperation } from '../partition.ts';
import { unordered } from '../explain/explain.ts';
import { describeResponder, formatOperationAt, createTimeFormatter } from '../format.ts';
import type { LiveFailure } from './partition-checker.ts';

/** The summary lists this many states and counts the rest. */
const maxListedStates = 3;

/**
 * Builds a counterexample from what is still in memory: the operation that cannot be linearized,
 * the operations that were open then, and the possible states before it.
 */
export function buildStreamCounterexample(
  model: Model,
  failure: LiveFailure,
  { key, failedCas }: { readonly key: string | null; readonly failedCas: FailedCas },
): LinearizabilityFailure {
  const { culprit, operationsBefore, states } = failure;
  const others = failure.open.filter((each) => each !== culprit).slice(-(maxShownOperations - 1));
  const shown = [...others, culprit].sort((one, other) => one.invoke.index - other.invoke.index);
  const operations = shown.map(({ invoke, complete }) => {
    const timed = toTimedOperation(
      complete === undefined ? { invoke } : { invoke, complete },
      failedCas,
    );
    if (timed === null) throw new Error(`expected an operation that happened at ${invoke.index}`);
    return timed;
  });
  const part: Partition = { key, operations: operationsFrom(operations), records: () => shown };
  const at = shown.indexOf(culprit);
  const isTimed = hasUsableTimes(shown);
  const when = createTimeFormatter(part).at(culprit.complete ?? culprit.invoke);
  const sentence =
    `${describeResponder(culprit)} ${unordered}: ${formatOperationAt(model, part, at)} ended ${when}, ` +
    `but before that ${describeStates(model, states)}`;
  return {
    key,
    model: model.name,
    anomaly: 'not linearizable',
    violation: unordered,
    summary: prefixWithKey(key, sentence),
    window: {
      fromNs: getEventTime(culprit.invoke, isTimed),
      toNs: getEventTime(culprit.complete ?? culprit.invoke, isTimed),
    },
    operations: operations.map(({ operation }, each) =>
      toEvidenceOperation(model, operation, shown[each] as Operation, isTimed),
    ),
    linearization: [],
    stuck: [at],
    omitted: operationsBefore + failure.open.length - shown.length,
  };
}

function describeStates(model: Model, states: readonly unknown[]): string {
  const words = states.slice(0, maxListedStates).map((state) => model.describeState(state));
  const more = states.length - words.length;
  return `the state had to be ${words.join(' or ')}${more > 0 ? `, or one of ${more} more` : ''}`;
}
