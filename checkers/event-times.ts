import { findMax, findMin } from '../core/collections/arrays.ts';
import type { OpEvent } from '../core/history/event.ts';
import type { Operation } from '../core/history/history.ts';

/** A clock is too coarse if at least this fraction of operations have zero duration. */
export const coarseClockRatio = 1 / 4;

/**
 * Returns whether a history's timestamps distinguish its events. They do not if the file had no
 * times, so that each event's index is its time, or if the clock is so coarse that many operations
 * have zero duration.
 */
export function hasUsableTimes(operations: readonly Operation[]): boolean {
  let isTimed = false;
  let succeeded = 0;
  let instantaneous = 0;
  for (const { invoke, complete } of operations) {
    isTimed ||= invoke.timeNs !== invoke.index;
    if (complete?.phase !== 'ok') continue;
    succeeded++;
    if (complete.timeNs === invoke.timeNs) instantaneous++;
  }
  return isTimed && (instantaneous === 0 || instantaneous < coarseClockRatio * succeeded);
}

/** Returns an event's time, or its index if the timestamps are not usable. */
export function getEventTime({ index, timeNs }: OpEvent, isTimed: boolean): number {
  return isTimed ? timeNs : index;
}

/** The time from the first invocation to the last completion of some operations. */
export function findTimeWindow(records: readonly Operation[], isTimed: boolean) {
  return {
    fromNs: findMin(records.map(({ invoke }) => getEventTime(invoke, isTimed))),
    toNs: findMax(records.map(({ invoke, complete }) => getEventTime(complete ?? invoke, isTimed))),
  };
}
