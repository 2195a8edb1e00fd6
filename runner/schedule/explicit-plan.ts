import type { OpEvent } from '../../core/history/event.ts';
import type { Plan, PlannedOperation } from '../../core/run/run.ts';
import { findClientLeader } from '../faults/follow-leader.ts';
import { type MovingFaults, type RecordedRun, readRunFaults } from './run-faults.ts';
import { type LostFault, createSchedule } from './schedule.ts';

/** A plan that repeats a record, and the faults of the record that it lacks. */
export interface Repetition {
  readonly plan: Plan;
  readonly losses: readonly LostFault[];
  /** Whether the record came as far as the final restart of its plan. */
  readonly hasRestarted?: boolean;
}

/**
 * Returns a plan that lists a run's operations and its exact faults. Removing some of either leaves
 * the others unchanged. The final reads are not listed, because they depend on the run.
 */
export function createExplicitPlan(run: RecordedRun, moving: MovingFaults = 'aimed'): Repetition {
  const { plan, mainEndNs } = run;
  const { main, finalRestart } = readRunFaults(run, moving);
  const { faults, losses } = createSchedule(main);
  const sent = listSentOperations(run);
  const lastNs = sent.findLast(({ stage }) => stage === undefined)?.atNs ?? 0;
  // The main phase may have been extended.
  const timeMs = lastNs / 1e6 > plan.timeMs ? Math.ceil(mainEndNs / 1e6) : plan.timeMs;
  const operations = plan.operations ?? sent;
  const clientLeader = findClientLeader(plan);
  const explicit = { ...plan, timeMs, rate: 0, ops: 0, operations, faults };
  return {
    plan: { ...explicit, ...(clientLeader && { clientLeader }) },
    losses,
    hasRestarted: finalRestart !== undefined,
  };
}

/** Lists the operations that the workload sent, in the main phase and in the recovery check. */
export function listSentOperations(run: Omit<RecordedRun, 'statusSamples'>): PlannedOperation[] {
  const operations: PlannedOperation[] = [];
  for (const event of run.history.events()) {
    if (event.phase !== 'invoke') continue;
    const { stage } = event;
    if (stage === 'resume' || stage === 'restart') {
      operations.push({ ...toPlannedOperation(event, run.plan), stage });
    } else if (stage !== 'baseline' && event.timeNs < run.mainEndNs) {
      operations.push(toPlannedOperation(event, run.plan));
    }
  }
  return operations;
}

function toPlannedOperation(
  { process, timeNs, op, key, value }: OpEvent,
  { concurrency }: Plan,
): PlannedOperation {
  const worker = process % concurrency;
  return { atNs: timeNs, worker, op, ...(key === undefined ? {} : { key }), value };
}
