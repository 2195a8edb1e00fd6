import type { Linearization, LinearizationStep } from '../../core/verdict/evidence.ts';
import type { Operation } from '../../core/history/history.ts';
import { hasUsableTimes } from '../event-times.ts';
import { toEvidenceOperation } from '../evidence-operation.ts';
import type { Model } from '../models/model.ts';
import type { Partition } from './partition.ts';
import { pause } from './pause.ts';
import { createPorcupine } from './porcupine/porcupine.ts';
import { createStateSpace } from './porcupine/state-space.ts';
import { findVersionOrder } from './versions/version-order.ts';

export interface LinearizationRequest {
  /** `preview` returns only the first operations of the first keys: as much as a page can draw. */
  readonly extent: 'all' | 'preview';
  /** Steps of search for each key. */
  readonly maxSteps: number;
  readonly signal: AbortSignal;
}

const previewLimits = { keys: 12, operations: 100, steps: 2_000_000 };

/** Steps between two checks of the signal. */
const stepsPerSlice = 100_000;

/**
 * Finds a linearization of each independent sub-history (usually one per key) of a valid history.
 * The check itself keeps no order, so this is a second search, which can reach its limit although
 * the verdict is known.
 */
export async function findLinearizations(
  model: Model,
  parts: readonly Partition[],
  { extent, maxSteps, signal }: LinearizationRequest,
): Promise<readonly Linearization[]> {
  const limits =
    extent === 'preview'
      ? previewLimits
      : { keys: Infinity, operations: Infinity, steps: Infinity };
  const linearizations: Linearization[] = [];
  // If no operation on a key completed, the empty order explains it.
  const completed = parts.filter(({ operations }) => operations.returns.some(Number.isFinite));
  for (const part of completed.slice(0, limits.keys)) {
    const steps = Math.min(maxSteps, limits.steps);
    const versioned = signal.aborted ? null : findVersionOrder(model, part.operations, steps);
    const order = versioned?.placed ?? (await searchOrder(model, part, steps, signal));
    const shown = order?.slice(0, limits.operations) ?? [];
    linearizations.push({
      key: part.key,
      order: order === null ? null : describeSteps(model, part, shown, versioned?.states),
      omitted: (order ?? part.operations).length - shown.length,
    });
  }
  return linearizations;
}

/** Returns the indexes of the partition's operations in a valid order, or null at a limit. */
async function searchOrder(
  model: Model,
  part: Partition,
  maxSteps: number,
  signal: AbortSignal,
): Promise<readonly number[] | null> {
  // The search reports each dead end, and finally the complete order.
  let latest: Int32Array = new Int32Array();
  const search = createPorcupine(model, part.operations, ({ placed }) => {
    latest = placed;
  });
  while (search.steps() < maxSteps && !signal.aborted) {
    const result = search.run(Math.min(maxSteps, search.steps() + stepsPerSlice));
    if (result !== null) return result === 'valid' ? [...latest] : null;
    await pause();
  }
  return null;
}

/** If the states along the order are not known, it describes all that are possible. */
function describeSteps(
  model: Model,
  part: Partition,
  order: readonly number[],
  knownStates: readonly unknown[] | undefined,
): LinearizationStep[] {
  const records = part.records();
  const isTimed = hasUsableTimes(records);
  const states = createStateSpace(model);
  let state = states.initial;
  return order.map((position, step) => {
    const operation = part.operations.operation(position);
    const record = records[position] as Operation;
    if (knownStates === undefined) state = states.next(state, operation);
    return {
      index: record.invoke.index,
      ...toEvidenceOperation(model, operation, record, isTimed),
      state: knownStates ? model.describeState(knownStates[step]) : states.describe(state),
    };
  });
}
