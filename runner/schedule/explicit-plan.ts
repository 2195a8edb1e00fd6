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
  const { mainEndNs } = run;
  const plan = omitCut(run.plan);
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

/**
 * Returns a plan with a run's exact faults, whose operations the workload generates again from the seed, as many as
 * the run sent. It is for a run with too many to list.
 */
export function createGeneratedPlan(run: RecordedRun): Repetition {
  const { mainEndNs } = run;
  const plan = omitCut(run.plan);
  const { main, finalRestart } = readRunFaults(run, 'aimed');
  const { faults, losses } = createSchedule(main);
  const clientLeader = findClientLeader(plan);
  const ops = countSentOperations(run);
  // It ends with its last operation, for which a slower system needs longer.
  const timeMs = Math.max(plan.timeMs, Math.ceil((2 * mainEndNs) / 1e6));
  return {
    plan: { ...plan, timeMs, ops, faults, ...(clientLeader && { clientLeader }) },
    losses,
    hasRestarted: finalRestart !== undefined,
  };
}

/** Counts the operations that the workload sent in the main phase. */
export function countSentOperations({
  history,
  mainEndNs,
}: Pick<RecordedRun, 'history' | 'mainEndNs'>): number {
  let count = 0;
  for (const event of history.events()) {
    if (event.phase === 'invoke' && findSendingStage(event, mainEndNs) === 'main') count++;
  }
  return count;
}

/** Returns undefined for an operation that the workload did not send, such as a final read. */
function findSendingStage(
  { stage, timeNs }: OpEvent,
  mainEndNs: number,
): PlannedOperation['stage'] | 'main' {
  if (stage === 'resume' || stage === 'restart') return stage;
  return stage !== 'baseline' && timeNs < mainEndNs ? 'main' : undefined;
}

/** Lists the operations that the workload sent, in the main phase and in the recovery check. */
export function listSentOperations(run: Omit<RecordedRun, 'statusSamples'>): PlannedOperation[] {
  const operations: PlannedOperation[] = [];
  for (const event of run.history.events()) {
    if (event.phase !== 'invoke') continue;
    const stage = findSendingStage(event, run.mainEndNs);
    if (stage === undefined) continue;
    const operation = toPlannedOperation(event, run.plan);
    operations.push(stage === 'main' ? operation : { ...operation, stage });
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

/** A cut counts the acts of one seed's faults, and means nothing for other faults or another seed. */
export function omitCut({ cut: _, ...plan }: Plan): Plan {
  return plan;
}
