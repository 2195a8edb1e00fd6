// Compares the faults that occurred with those that a schedule asked for.

import { isFaultEvent } from '../../core/history/event.ts';
import {
  type FaultPhases,
  assembleFaults,
  listFaultTargets,
  readFaultField,
} from '../../core/faults/fault-spans.ts';
import { isExact } from '../../core/faults/planned-fault.ts';
import type { PlannedFault, RunWarning } from '../../core/run/run.ts';
import type { NumberedFault } from '../faults/loop-options.ts';
import { listSteps } from '../faults/fault-sequence.ts';
import type { RecordedRun } from './run-faults.ts';

type ScheduledRun = Pick<RecordedRun, 'plan' | 'history'>;

interface Outcome extends NumberedFault {
  readonly phases: FaultPhases;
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
    .map(({ planned, phases }) => ({
      planned,
      lateMs: (phases.begin?.timeNs ?? 0) / 1e6 - planned.atMs,
    }))
    .sort((a, b) => b.lateMs - a.lateMs);
  if (worst === undefined || worst.lateMs < toleranceMs) return [];
  const why = isExact(worst.planned)
    ? 'the steps before it were slow'
    : 'it waited for other faults; give it "nodes" to inject it on time';
  const summary = `${nameFault(worst.planned)} began ${formatSeconds(worst.lateMs)} late, because ${why}`;
  return [{ summary, log: [] }];
}

function listOutcomes({ plan, history }: ScheduledRun): Outcome[] {
  if (!plan.faults.some(({ isScheduled }) => isScheduled)) return [];
  const faults = assembleFaults([...history.events()].filter(isFaultEvent));
  const byId = new Map(faults.map((phases) => [phases.events[0]?.faultId, phases]));
  return plan.faults
    .map((planned, id) => ({ id, planned, phases: byId.get(id) ?? { events: [] } }))
    .filter(({ planned }) => planned.isScheduled);
}

function describeDifference({ planned, phases: { active, failed } }: Outcome): string | null {
  if (active === undefined) {
    const why = failed && readFaultField(failed, 'why');
    return `${nameFault(planned)} was not injected: ${typeof why === 'string' ? why : 'the workload ended first; raise --time or --ops'}`;
  }
  const wanted = planned.fault?.targets ?? planned.nodes;
  const hit = listFaultTargets({ begin: active });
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
  const byId = new Map(outcomes.map(({ id, phases }) => [id, phases]));
  let begunIndex = -1;
  for (const { id, planned, phase } of listSteps(
    outcomes.filter((each) => isExact(each.planned)),
  )) {
    const index = byId.get(id)?.[phase]?.index ?? Infinity;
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
