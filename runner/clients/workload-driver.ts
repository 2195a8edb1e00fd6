import type { OpGenerator } from '../../core/workload/generator.ts';
import type { Plan, PlannedOperation } from '../../core/run/run.ts';
import { arrivals, pending, timeLimit } from '../../workloads/generators/combinators.ts';
import { recorded } from '../../workloads/generators/recorded.ts';
import type { FaultLoop } from '../faults/fault-loop.ts';
import { type OpSource, type OpSourceOptions, createOpSource } from './op-source.ts';
import { createPacedSource } from './paced-source.ts';
import { type RunContext, createPhaseSource, getGenerators } from '../run-context.ts';
import type { Test } from '../test.ts';
import { sendInBursts } from './bursts.ts';
import type { ClientGate } from './client-gate.ts';
import { ServingWorkers } from './serving-workers.ts';
import { getNodeKind } from '../../core/cluster/world-traits.ts';

export type ResumeStage = NonNullable<PlannedOperation['stage']>;

type FaultProgress = Pick<FaultLoop, 'isKindPending' | 'delayNs' | 'postponedNs'>;

/** Supplies the workload's operations: first for the main phase, then for the recovery check. */
export interface WorkloadDriver {
  readonly main: OpSource;
  /**
   * Continues the workload where its last source stopped, so that keys and values stay unique. If the
   * plan lists the operations, the source has those of this stage and ignores `endNs`.
   */
  resume(stage: ResumeStage, endNs: number): OpSource;
}

const minOvertimeNs = 5e9;
const maxOvertimeNs = 30e9;
/** Each serial fault waits for the restarts before it, and tests something that the others do not. */
const maxOvertimePerSerialFaultNs = 15e9;
/** Slow recoveries may double the length of a run, or add this much to a short one. */
const maxPostponementNs = 60e9;

/**
 * Creates the source of a run's workload operations, for the main phase and for resuming after
 * faults.
 */
export function createWorkloadDriver(
  context: RunContext,
  faults: FaultLoop,
  gate?: Pick<ClientGate, 'isAimed'>,
): WorkloadDriver {
  const { test, recorder } = context;
  const { plan } = test;
  let resumedUntilNs: number | undefined;
  let resumptions = 0;
  const cutNs = plan.cut?.workloadEndNs ?? Infinity;
  const endNs = (): number => resumedUntilNs ?? Math.min(cutNs, findMainEndNs(test, faults));
  const isRealTime = getNodeKind(test.plan) === 'real';
  const listed = listPlanned(plan);
  const replayed = listed && isRealTime ? keepInStep(listed, faults.lagNs) : listed;
  const clientOperations = test.system.driver.operations;
  const generate = (): OpGenerator =>
    getGenerators(context).generator({ ...plan, isRealTime, clientOperations });
  const operations =
    replayed ?? paceMainPhase(plan, gate ? reportAim(generate(), gate) : generate());
  // For a simulated protocol, the order of the draws is part of what a seed reproduces.
  const isPaced =
    plan.rate > 0 && plan.operations === undefined && getNodeKind(plan) !== 'protocol';
  const createSource = isPaced ? createPacedSource : createOpSource;
  const main = createPhaseSource(context, 'main', timeLimit(endNs, operations), {
    maxOps: plan.ops,
    createSource: isPaced && !isRealTime ? createServingSource : createSource,
  });
  let last = main;
  return {
    main,
    resume(name, untilNs) {
      const nowNs = recorder.nowNs();
      const planned = listPlanned(plan, { name, startNs: nowNs });
      resumedUntilNs = untilNs;
      const generator = planned ?? timeLimit(endNs, pace(plan, last.remaining(), nowNs));
      last = createPhaseSource(context, `${name}/${resumptions++}`, generator, { createSource });
      return last;
    },
  };
}

/** Only for a simulated program, since the figures of a real run must show what its clients would see. */
function createServingSource(options: OpSourceOptions): OpSource {
  return createPacedSource(
    options,
    new ServingWorkers(options.workers, options.rng.split('workers')),
  );
}

/**
 * Returns the time at which the main phase ends. On a busy machine a restart can take so long that a
 * kind of fault has not been injected by the planned end. The run would prove nothing about it, so it
 * continues until that fault is over, within a limit.
 */
export function findMainEndNs(
  { plan, nemeses }: Pick<Test, 'plan' | 'nemeses'>,
  faults: FaultProgress,
): number {
  const timeNs = plan.timeMs * 1e6;
  // A replay ends with its last operation, for which a slower system needs longer.
  if (plan.operations !== undefined && plan.ops > 0) return 2 * timeNs + maxPostponementNs;
  const endNs = timeNs + Math.min(faults.postponedNs(), Math.max(timeNs, maxPostponementNs));
  if (getNodeKind(plan) !== 'real' || !faults.isKindPending()) return endNs;
  // Ambushes get only the grace period, because each of them would wait in vain for a slow failover.
  const serial = plan.faults.filter(
    ({ isSerial, kind, until }) =>
      isSerial === true &&
      nemeses.get(kind)?.selection.isStateTriggered !== true &&
      until === undefined,
  );
  if (serial.length > 0) return endNs + serial.length * maxOvertimePerSerialFaultNs;
  const graceNs = Math.max(timeNs / 2, minOvertimeNs);
  return endNs + Math.min(graceNs + faults.delayNs(), maxOvertimeNs);
}

/** Waiting for a fault that is only this late would keep operations from racing with it. */
const toleratedLagNs = 20e6;

/** Makes listed operations as late as the faults, or they would be over before their fault begins. */
function keepInStep(inner: OpGenerator, measureLagNs: () => number): OpGenerator {
  const self: OpGenerator = {
    next(context) {
      const lagNs = Math.max(0, measureLagNs() - toleratedLagNs);
      const next = inner.next({ ...context, timeNs: context.timeNs - lagNs });
      if (next.kind === 'done') return next;
      const then = keepInStep(next.then, measureLagNs);
      if (next.kind === 'op') return { ...next, then };
      const untilNs = (next.untilNs ?? Infinity) + lagNs;
      // The lag may shrink at the next fault.
      return pending(
        lagNs > 0 ? Math.min(untilNs, context.timeNs + toleratedLagNs) : untilNs,
        then,
      );
    },
    update: () => self,
  };
  return self;
}

function reportAim(inner: OpGenerator, gate: Pick<ClientGate, 'isAimed'>): OpGenerator {
  const wrap = (next: OpGenerator): OpGenerator => (next === inner ? self : reportAim(next, gate));
  const self: OpGenerator = {
    next(context) {
      const next = inner.next({ ...context, isAimed: gate.isAimed });
      return next.kind === 'done' ? next : { ...next, then: wrap(next.then) };
    },
    update: (event) => wrap(inner.update(event)),
  };
  return self;
}

/** With a rate, operations fall due at Poisson arrivals, whether or not a client is free. */
function pace({ rate }: Plan, inner: OpGenerator, startNs: number): OpGenerator {
  return rate === 0 ? inner : arrivals({ opsPerSecond: rate, poisson: true, startNs, inner });
}

function paceMainPhase(plan: Plan, inner: OpGenerator): OpGenerator {
  const steady = pace(plan, inner, 0);
  const periodMs = plan.conditions?.burstPeriodMs;
  return periodMs === undefined ? steady : sendInBursts(steady, periodMs);
}

/** Returns the operations that the plan lists for the main phase or a later stage, if it lists any. */
function listPlanned(
  { operations, concurrency }: Plan,
  stage?: { readonly name: ResumeStage; readonly startNs: number },
): OpGenerator | undefined {
  if (operations === undefined) return undefined;
  const own = operations.filter((operation) => operation.stage === stage?.name);
  if (stage === undefined) return recorded(own, concurrency);
  const shiftNs = stage.startNs - (own[0]?.atNs ?? 0);
  const shifted = own.map((operation) => ({ ...operation, atNs: operation.atNs + shiftNs }));
  return recorded(shifted, concurrency);
}
