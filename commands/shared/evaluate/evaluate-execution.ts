import type { NodeLog } from '../../../checkers/log-patterns.ts';
import type { Plan, Results, Run } from '../../../core/run/run.ts';
import type { CheckContext, Checker } from '../../../core/verdict/checker.ts';
import type { Obligation } from '../../../core/verdict/obligations.ts';
import type { Execution } from '../../../runner/execution.ts';
import { evaluateRun } from '../../../runner/verdict/evaluate.ts';
import { listUnsupported } from '../../../plan/unsupported.ts';
import { type Parts, getNemeses } from '../../../plan/registry/parts.ts';
import { type JudgeContext, getProcedure } from '../../../runner/procedure.ts';
import { executeUnsaved } from './execute-unsaved.ts';
import { realClock } from '../../../worlds/shared/real-clock.ts';

/** Follows a procedure whose verdict needs further runs. */
export interface JudgeListener {
  readonly onSuspicion?: JudgeContext['onSuspicion'] | undefined;
  /** Called before each further run, with its number. */
  readonly onRepetition?: ((number: number) => void) | undefined;
}

interface EvaluationContext extends Pick<CheckContext, 'signal' | 'threads'>, JudgeListener {
  readonly parts: Parts;
  readonly checker: Checker;
  /** What the user has asked for, beyond what every run owes. Default: nothing. */
  readonly asked?: readonly Obligation[];
  readonly readLogs: () => Iterable<NodeLog>;
  /** Whether they come from the run's directory. */
  readonly areLogsSaved: boolean;
  /** Those of a saved run, which name the bug that a replay follows. */
  readonly facts?: Run['facts'] | undefined;
}

/** Computes the verdict of an execution and the causes of its violations, whether it was saved or not. */
export async function evaluateExecution(
  plan: Plan,
  execution: Execution,
  {
    parts,
    checker,
    readLogs,
    areLogsSaved,
    facts,
    onSuspicion,
    onRepetition,
    ...context
  }: EvaluationContext,
): Promise<Results> {
  const { workload, system } = parts;
  const { signal } = context;
  let repetitions = 0;
  // These runs belong to the task that an executor is performing, and end with it. As tasks of their own,
  // they would wait for the worker that waits for them.
  const repeat = (control: Plan): Promise<Execution> => {
    onRepetition?.(++repetitions);
    return executeUnsaved(control, parts, signal);
  };
  const judged = await getProcedure(workload).judge(execution, {
    plan,
    system,
    checker,
    repeat,
    clock: realClock,
    onSuspicion: (summary) => onSuspicion?.(summary),
    signal,
  });
  return evaluateRun(plan, execution, judged.checker, {
    ...context,
    system,
    workload,
    logs: readLogs(),
    areLogsSaved,
    savedFacts: facts,
    unsupported: [...judged.record, ...listUnsupported(plan, parts, execution.facts)],
    nemeses: new Map(Object.entries(getNemeses(system))),
    hasNoLeader: system.traits.hasNoLeader,
  });
}
