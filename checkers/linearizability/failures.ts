import type { LinearizabilityFailure } from '../../core/verdict/evidence.ts';
import type { History } from '../../core/history/history.ts';
import { attempt } from '../attempt.ts';
import type { Model } from '../models/model.ts';
import { valueKey } from '../models/value.ts';
import { createDecider } from './algorithm.ts';
import {
  compareFailures,
  compareSeverity,
  describeUnexplained,
  isDataLoss,
  maxFailures,
} from './evidence.ts';
import { isFinalRead, readKeyHistories } from './explain/key-history.ts';
import { buildCounterexample } from './counterexample.ts';
import { type Partition, filterPartition } from './partition.ts';

/** A non-linearizable partition, and the operation at which the search stopped, if known. */
export interface FailedPartition {
  readonly part: Partition;
  readonly stuck: number | null;
}

export interface Failures {
  /** The earliest first. */
  readonly failures: readonly LinearizabilityFailure[];
  /** The evidence that could not be computed, and why. */
  readonly problems: readonly string[];
}

/**
 * Builds counterexamples for the first non-linearizable sub-histories (usually one per key) and for
 * those that lost a write. Returns the earliest and the most severe ones, with any problems met while computing
 * them.
 */
export function explainFailedPartitions(
  model: Model,
  history: History,
  failed: readonly FailedPartition[],
): Failures {
  const problems: string[] = [];
  const explainAll = (some: readonly FailedPartition[]): LinearizabilityFailure[] => {
    if (some.length === 0) return [];
    const onProblem = (problem: string): void => void problems.push(problem);
    let getHistory: ReturnType<typeof readKeyHistories> | undefined;
    return some.flatMap(({ part, stuck }) =>
      attempt(
        () => {
          getHistory ??= readKeyHistories(
            history,
            model,
            some.map((each) => each.part),
          );
          return [
            buildCounterexample(model, part, { stuck, history: getHistory(part), onProblem }),
          ];
        },
        (reason) => {
          onProblem(describeUnexplained(part.key, reason));
          return [];
        },
      ),
    );
  };
  const first = explainAll(failed.slice(0, maxFailures));
  // A key's first violation is often a brief stale read, which would hide a write that is lost for good.
  const lost = first.some(isDataLoss)
    ? []
    : explainAll(findPersistentViolations(model, failed)).filter(isDataLoss);
  const byKey = new Map([...first, ...lost].map((failure) => [failure.key, failure]));
  const all = [...byKey.values()].sort(compareFailures);
  const kept = new Set([...all.slice(0, 1), ...all.toSorted(compareSeverity)]);
  return { failures: [...kept].slice(0, maxFailures).sort(compareFailures), problems };
}

const maxScreenedPartitions = 200;
const maxScreeningSteps = 20_000;

/**
 * Finds the partitions in which every result of the final reads contradicts the updates. For each
 * result, returns a partition with only the updates and that read. Removing reads never makes a
 * linearizable history non-linearizable, so its counterexample also applies to the full partition.
 */
function findPersistentViolations(
  model: Model,
  failed: readonly FailedPartition[],
): FailedPartition[] {
  const found: FailedPartition[] = [];
  for (const { part } of failed.slice(0, maxScreenedPartitions)) {
    const { operation } = part.operations;
    const finalReads = part
      .records()
      .flatMap((record, at) =>
        isFinalRead(record) && record.invoke.stage !== 'readback' ? at : [],
      );
    const byResult = new Map(finalReads.map((at) => [valueKey(operation(at).output), at]));
    const violations = [...byResult.values()].flatMap(
      (last) =>
        // The earliest such read excludes the faults that came after the damage.
        isolateRead(model, part, findFirstEqualRead(model, part, last)) ??
        isolateRead(model, part, last) ??
        [],
    );
    if (violations.length === byResult.size) found.push(...violations);
    if (found.length >= maxFailures) break;
  }
  return found;
}

/** Finds the first of the consecutive reads that end with `last` and have the same result. */
function findFirstEqualRead(model: Model, part: Partition, last: number): number {
  const { operation } = part.operations;
  const result = valueKey(operation(last).output);
  const isEqualRead = (at: number): boolean =>
    model.readOnly?.(operation(at)) === true && valueKey(operation(at).output) === result;
  let first = last;
  while (first > 0 && isEqualRead(first - 1)) first -= 1;
  return first;
}

/** Keeps only the updates and one read. Returns null unless that is known to be non-linearizable. */
function isolateRead(model: Model, part: Partition, read: number): FailedPartition | null {
  const { operation } = part.operations;
  const reduced = filterPartition(
    part,
    (at) => at === read || model.readOnly?.(operation(at)) !== true,
  );
  const decider = createDecider(model, reduced.operations, 'auto');
  const isInvalid = decider.run(maxScreeningSteps) === 'invalid';
  return isInvalid ? { part: reduced, stuck: decider.stuck() } : null;
}
