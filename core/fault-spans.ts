import type { FaultEvent } from './event.ts';
import type { Json, JsonObject } from './json.ts';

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

/** Groups fault events by fault, in order of injection. Faults that could not be injected are omitted. */
export function collectFaultSpans(events: readonly FaultEvent[]): FaultSpan[] {
  return [...Map.groupBy(events, ({ faultId }) => faultId).values()].flatMap((own) => {
    const find = (phase: FaultEvent['phase']): FaultEvent | undefined =>
      own.find((event) => event.phase === phase);
    const active = find('active');
    const begin = find('begin') ?? active;
    const failed = find('failed');
    if (begin === undefined || (failed !== undefined && active === undefined)) return [];
    const end = find('end') ?? failed;
    return [{ begin, active, heal: find('heal') ?? end, end }];
  });
}

/** Whether the fault may have been active at any time between two event indexes. */
export function overlapsSpan({ begin, end }: FaultSpan, from: number, to: number): boolean {
  return begin.index <= to && (end?.index ?? Infinity) >= from;
}

/** A field of the fault's description; undefined if the history does not have it. */
export function readFaultField({ value }: FaultEvent, name: string): Json | undefined {
  const isObject = typeof value === 'object' && value !== null && !Array.isArray(value);
  return isObject ? (value as JsonObject)[name] : undefined;
}

/** The fault in words, such as `n3 (leader) killed`. */
export function describeFault(event: FaultEvent): string {
  const summary = readFaultField(event, 'summary');
  return typeof summary === 'string' ? summary : event.fault;
}

/** The nodes that a fault affected; empty if the history does not name them. */
export function listFaultTargets({ begin }: FaultSpan): string[] {
  const targets = readFaultField(begin, 'targets');
  return Array.isArray(targets) ? targets.filter((each) => typeof each === 'string') : [];
}
