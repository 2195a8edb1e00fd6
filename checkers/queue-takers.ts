// An indeterminate dequeue may take effect at any later time, so one early outage could excuse
// every loss in the rest of a run. In practice, a request does not outlive its faults for long.
import { type OpEvent, isFaultEvent } from '../core/history/event.ts';
import { collectFaultSpans, overlapsSpan } from '../core/faults/fault-spans.ts';
import type { History, Operation } from '../core/history/history.ts';

/** Allows for reconnections and retransmissions after a fault. */
const lingerNs = 5e9;

/** Counts the elements of one queue that were enqueued too late for any of its indeterminate dequeues. */
export type LateElementCounter = (
  enqueues: readonly OpEvent[],
  takers: readonly Operation[],
) => number;

/** Creates the counter for a history. */
export function createLateElementCounter(history: History): LateElementCounter {
  const faults = collectFaultSpans([...history.events()].filter(isFaultEvent));
  const findExpiryNs = ({ invoke, complete }: Operation): number => {
    if (complete === undefined) return Infinity;
    const endsNs = faults
      .filter((fault) => overlapsSpan(fault, invoke.index, complete.index))
      .map(({ end }) => end?.timeNs ?? Infinity);
    return Math.max(complete.timeNs, ...endsNs) + lingerNs;
  };
  return (enqueues, takers) => {
    if (enqueues.length === 0) return 0;
    const expiriesNs = takers.map(findExpiryNs).sort((one, other) => other - one);
    // The latest element has the fewest candidates.
    let taken = 0;
    for (const { timeNs } of enqueues.toSorted((one, other) => other.timeNs - one.timeNs)) {
      if ((expiriesNs[taken] ?? -Infinity) >= timeNs) taken++;
    }
    return enqueues.length - taken;
  };
}
