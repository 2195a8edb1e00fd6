// What a run does with a cluster that is ready. Nearly every workload only supplies a generator and a checker to
// the standard phases. One whose requests depend on its faults, or whose verdict needs further runs, has a
// procedure of its own.
import type { Clock } from '../core/time/clock.ts';
import type { WorldName } from '../core/cluster/cluster.ts';
import type { RawExchange } from '../core/history/event.ts';
import type { Plan, PlannedFault } from '../core/run/run.ts';
import type { System } from '../core/system/system.ts';
import type { Checker } from '../core/verdict/checker.ts';
import type { RecordEntry } from '../core/verdict/obligations.ts';
import type { Workload } from '../core/workload/workload.ts';
import { type Execution, collectExecution } from './execution.ts';
import type { NemesisChoice } from './faults/fault-plan.ts';
import { isAtStandstill } from './findings/observation.ts';
import { recoverFromFaults } from './phases/after-faults.ts';
import { compareStates } from './phases/catch-up.ts';
import { runFinalChecks } from './phases/final-checks/final-checks.ts';
import { runMainPhase } from './phases/main-phase.ts';
import { unfinished } from './phases/outcomes.ts';
import { type Recording, finishRecording } from './phases/recording.ts';
import type { ProcedureNeeds } from './phases/start-cluster.ts';
import { type Repetition, createExplicitPlan } from './schedule/explicit-plan.ts';
import type { MovingFaults, RecordedRun } from './schedule/run-faults.ts';

export interface Procedure {
  readonly needs: ProcedureNeeds;
  /** Sends the requests, injects the faults and heals them. */
  perform(run: Recording): Promise<Execution>;
  /** Decides how an execution is checked, after its cluster has stopped. The execution may be unfinished. */
  judge(execution: Execution, context: JudgeContext): Promise<ProcedureVerdict>;
  /** Returns a plan that fixes as much of a recorded run as can be fixed, for a replay or for shrinking. */
  createExplicitPlan(run: RecordedRun, moving?: MovingFaults): Repetition;
  /** Present if it plans its own faults. Its runs then have no swarm. */
  readonly planner?: FaultPlanner;
  /** Present if `dtest try` tests it by a run without faults. */
  readonly trial?: Trial;
}

export interface JudgeContext {
  readonly plan: Plan;
  readonly system: System;
  /** The workload's checker. */
  readonly checker: Checker;
  /** Executes a plan on a new cluster, and saves nothing. It ends early if `signal` aborts. */
  readonly repeat: (plan: Plan) => Promise<Execution>;
  /** It has real time, also if the plan is simulated. */
  readonly clock: Clock;
  /** Called with something that looks wrong, before the runs that confirm it, which may take minutes. */
  readonly onSuspicion: (summary: string) => void;
  readonly signal: AbortSignal | undefined;
}

export interface ProcedureVerdict {
  /** It gives the verdict on the history. */
  readonly checker: Checker;
  /** What the run owed and has exercised, beyond what every run owes. */
  readonly record: readonly RecordEntry[];
}

/** A procedure's part in planning. Its members are listed in the order of their use. */
export interface FaultPlanner {
  /** Returns the system with the workload's operations and limits, or unchanged if it cannot have them. */
  adaptSystem(system: System): System;
  /** Says what a system lacks that `adaptSystem` has left unchanged, and what to do. */
  explainUnsupported(system: System): string;
  chooseFaults(request: FaultRequest): NemesisChoice[];
  planFaults(kinds: readonly NemesisChoice[], plan: Pick<Plan, 'seed' | 'timeMs'>): PlannedFault[];
  /** Completes a plan. Throws `UsageError` if the user's options rule the procedure out. */
  finishPlan(
    draft: Plan,
    system: System,
    options: { readonly concurrency?: number | undefined },
  ): Plan;
}

/** What `--nemesis` asks for. */
export interface FaultRequest extends Pick<Plan, 'seed' | 'nodes'> {
  readonly system: System;
  readonly world: WorldName;
  /** Whether each seed may have a part of the faults. */
  readonly isSwarm: boolean;
  /** The faults that the user has named, or the set of faults that is left to the planner. */
  readonly wanted: readonly NemesisChoice[] | 'default' | 'all';
  /** Resolves names of faults, without those that this run cannot have or the user has left out. */
  readonly listPossible: (names: readonly string[]) => NemesisChoice[];
}

export interface Trial {
  /** The action, as a check names it, and as the progress does. */
  readonly did: string;
  readonly doing: string;
  readonly expected: string;
  /** Replaces that of the procedure. */
  readonly perform: Procedure['perform'];
  assess(execution: Execution): TrialResult;
}

export interface TrialResult {
  readonly came: string;
  readonly result: 'good' | 'wrong' | 'unclear';
  readonly exchanges?: readonly RawExchange[];
  readonly next?: string;
}

/** A workload that replaces the standard phases. */
export interface ProceduralWorkload extends Workload {
  readonly procedure: Procedure;
}

/** Clients send what the generator yields while faults follow their schedule, and the checker judges the history. */
export const standardProcedure: Procedure = {
  needs: { client: true, isolation: false },
  async perform(run) {
    const main = await runMainPhase(run);
    const aftermath = await recoverFromFaults(run, main);
    const catchUp = isAtStandstill(aftermath) ? unfinished : await compareStates(run);
    const measurements = await finishRecording(run, aftermath);
    const finalChecks = await runFinalChecks(run, { ...aftermath.phases, catchUp });

    run.meter.enter('stopping');
    return collectExecution(run, { main, aftermath, catchUp, measurements, finalChecks });
  },
  judge: (_execution, { checker }) => Promise.resolve({ checker, record: [] }),
  createExplicitPlan,
};

export function getProcedure(workload: Workload | ProceduralWorkload): Procedure {
  return 'procedure' in workload ? workload.procedure : standardProcedure;
}
