// Compares the faults that occurred with those that a schedule asked for.

import { type FaultSpan, decodeFaults } from '../../core/faults/fault-spans.ts';
import { isExact } from '../../core/faults/planned-fault.ts';
import type { PlannedFault, RunWarning } from '../../core/run/run.ts';
import { signatures } from '../../core/verdict/signatures.ts';
import type { NumberedFault } from '../faults/loop-options.ts';
import { listSteps } from '../faults/fault-sequence.ts';
import { listFaultEvents } from '../../core/history/read-history.ts';
import type { RecordedRun } from './run-faults.ts';

type ScheduledRun = Pick<RecordedRun, 'plan' | 'history'>;

interface Outcome extends NumberedFault {
  /** Absent if the run ended before it was due. */
  readonly span: FaultSpan | undefined;
}

/** Describes how the faults that were due by a time differ from the schedule, if they do. */
export function findDeviations(run: ScheduledRun, dueByNs = Infinity): string[] {
  const due = listOutcomes(run).filter(({ planned }) => planned.atMs * 1e6 < dueByNs);
  const [first, ...others] = due.flatMap((outcome) => describeDifference(outcome) ?? []);
  if (first === undefined) return findReordering(due);
  return [others.length === 0 ? first : `${first} (and ${others.length} more of the schedule)`];
}

/** Any machine may be this late. */
const toleranceMs = 1000;

/** Warns of the scheduled fault that began the longest after its time. */
export function listDelayWarnings(run: ScheduledRun): RunWarning[] {
  const [worst] = listOutcomes(run)
    .filter(({ planned }) => planned.afterElections === undefined)
    .map(({ planned, span }) => ({
      planned,
      lateMs:
        (span === undefined || span.status === 'skipped' ? 0 : span.begin.timeNs) / 1e6 -
        planned.atMs,
    }))
    .sort((a, b) => b.lateMs - a.lateMs);
  if (worst === undefined || worst.lateMs < toleranceMs) return [];
  const why = isExact(worst.planned)
    ? 'the steps before it were slow'
    : 'it waited for other faults; give it "nodes" to inject it on time';
  const summary = `${nameFault(worst.planned)} began ${formatSeconds(worst.lateMs)} late, because ${why}`;
  return [{ signature: signatures.lateFault, summary, log: [] }];
}

function listOutcomes({ plan, history }: ScheduledRun): Outcome[] {
  if (!plan.faults.some(({ isScheduled }) => isScheduled)) return [];
  const faults = decodeFaults(listFaultEvents(history));
  const byId = new Map(faults.map((span) => [span.faultId, span]));
  return plan.faults
    .map((planned, id) => ({ id, planned, span: byId.get(id) }))
    .filter(({ planned }) => planned.isScheduled);
}

function describeDifference({ planned, span }: Outcome): string | null {
  if (span?.active === undefined) {
    const why = span?.error;
    return `${nameFault(planned)} was not injected: ${why ?? 'the workload ended first; raise --time or --ops'}`;
  }
  const wanted = planned.fault?.targets ?? planned.nodes;
  const hit = span.targets;
  // A fault of a clock makes no node unavailable, and so has no targets.
  if (wanted === undefined || hit.length === 0) return null;
  const mayDiffer = planned.leader !== undefined;
  const isSame =
    hit.length === wanted.length && (mayDiffer || wanted.every((node) => hit.includes(node)));
  return isSame
    ? null
    : `${nameFault(planned)} hit ${hit.join(', ')} instead of ${wanted.join(', ')}`;
}

/** Every exact fault must begin after the same beginnings, and before the same ends, as planned. */
function findReordering(outcomes: readonly Outcome[]): string[] {
  const byId = new Map(outcomes.map(({ id, span }) => [id, span]));
  let begunIndex = -1;
  for (const { id, planned, phase } of listSteps(
    outcomes.filter((each) => isExact(each.planned)),
  )) {
    const event = byId.get(id)?.[phase];
    const index = event?.phase === phase ? event.index : Infinity;
    if (index < begunIndex) return [`${nameFault(planned)} did not keep its place in the schedule`];
    if (phase === 'begin') begunIndex = index;
  }
  return [];
}

function nameFault({ kind, atMs }: PlannedFault): string {
  return `the fault "${kind}" at ${formatSeconds(atMs)}`;
}

function formatSeconds(timeMs: number): string {
  return `${Number((timeMs / 1000).toFixed(2))} s`;
}
