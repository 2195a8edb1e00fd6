// The one way from a record to a schedule: for replays of runs and of histories, and for shrinking.

import type { Fault } from '../../core/faults/nemesis.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { PlannedFault } from '../../core/run/run.ts';

/** A fault as a run or a history recorded it. */
export interface RecordedFault {
  /** Its name in the record, which dtest need not know. */
  readonly kind: string;
  readonly beginNs: number;
  readonly healNs: number;
  /** What was injected, or why dtest cannot tell. */
  readonly fault: Fault | { readonly why: string };
  /** The entry of the plan from which it came, if it has one. */
  readonly origin?: Partial<PlannedFault> | undefined;
  /** The leader with which its targets move. Default: they stay. */
  readonly leader?: NodeId | undefined;
}

/** A recorded fault that a replay cannot inject as it was. */
export interface LostFault {
  /** Its kind and variant, or its name in the history. */
  readonly fault: string;
  /** Both times are absent for the final restart of all nodes. */
  readonly atMs?: number;
  readonly durationMs?: number;
  /** Its targets, if they are known. */
  readonly nodes?: readonly NodeId[];
  readonly why: string;
}

/** Exact faults, and those of the record that are missing from them. */
export interface Schedule {
  readonly faults: readonly PlannedFault[];
  readonly losses: readonly LostFault[];
}

/** Converts recorded faults to exact ones with the same targets, order and overlaps. */
export function createSchedule(record: readonly RecordedFault[]): Schedule {
  const faults: PlannedFault[] = [];
  const losses: LostFault[] = [];
  const ordered = record.toSorted((a, b) => a.beginNs - b.beginNs);
  for (const recorded of ordered) {
    const { kind, beginNs, healNs, fault, origin = {}, leader } = recorded;
    const durationMs = (healNs - beginNs) / 1e6;
    const times = { atMs: beginNs / 1e6, durationMs };
    if ('why' in fault) {
      const { nodes } = origin;
      losses.push({ fault: kind, ...times, ...(nodes && { nodes }), why: fault.why });
      continue;
    }
    // What the fault waited for is now part of its times.
    const { afterElections: _elections, until: _until, leader: _leader, ...aim } = origin;
    faults.push({
      draw: faults.length,
      ...aim,
      kind,
      variant: fault.variant,
      ...times,
      ...(leader !== undefined && { leader }),
      fault,
      isScheduled: true,
    });
  }
  return { faults, losses };
}

/** Returns a fault that keeps its times, and chooses new targets within the usual limits. */
export function releaseTargets(planned: PlannedFault): PlannedFault {
  const { fault: _fault, leader: _leader, isScheduled: _isScheduled, ...open } = planned;
  return open;
}
