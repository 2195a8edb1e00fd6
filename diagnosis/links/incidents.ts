import type { TimedEvent, TimelineEvent } from '../../core/run/timeline.ts';
import type { FailedCall } from '../../core/simulation/failed-call.ts';
import type { FileDamage } from '../../core/simulation/file-damage.ts';

export type DamageEvent = TimedEvent & { readonly damage: FileDamage };
export type FailedCallEvent = TimedEvent & { readonly failedCall: FailedCall };

export function isDamage(event: TimedEvent): event is DamageEvent {
  return event.damage !== undefined;
}

export function isEnd({ kind }: TimedEvent): boolean {
  return kind === 'exit' || kind === 'kill' || kind === 'power';
}

export function isFailedCall(event: TimedEvent): event is FailedCallEvent {
  return event.failedCall !== undefined;
}

/**
 * What has happened to one simulated machine at one moment. The timeline has several lines for it,
 * such as a failed sync, the bytes that it has dropped and the exit that follows, but a story has one step.
 */
export interface Incident {
  readonly node: string;
  readonly timeNs: number;
  readonly failedCalls: FailedCallEvent[];
  readonly damage: DamageEvent[];
  /** The end of the process: an exit, a kill or a power loss. */
  end?: TimedEvent;
}

/** `timeline.log` rounds times to this. */
export const resolutionNs = 1000;
/** A program needs a moment to log an error and exit. */
export const maxIncidentNs = 5e6;

export function listTimedEvents(timeline: readonly TimelineEvent[]): TimedEvent[] {
  return timeline.filter((event): event is TimedEvent => event.timeNs !== null);
}

export function listIncidents(events: readonly TimedEvent[]): Incident[] {
  const incidents: Incident[] = [];
  const open = new Map<string, Incident>();
  for (const event of events) {
    const { node, kind, timeNs } = event;
    if (kind === 'start') open.delete(node);
    if (!isEnd(event) && !isDamage(event) && !isFailedCall(event)) continue;
    let incident = open.get(node);
    if (
      incident === undefined ||
      timeNs - incident.timeNs > maxIncidentNs ||
      (isEnd(event) && incident.end)
    ) {
      incident = { node, timeNs, failedCalls: [], damage: [] };
      open.set(node, incident);
      incidents.push(incident);
    }
    if (isDamage(event)) incident.damage.push(event);
    else if (isFailedCall(event)) incident.failedCalls.push(event);
    else incident.end = event;
  }
  return incidents;
}

/** Whether one of an incident's failed calls was on one of these files. */
export function hasFailedOn({ failedCalls }: Incident, paths: Iterable<string>): boolean {
  return [...paths].some((path) => failedCalls.some(({ failedCall }) => failedCall.path === path));
}
