import type { StatusSample } from '../core/faults/nemesis.ts';
import type { History } from '../core/history/history.ts';
import type { Plan, Results, Run } from '../core/run/run.ts';
import type { MessageRecord } from './messages/message-record.ts';
import type { TimelineEvent } from '../core/run/timeline.ts';

/** The input of charts and timelines: a run, or an externally recorded history. */
export interface ReportInput {
  readonly name: string;
  readonly history: History;
  readonly results: Pick<Results, 'verdict' | 'stats'>;
  /** Absent for an external history. */
  readonly plan?: Plan;
}

/** A run with node status samples, one for every change. */
export interface WithStatusSamples {
  readonly statusSamples: readonly StatusSample[];
}

export function hasStatusSamples<Of extends ReportInput>(run: Of): run is Of & WithStatusSamples {
  return 'statusSamples' in run;
}

/** A run for which the messages around each violation were recorded. */
export interface WithMessages {
  readonly messages: MessageRecord;
}

export function hasMessages(run: Run): run is Run & WithMessages {
  return 'messages' in run;
}

/** A failed run with the events of its `timeline.log`. */
export interface WithTimeline {
  readonly timeline: readonly TimelineEvent[];
}

export function hasTimeline(run: Run): run is Run & WithTimeline {
  return 'timeline' in run;
}
