import type { Model, ModelOperation } from '../../models/model.ts';
import type { SearchSnapshot } from '../search/live-search.ts';
import type { PendingOperation } from './event-buffer.ts';
import { createPartitionSearch } from './partition-search.ts';

/** The streaming check of one partition: its search, loaded or saved, and its result. */
export interface PartitionChecker {
  /** The number of operations checked so far. */
  readonly operations: number;
  readonly outcome: PartitionOutcome;
  /** The operation that cannot be linearized; null unless the outcome is `impossible`. */
  readonly failure: LiveFailure | null;
  /** The number of open operations. */
  open(): number;
  isLoaded(): boolean;
  call(pending: PendingOperation, operation: ModelOperation): void;
  /** Passes the return of an open operation. */
  finish(pending: PendingOperation): void;
  /** Saves the search as plain data, to free memory. */
  unload(): void;
  /**
   * Returns the state needed to resume later. The partition must have no open operation and no
   * loaded search.
   */
  rest(): IdlePartition;
}

/** The saved state of a partition with no operation in flight. */
export interface IdlePartition {
  readonly saved: SearchSnapshot;
  readonly operations: number;
}

/** `too-hard` means that the budget was not enough. */
export type PartitionOutcome = 'open' | 'impossible' | 'too-hard';

export interface LiveFailure {
  readonly culprit: PendingOperation;
  /**
   * The operations that were open when it returned, itself included, in the order of their calls.
   */
  readonly open: readonly PendingOperation[];
  readonly states: readonly unknown[];
  readonly operationsBefore: number;
}

/** The steps are shared by all partitions; the memory limit is per partition. */
export interface StreamBudget {
  stepsLeft: number;
  stepsTaken: number;
  readonly maxBytes: number;
}

/** Steps per return that do not count against the budget. */
const freeSteps = 100;

/**
 * Creates the incremental linearizability checker of one sub-history (usually one key's), starting
 * from its saved state.
 */
export function createPartitionChecker(
  model: Model,
  budget: StreamBudget,
  from: IdlePartition,
): PartitionChecker {
  const open = new Set<PendingOperation>();
  const search = createPartitionSearch(model, from.saved);
  const failureAt = (culprit: PendingOperation, states: readonly unknown[]): LiveFailure => {
    return { culprit, open: [...open], states, operationsBefore: self.operations - open.size };
  };
  const conclude = (outcome: PartitionOutcome): void => {
    self.outcome = outcome;
    open.clear();
    search.drop();
  };
  const self = {
    operations: from.operations,
    outcome: 'open' as PartitionOutcome,
    failure: null as LiveFailure | null,
    open: () => open.size,
    isLoaded: () => search.isLoaded(),
    call(pending: PendingOperation, operation: ModelOperation): void {
      self.operations++;
      if (pending.end === 'crashed' || pending.end === 'given-up') {
        search.crash(operation);
        return;
      }
      pending.slot = search.call(operation);
      open.add(pending);
    },
    finish(pending: PendingOperation): void {
      const result = search.finish(pending.slot, budget.stepsLeft + freeSteps);
      budget.stepsTaken += search.steps();
      budget.stepsLeft -= Math.max(0, search.steps() - freeSteps);
      if (result === 'impossible') {
        self.failure = failureAt(pending, search.statesBefore());
        conclude('impossible');
      } else if (result === null || search.bytes() > budget.maxBytes) conclude('too-hard');
      else open.delete(pending);
    },
    unload: () => search.unload(),
    rest: () => ({ saved: search.saved(), operations: self.operations }),
  };
  return self;
}
