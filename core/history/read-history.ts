// Ways to read a history that hold little of it in memory, and that skip what a long one need not load.
import { type FaultEvent, type HistoryEvent, type OpEvent, isFaultEvent } from './event.ts';
import type { History, Operation } from './history.ts';

/** Returns a view of the events that satisfy `keep`. It copies none. */
export function filterHistory(history: History, keep: (event: HistoryEvent) => boolean): History {
  return { events: () => Iterator.from(history.events()).filter(keep) };
}

/** Lists the events of a history's faults. */
export function listFaultEvents(history: History): readonly FaultEvent[] {
  return history.faultEvents?.() ?? Iterator.from(history.events()).filter(isFaultEvent).toArray();
}

/** Yields the clients' events from one time to another, both included. */
export function* selectPeriod(history: History, fromNs: number, toNs: number): Generator<OpEvent> {
  for (const event of history.eventsAround?.(fromNs, toNs) ?? history.events()) {
    if (!isFaultEvent(event) && event.timeNs >= fromNs && event.timeNs <= toNs) yield event;
  }
}

/**
 * Divides a history that is not in memory into parts that fit, the oldest keys first. Each has all operations on some
 * keys, and all faults. A history in memory is its only part.
 */
export function listKeyGroups(history: History): readonly History[] {
  return history.keyGroups?.() ?? [history];
}

/** Yields each operation when it is complete, and at last the open ones. Unlike `operationsOf`, it retains none. */
export function* readOperations(history: History): Generator<Operation> {
  const open = new Map<number, OpEvent>();
  for (const event of history.events()) {
    if (isFaultEvent(event)) continue;
    if (event.phase === 'invoke') {
      open.set(event.process, event);
      continue;
    }
    const invoke = open.get(event.process);
    open.delete(event.process);
    if (invoke !== undefined) yield { invoke, complete: event };
  }
  for (const invoke of open.values()) yield { invoke };
}
