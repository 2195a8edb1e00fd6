import type { FaultEvent } from '../history/event.ts';
import { type Json, isObject } from '../json.ts';

/** One injected fault, assembled from its events in a history. */
export interface FaultSpan {
  readonly begin: FaultEvent;
  /** Absent if the fault was never verified to be active. */
  readonly active: FaultEvent | undefined;
  /** The start of healing. Absent if the history ends first. */
  readonly heal: FaultEvent | undefined;
  /** The verified end. Absent if the history ends first. */
  readonly end: FaultEvent | undefined;
}

/** The events of one fault, by phase. */
export type FaultPhases = Readonly<Partial<Record<FaultEvent['phase'], FaultEvent>>> & {
  readonly events: readonly FaultEvent[];
};

/** Groups fault events by fault, in order of injection. Of a repeated phase, the first event counts. */
export function assembleFaults(all: Iterable<FaultEvent>): FaultPhases[] {
  return [...Map.groupBy(all, ({ faultId }) => faultId).values()].map((events) => ({
    ...Object.fromEntries(events.toReversed().map((event) => [event.phase, event])),
    events,
  }));
}

/** Lists the faults without those that could not be injected. */
export function collectFaultSpans(events: readonly FaultEvent[]): FaultSpan[] {
  return assembleFaults(events).flatMap((phases) => {
    const { active, failed, begin = active, end = failed, heal = end } = phases;
    if (begin === undefined || (failed !== undefined && active === undefined)) return [];
    return [{ begin, active, heal, end }];
  });
}

/** Whether the fault may have been active at any time between two event indexes. */
export function overlapsSpan({ begin, end }: FaultSpan, from: number, to: number): boolean {
  return begin.index <= to && (end?.index ?? Infinity) >= from;
}

/** A field of the fault's description; undefined if the history does not have it. */
export function readFaultField({ value }: FaultEvent, name: string): Json | undefined {
  return isObject(value) ? value[name] : undefined;
}

/** The fault in words, such as `n3 (leader) killed`. */
export function describeFault(event: FaultEvent): string {
  const summary = readFaultField(event, 'summary');
  return typeof summary === 'string' ? summary : event.fault;
}

/** The nodes that a fault affected; empty if the history does not name them. */
export function listFaultTargets({ begin }: Pick<FaultSpan, 'begin'>): string[] {
  const targets = readFaultField(begin, 'targets');
  return Array.isArray(targets) ? targets.filter((each) => typeof each === 'string') : [];
}
