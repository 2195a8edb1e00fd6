// The events of simulated machines, with the questions that the search for links asks of them.
import { type FaultAction, getFaultAction } from '../../core/faults/fault-action.ts';
import { type FaultSpan, isActiveWithin } from '../../core/faults/fault-spans.ts';
import { findRespondingNode } from '../../core/history/history.ts';
import { selectPeriod } from '../../core/history/read-history.ts';
import type { TimedEvent } from '../../core/run/timeline.ts';
import type { Scene } from '../scene.ts';
import type { OpEvent } from '../../core/history/event.ts';
import {
  type FailedCallEvent,
  type Incident,
  isEnd,
  isFailedCall,
  listIncidents,
  listTimedEvents,
  resolutionNs,
} from './incidents.ts';

/** One process of a node. */
export interface Process {
  readonly node: string;
  readonly startNs: number;
  /** The node's events from this start to the next one. */
  readonly events: TimedEvent[];
  readonly failedCalls: FailedCallEvent[];
  /** Its exit, kill or power loss. */
  end?: TimedEvent;
}

/** A process that has not responded for longer than this may simply have had no requests. */
const maxStartNs = 10e9;

/** It has no events unless the nodes are simulated programs. */
export class Recording {
  readonly events: readonly TimedEvent[];
  readonly incidents: readonly Incident[];
  /** In the order of their starts. */
  readonly processes: readonly Process[];
  readonly #scene: Scene;

  constructor(scene: Scene) {
    this.#scene = scene;
    this.events = listTimedEvents(scene.timeline ?? []);
    this.incidents = listIncidents(this.events);
    this.processes = listProcesses(this.events);
  }

  /** Finds the latest process of a node. One that starts at that instant is already the next one. */
  findProcess(node: string | undefined, atNs: number): Process | undefined {
    return this.processes.findLast(
      (each) => each.node === node && each.startNs < atNs - resolutionNs,
    );
  }

  /** Whether a node that was started at one time had yet to respond to a client at another. */
  isStarting(node: string, startNs: number, atNs: number): boolean {
    if (atNs - startNs >= maxStartNs) return false;
    return !selectPeriod(this.#scene.history, startNs, atNs).some(
      (event) => event.timeNs > startNs && isResponseOf(node, event),
    );
  }

  /** Finds the fault that has killed a process, damaged a file or failed a call. No fault causes an exit. */
  findFault(event: TimedEvent): FaultSpan | undefined {
    const { kind, node, timeNs } = event;
    if (kind === 'exit') return undefined;
    const { faults, nemeses } = this.#scene;
    const candidates = faults.filter(
      (span) =>
        isActiveWithin(span, timeNs - resolutionNs, timeNs + resolutionNs) &&
        (span.targets.length === 0 || span.targets.includes(node)),
    );
    const findBy = (action: FaultAction): FaultSpan | undefined =>
      candidates.findLast((span) => getFaultAction(span, nemeses) === action);
    const isEviction = event.damage?.cause === 'failed sync' && !this.#isAtPowerLoss(event);
    if (isFailedCall(event) || isEviction) return findBy('fails-calls');
    const injecting = candidates.findLast(
      ({ targets, begin, active = begin }) =>
        targets.length > 0 && timeNs <= active.timeNs + resolutionNs,
    );
    return injecting ?? findBy('crashes') ?? findBy('stops') ?? findBy('runs-hooks');
  }

  #isAtPowerLoss({ node, timeNs }: TimedEvent): boolean {
    return this.incidents.some(
      ({ end }) => end?.kind === 'power' && end.node === node && end.timeNs === timeNs,
    );
  }
}

function isResponseOf(node: string, event: OpEvent): boolean {
  const { phase, reason } = event;
  const isResponse = phase === 'ok' || reason === 'refused' || reason === 'mismatch';
  return isResponse && findRespondingNode({ invoke: event, complete: event }) === node;
}

function listProcesses(events: readonly TimedEvent[]): Process[] {
  const processes: Process[] = [];
  const latest = new Map<string, Process>();
  for (const event of events) {
    const { kind, node, timeNs } = event;
    if (kind === 'start') {
      const started = { node, startNs: timeNs, events: [], failedCalls: [] };
      processes.push(started);
      latest.set(node, started);
    }
    const process = latest.get(node);
    if (process === undefined) continue;
    process.events.push(event);
    if (isFailedCall(event)) process.failedCalls.push(event);
    // A node that is already down can lose its power too.
    if (isEnd(event)) process.end ??= event;
  }
  return processes;
}
