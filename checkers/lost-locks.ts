import { findMax } from '../core/collections/arrays.ts';
import type { OpEvent } from '../core/history/event.ts';
import type { Operation } from '../core/history/history.ts';
import { outcomeOf } from './violations.ts';
import { renewalNames } from './lock-holds.ts';

/**
 * The first and last attempt of a client that could not acquire a lock although its lease had
 * expired.
 */
export interface LostLock {
  readonly first: OpEvent;
  readonly last: OpEvent;
}

/** A client that finds a lock held may have to watch it for a whole lease before it takes it over. */
const maxWaitInLeases = 4;

/**
 * Finds a client whose acquisitions were rejected as "already held" for several leases, while no
 * client acquired or renewed the lock. This requires a history that records failure reasons.
 */
export function findLostLock(operations: readonly Operation[], leaseMs: number): LostLock | null {
  const acquires = operations.filter(({ invoke }) => invoke.op === 'acquire');
  const renewals = operations.filter(({ invoke }) => renewalNames.includes(invoke.op));
  const taken = [...acquires, ...renewals].filter((each) => outcomeOf(each) !== 'fail');
  const lastTaken = findMax(taken.map(({ complete, invoke }) => (complete ?? invoke).index));
  const firstOf = new Map<number, OpEvent>();
  for (const { invoke, complete } of acquires) {
    if (invoke.index < lastTaken || complete?.reason !== 'mismatch') continue;
    const first = firstOf.get(invoke.process) ?? invoke;
    firstOf.set(invoke.process, first);
    if (invoke.timeNs - first.timeNs > maxWaitInLeases * leaseMs * 1e6) {
      return { first, last: invoke };
    }
  }
  return null;
}
