// Simulates a seed whose faults stop acting after a number of acts.
import type { ProposedAct } from '../../../core/faults/fault-act.ts';
import {
  type FaultSpan,
  isActiveWithin,
  listFaultSpans,
} from '../../../core/faults/fault-spans.ts';
import type { Plan, Results, RunCut } from '../../../core/run/run.ts';
import type { TimedEvent } from '../../../core/run/timeline.ts';
import { maskData } from '../../../core/secrets/mask.ts';
import { type FaultAct, isStorageLink } from '../../../core/verdict/cause.ts';
import { summarizeAttempt } from '../../../diagnosis/bugs/attempts.ts';
import { isWrongResult } from '../../../diagnosis/bugs/identity.ts';
import { listBugs, listEarlierFaults, toShownBug } from '../../../diagnosis/bugs/run-bugs.ts';
import type {
  ShortenedRun,
  ShortenedRunBug,
} from '../../../diagnosis/experiment/shortened-runs.ts';
import { toCauseCall } from '../../../diagnosis/links/calls.ts';
import { toLinkedFault } from '../../../diagnosis/links/storage-links.ts';
import { findRolesAt, isSoleLeader, listRoleChanges } from '../../../diagnosis/roles.ts';
import type { Execution } from '../../../runner/execution.ts';
import { type SimulationResult, simulate } from '../evaluate/simulate.ts';
import type { Parts } from '../../../plan/registry/parts.ts';

/** An act on the simulation's clock. */
interface TimedAct extends ProposedAct {
  readonly timeNs: number;
}

export interface ShortenedSimulation {
  readonly run: ShortenedRun;
  readonly simulated: SimulationResult;
}

interface FinishedRun {
  readonly execution: Execution;
  readonly results: Results;
}

/** Follows the faults of one simulated run. */
export interface ActLog {
  /** See `SimulationOptions`. */
  readonly onAct: (act: ProposedAct, timeNs: number) => void;
  describe(plan: Plan, run: FinishedRun): ShortenedRun;
}

export function createActLog(): ActLog {
  const admitted: TimedAct[] = [];
  return {
    onAct: (act, timeNs) => void admitted.push({ ...act, timeNs }),
    describe(plan, run) {
      const spans = listFaultSpans(run.execution.history);
      return maskData({
        acts: describeActs(admitted, spans, run.execution),
        bugs: describeBugs(plan, spans, run),
        hasGap: summarizeAttempt(run.results).hasGap,
      });
    },
  };
}

/** Everything else stays as it is: a fault lasts for its time, and the final checks restart the nodes. */
export async function simulateShortened(
  plan: Plan,
  cut: RunCut,
  parts?: Parts,
): Promise<ShortenedSimulation> {
  const log = createActLog();
  const simulated = await simulate({ ...plan, cut }, { ...(parts && { parts }), onAct: log.onAct });
  return { run: log.describe(plan, simulated), simulated };
}

function describeActs(
  acts: readonly TimedAct[],
  spans: readonly FaultSpan[],
  execution: Execution,
): FaultAct[] {
  // A run that fails to start has no clock, and states its origin itself.
  const originNs = execution.originNs ?? Number(execution.facts.originNs ?? 0);
  const roles = listRoleChanges(undefined, execution.statusSamples);
  const failedCalls = (execution.machineEvents ?? [])
    .filter(({ failedCall }) => failedCall !== undefined)
    .map((event) => ({ ...event, timeNs: event.timeNs - originNs }));
  return acts.map((act, at): FaultAct => {
    const { faultId, nodes, text } = act;
    const atNs = act.timeNs - originNs;
    const span = findSpan(act, atNs, spans);
    const leader = [...findRolesAt(roles, atNs).values()]
      .filter(isSoleLeader)
      .sort((one, other) => one.timeNs - other.timeNs)
      .at(-1)?.node;
    const call = toCauseCall('failed', findFailedCall(act, atNs, failedCalls));
    return {
      number: at + 1,
      atNs,
      nodes,
      text,
      ...(span && { fault: toLinkedFault(span) }),
      ...(faultId !== undefined && { isBeginning: true }),
      ...(leader !== undefined && { leader }),
      ...(call && { call }),
    };
  });
}

function findFailedCall(
  { failedCall, nodes }: ProposedAct,
  atNs: number,
  calls: readonly TimedEvent[],
): TimedEvent | undefined {
  if (failedCall === undefined) return undefined;
  const own = calls.filter(({ node }) => nodes.includes(node));
  return failedCall === 'next'
    ? own.find(({ timeNs }) => timeNs >= atNs)
    : own.findLast(({ timeNs }) => timeNs <= atNs);
}

function findSpan(
  { kind, faultId, nodes }: ProposedAct,
  atNs: number,
  spans: readonly FaultSpan[],
): FaultSpan | undefined {
  if (faultId !== undefined) return spans.find((span) => span.faultId === faultId);
  return spans.findLast(
    (span) =>
      span.name === kind &&
      isActiveWithin(span, atNs, atNs) &&
      (span.targets.length === 0 || nodes.some((node) => span.targets.includes(node))),
  );
}

function describeBugs(
  plan: Plan,
  spans: readonly FaultSpan[],
  { execution, results }: FinishedRun,
): ShortenedRunBug[] {
  return listBugs(results).map((bug): ShortenedRunBug => {
    const { summary, cause, atNs = Infinity } = bug;
    const isFinalRestart = ({ faultId, begin }: FaultSpan): boolean =>
      faultId >= plan.faults.length && begin.timeNs <= atNs;
    return {
      ...toShownBug(bug),
      ...(summary !== undefined && { summary }),
      atNs: cause?.violation.kind === 'outage' ? undefined : bug.atNs,
      ...(cause && isWrongResult(cause.violation) && { isWrongResult: true }),
      ...(cause && isStorageLink(cause.link) && { isStorageFailure: true }),
      faults: [...new Set(listEarlierFaults(execution.history, bug))].sort(),
      ...(spans.some(isFinalRestart) && { followsFinalRestart: true }),
    };
  });
}
