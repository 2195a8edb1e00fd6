import type { EvidenceOperation, LinearizabilityFailure } from '../../core/verdict/evidence.ts';
import type { Operation } from '../../core/history/history.ts';
import { hasUsableTimes, findTimeWindow } from '../event-times.ts';
import { toEvidenceOperation } from '../evidence-operation.ts';
import type { Model } from '../models/model.ts';
import { prefixWithKey, maxShownOperations } from './evidence.ts';
import { type Explanation, explain } from './explain/explain.ts';
import type { KeyHistory } from './explain/key-history.ts';
import { type LongestPrefix, cutAt, findLongestPrefix, minimize } from './minimize.ts';
import { type Partition, filterPartition } from './partition.ts';
import { createStateSpace } from './porcupine/state-space.ts';
import { findVersionOrder } from './versions/version-order.ts';

/** Steps of the search for the longest linearizable prefix. */
const prefixSteps = 200_000;
const versionStepsPerOperation = 50;

export interface FailureContext {
  /** The operation at which the search stopped, if known. */
  readonly stuck: number | null;
  readonly history: KeyHistory;
  /** Called for each part of the evidence that could not be computed within the budget. */
  readonly onProblem: (problem: string) => void;
}

/**
 * Builds a minimized counterexample, with an explanation, for a non-linearizable sub-history
 * (usually the operations on one key).
 */
export function buildCounterexample(
  model: Model,
  failed: Partition,
  { stuck, history, onProblem }: FailureContext,
): LinearizabilityFailure {
  const minimal =
    followVersions(model, failed, stuck) ?? findLongestOrder(model, minimize(model, failed, stuck));
  const { explanation, witnessed, witness, isTimed } = explainCulprit(
    model,
    failed,
    minimal,
    history,
  );
  const order = witnessed === null ? minimal : findLongestOrder(model, witnessed);
  const { part, placed, culprit } = order;
  if (!order.isKnown) onProblem(describeMissingOrder(part));
  const witnessAt = part.records().findIndex((each) => each === witness);
  const shown = selectShown(
    part,
    witnessAt < 0 || witnessAt === culprit ? [culprit] : [culprit, witnessAt],
  );
  const places = new Map(shown.map((at, place) => [at, place]));
  const placeOf = (at: number): number => places.get(at) ?? -1;
  const { operations, related } = describeOperations(
    model,
    { part, shown, culprit, isTimed },
    explanation,
  );
  const blockedAt = order.stuck.length === 0 ? [culprit] : order.stuck;
  const blocked = blockedAt.flatMap((at) => part.records()[at] ?? []);
  return {
    key: part.key,
    model: model.name,
    anomaly: explanation.anomaly,
    violation: explanation.violation,
    summary: prefixWithKey(part.key, explanation.sentence),
    ...(explanation.proof !== '' && { proof: explanation.proof }),
    window: findTimeWindow(blocked, isTimed),
    operations,
    linearization: placed.flatMap((at, step) =>
      places.has(at) ? { operation: placeOf(at), state: order.describeState(step) } : [],
    ),
    stuck: order.stuck.map(placeOf).filter((place) => place >= 0),
    ...(witnessAt < 0 ? {} : { contradictedBy: placeOf(witnessAt) }),
    ...(related.length === 0 ? {} : { related }),
    omitted: part.operations.length - shown.length,
  };
}

interface ShownOperations {
  readonly part: Partition;
  readonly shown: readonly number[];
  readonly culprit: number;
  readonly isTimed: boolean;
}

/** The shown operations with their notes, and the related operations that are not among them. */
function describeOperations(
  model: Model,
  { part, shown, culprit, isTimed }: ShownOperations,
  { related }: Explanation,
): { readonly operations: EvidenceOperation[]; readonly related: EvidenceOperation[] } {
  const pending = new Map(related.toReversed().map((each) => [each.operation.calledAt, each]));
  const operations = shown.map((at) => {
    const record = part.records()[at] as Operation;
    const note = pending.get(record.invoke.index)?.note;
    pending.delete(record.invoke.index);
    const operation = toEvidenceOperation(model, part.operations.operation(at), record, isTimed);
    return note === undefined || at === culprit ? operation : { ...operation, note };
  });
  return {
    operations,
    related: [...pending.values()].reverse().map(({ operation: { operation, record }, note }) => ({
      ...toEvidenceOperation(model, operation, record, isTimed),
      note,
    })),
  };
}

/** The longest linearizable prefix of a partition, and the operation that cannot be linearized. */
interface Order extends LongestPrefix {
  readonly part: Partition;
  /** Describes the state after an operation of the order. */
  readonly describeState: (step: number) => string;
  readonly culprit: number;
}

function findLongestOrder(model: Model, part: Partition): Order {
  const prefix = findLongestPrefix(model, part, prefixSteps);
  const states = describeStates(model, part, prefix.placed);
  return {
    ...prefix,
    part,
    describeState: (step) => states[step] ?? '',
    culprit: prefix.stuck.at(-1) ?? part.operations.length - 1,
  };
}

/**
 * Orders the operations before the culprit by their versions, if there are too many to show. Such a
 * history is not minimized: its versions depend on every update, and its reads guide the search.
 */
function followVersions(model: Model, failed: Partition, stuck: number | null): Order | null {
  if (model.versioning === undefined || stuck === null) return null;
  // A prefix keeps the indexes of its operations.
  const part = cutAt(failed, stuck);
  const { length, returns } = part.operations;
  if (length <= maxShownOperations) return null;
  const others = { ...part.operations, returns: returns.with(stuck, Infinity) };
  const order = findVersionOrder(model, others, prefixSteps + versionStepsPerOperation * length);
  if (order === null) return null;
  const describeState = (step: number): string => model.describeState(order.states[step]);
  return {
    part,
    placed: order.placed,
    stuck: [stuck],
    culprit: stuck,
    isKnown: true,
    describeState,
  };
}

function describeMissingOrder({ key, operations }: Partition): string {
  const of = key === null ? '' : ` of key ${key}`;
  return `no order of the other ${operations.length - 1} operations${of} is shown, because ${prefixSteps} steps were not enough to find the longest one`;
}

interface ExplanationResult {
  readonly explanation: Explanation;
  /**
   * The partition extended by the operation that the explanation names; null if it already has it.
   */
  readonly witnessed: Partition | null;
  readonly witness: Operation | undefined;
  /** Whether the summary uses timestamps instead of event indexes. */
  readonly isTimed: boolean;
}

/**
 * Explains the culprit from the whole history up to its return, not only from the minimized one.
 */
function explainCulprit(
  model: Model,
  failed: Partition,
  { part, culprit }: Order,
  history: KeyHistory,
): ExplanationResult {
  const record = part.records()[culprit];
  const inFailed = failed.records().findIndex((each) => each === record);
  const whole = cutAt(failed, inFailed);
  const records = whole.records();
  const shown = new Set(part.records());
  const isShown = (at: number): boolean => shown.has(records[at] as Operation);
  const at = records.findIndex((each) => each === record);
  const explanation = explain(model, whole, { at, isShown }, history);
  const { witness } = explanation;
  return {
    explanation,
    witnessed:
      witness === null || isShown(witness)
        ? null
        : filterPartition(whole, (each) => each === witness || isShown(each)),
    witness: records[witness ?? -1],
    isTimed: hasUsableTimes(records),
  };
}

function describeStates(model: Model, part: Partition, placed: readonly number[]): string[] {
  const space = createStateSpace(model);
  let state = space.initial;
  return placed.map((at) => {
    state = space.next(state, part.operations.operation(at));
    return space.describe(state);
  });
}

/** Chooses the operations to show: all if they are few, else the required ones and those that ended last. */
function selectShown(part: Partition, required: readonly number[]): number[] {
  const all = [...part.operations.calls.keys()];
  if (all.length <= maxShownOperations) return all;
  const endOf = (at: number): number => {
    const returnedAt = part.operations.returns[at] ?? 0;
    return returnedAt === Infinity ? (part.operations.calls[at] ?? 0) : returnedAt;
  };
  const others = all
    .filter((at) => !required.includes(at))
    .sort((one, other) => endOf(other) - endOf(one));
  return [...required, ...others.slice(0, maxShownOperations - required.length)].sort(
    (one, other) => one - other,
  );
}
