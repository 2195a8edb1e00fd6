import { type FaultEvent, type HistoryEvent, type OpEvent, isFaultEvent } from './event.ts';

/**
 * The events of a run, in order. It may not fit into memory, so iterate over it and do not copy it.
 */
export interface History {
  events(): Iterable<HistoryEvent>;
  /** @internal Spares `listFaultEvents` a pass over the operations. */
  faultEvents?(): readonly FaultEvent[];
  /** @internal Yields at least the events of a period, for `selectPeriod`. */
  eventsAround?(fromNs: number, toNs: number): Iterable<HistoryEvent>;
  /** @internal See `listKeyGroups`. */
  keyGroups?(): readonly History[];
}

/** Wraps an array of events as a history. */
export function historyOf(events: readonly HistoryEvent[]): History {
  return { events: () => events };
}

/**
 * An invocation with its completion. A missing completion, like an `info` one, leaves the operation
 * open to the end of the history: it may have taken effect at any time after its invocation.
 */
export interface Operation {
  readonly invoke: OpEvent;
  readonly complete?: OpEvent;
}

/** Pairs each invocation with the next completion of its process, in order of invocation. */
export function operationsOf(history: History): Operation[] {
  const operations: { invoke: OpEvent; complete?: OpEvent }[] = [];
  const open = new Map<number, { invoke: OpEvent; complete?: OpEvent }>();
  for (const event of history.events()) {
    if (isFaultEvent(event)) continue;
    if (event.phase === 'invoke') {
      const operation = { invoke: event };
      operations.push(operation);
      open.set(event.process, operation);
      continue;
    }
    const operation = open.get(event.process);
    if (operation === undefined) continue;
    operation.complete = event;
    open.delete(event.process);
  }
  return operations;
}

/** The node that responded. After a redirect, it is not the node that the client contacted. */
export function findRespondingNode({ invoke, complete }: Operation): string | undefined {
  return complete?.raw?.answeredBy ?? complete?.node ?? invoke.node;
}
