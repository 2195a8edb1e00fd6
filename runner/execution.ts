import type { Address, Cluster, DisruptionBudget, Thrown } from '../core/cluster/cluster.ts';
import { type History, historyOf } from '../core/history/history.ts';
import type { Json } from '../core/json.ts';
import type { StatusSample } from '../core/faults/nemesis.ts';
import type { NodeId } from '../core/cluster/node-id.ts';
import type { InvariantViolation } from '../core/protocol/invariant.ts';
import type { TimedEvent } from '../core/run/timeline.ts';
import type { Role } from '../core/system/roles.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import type { EarlyStop } from './early-stop.ts';
import type { Monitoring } from './monitor.ts';
import { listViolatedAssumptions } from './faults/violated-assumptions.ts';
import type { Settling } from './phases/settle.ts';
import type { ClusterContext } from './run-context.ts';
import { observeStandbyRoles } from './standbys.ts';
import type { FailedStart, Start } from './phases/start-check.ts';
import type { Test } from './test.ts';
import type { FinalChecks } from './phases/final-checks/final-checks.ts';
import type { MainPhase } from './phases/main-phase.ts';
import {
  type PhaseOutcome,
  type PhaseOutcomes,
  finishPhase,
  noPhaseFinished,
  unfinished,
} from './phases/outcomes.ts';
import type { Aftermath } from './phases/after-faults.ts';
import type { Measurements, Recording } from './phases/recording.ts';
import { checkLeaderReports } from './leader-reports/check.ts';
import { getNodeKind } from '../core/cluster/world-traits.ts';
import type { ObservedOutage } from './findings/observation.ts';
import type { ComparedReports } from './leader-reports/report-log.ts';
import type { LongestRecovery, Waiver } from '../core/verdict/waiver.ts';

/** Everything that a test recorded, before it is checked. */
export interface Execution extends Measurements {
  readonly history: History;
  readonly statusSamples: readonly StatusSample[];
  /** When the main phase ended, in nanoseconds of the run's clock. */
  readonly mainEndNs: number;
  /** Operations of an open loop that were due but never sent. */
  readonly unissued: number;
  /** The nodes to which clients are bound. Absent if the clients choose the nodes themselves. */
  readonly clientNodes?: readonly NodeId[] | undefined;
  /** When dtest held clients back. Absent if the main phase was not recorded to its end. */
  readonly holds?: MainPhase['holds'] | undefined;
  readonly quiet?: Aftermath['quiet'];
  /** How often Kubernetes restarted a container of a node. */
  readonly kubeletRestarts?: number | undefined;
  readonly disruptionBudgets?: readonly DisruptionBudget[] | undefined;
  readonly facts: Readonly<Record<string, Json>>;
  /** How each phase after the workload ended. A valid run has none that is unfinished. */
  readonly phases: PhaseOutcomes;
  /** The result of the baseline, if the system has one. */
  readonly baseline?: Verdict | undefined;
  /** Whether every kind of operation succeeded again after the faults. */
  readonly recovery?: Verdict | undefined;
  /** How the wait for an eventual guarantee ended, if there was one. */
  readonly settling?: Settling | undefined;
  /** Present if several nodes kept leading after all faults were healed. */
  readonly splitBrain?: Verdict | undefined;
  /** How the healed cluster, or a part of it, did not serve or catch up. */
  readonly outages?: readonly ObservedOutage[] | undefined;
  readonly longestRecovery?: LongestRecovery | undefined;
  readonly comparedReports?: ComparedReports | undefined;
  /** The last lines of the nodes' logs, if the cluster did not start. */
  readonly logEnds?: readonly string[];
  /** The demands that the checks did not make. */
  readonly waived?: readonly Waiver[];
  /** The assumptions of the system that the faults violated. */
  readonly outside: readonly string[];
  /** The roles that were declared or presumed to consist of a primary and standbys. */
  readonly standbyRoles?: readonly Role[];
  /** Whether the client ignores keys, so that all operations reached one object. */
  readonly ignoresKeys?: boolean;
  /** Set if a fault waited in vain for the system to serve. */
  readonly stall?: string | undefined;
  /** Set if the main phase ended before its time because the heap was filling up. It says so. */
  readonly outOfMemory?: string | undefined;
  /** Why the main phase ended early, or null if it did not. */
  readonly cutShort: string | null;
  /** The invariant violations that the world reported. */
  readonly invariantViolations: readonly InvariantViolation[];
  readonly thrown?: readonly Thrown[] | undefined;
  /** The time of the world's clock at which the run's clock began. Absent if it never did. */
  readonly originNs?: number;
  /** What the machines of simulated programs have done, on the world's clock. */
  readonly machineEvents?: readonly TimedEvent[] | undefined;
}

interface PhaseResults {
  readonly main: Pick<MainPhase, 'mainEndNs' | 'unissued'> & Partial<MainPhase>;
  readonly aftermath: Aftermath;
  readonly catchUp: PhaseOutcome;
  readonly measurements: Measurements;
  readonly finalChecks: FinalChecks;
}

/** Combines the results of all phases. */
export function collectExecution(
  { test, cluster, start, recorder, observer, earlyStop, firstKey, waivers, workers }: Recording,
  { main, aftermath, catchUp, measurements, finalChecks }: PhaseResults,
): Execution {
  const lostControl = earlyStop.explainLostControl();
  return {
    ...measurements,
    history: recorder.history(),
    statusSamples: observer.statusSamples,
    mainEndNs: main.mainEndNs,
    unissued: main.unissued,
    holds: main.holds,
    quiet: aftermath.quiet,
    clientNodes: test.system.traits.asksAllNodes ? undefined : workers.nodes,
    stall: main.stall,
    outOfMemory: main.outOfMemory,
    ignoresKeys: start.ignoresKeys,
    facts: {
      ...collectFacts(test, cluster),
      ...aftermath.facts,
      ...describeServiceExits(measurements),
      ...start.distances,
      ...(firstKey > 0 && { keyOffset: firstKey }),
      ...(cluster.keyPrefix !== undefined && { keyPrefix: cluster.keyPrefix }),
    },
    phases: {
      ...aftermath.phases,
      ...(lostControl === null ? {} : { healing: finishPhase(lostControl) }),
      catchUp,
      finalChecks: earlyStop.wasTerminated() ? unfinished : finalChecks.outcome,
    },
    baseline: start.baseline,
    recovery: finalChecks.stuck ?? aftermath.recovery,
    settling: aftermath.settling,
    splitBrain: aftermath.splitBrain,
    outages: [main.stalledQuorum ?? [], aftermath.outages ?? []].flat(),
    longestRecovery: aftermath.longestRecovery,
    comparedReports: observer.reports?.countCompared(),
    waived: waivers.list(),
    kubeletRestarts: cluster.listKubeletRestarts?.().length,
    disruptionBudgets: cluster.listDisruptionBudgets?.(),
    outside: listViolatedAssumptions(test),
    standbyRoles: observeStandbyRoles({ cluster, observer, traits: test.system.traits }),
    cutShort: main.isDecided ? 'ended at a violation (--full-run would continue)' : earlyStop.why(),
    invariantViolations: earlyStop.invariantViolations,
    originNs: test.clock.nowNs() - recorder.nowNs(),
    thrown: cluster.thrown,
    machineEvents: cluster.programs?.listEvents(),
  };
}

/** Returns the execution of a run that ended before clients began. */
export function collectFailedStart(
  { test, cluster, earlyStop }: ClusterContext,
  {
    notReady,
    baseline,
    crashes,
    logEnds = [],
    outages,
    distances,
  }: FailedStart & Partial<Pick<Start, 'distances'>>,
): Execution {
  const empty = createEmptyExecution(cluster, earlyStop, notReady);
  // The run's clock has never started, so the times of the crashes count back from now.
  const origin = getNodeKind(test.plan) === 'program' && { originNs: test.clock.nowNs() };
  return {
    ...empty,
    baseline,
    crashes,
    outages,
    logEnds,
    facts: { ...empty.facts, ...distances, ...origin },
    machineEvents: cluster.programs?.listEvents(),
  };
}

/** Returns what was recorded before the run broke off, which may already prove a violation. */
export async function collectUnfinished(run: Recording, cutShort: string): Promise<Execution> {
  const { test, cluster, recorder, observer, earlyStop, monitor } = run;
  // Rejects if the disk is full, for which no node is to blame.
  await recorder.flush();
  const monitoring = await monitor.finish('gives-up').catch((): Monitoring => ({}));
  const isEventual = test.workload.guarantee?.(test.plan).mayHoldLater !== undefined;
  return {
    ...createEmptyExecution(cluster, earlyStop, ''),
    ...monitoring,
    leaderReports: await checkLeaderReports(run).catch(() => undefined),
    history: recorder.history(),
    statusSamples: observer.statusSamples,
    mainEndNs: Math.min(recorder.nowNs(), test.plan.timeMs * 1e6),
    outside: listViolatedAssumptions(test),
    phases: noPhaseFinished,
    settling: isEventual ? { outcome: 'interrupted', afterMs: 0, polls: 0 } : undefined,
    cutShort,
    originNs: test.clock.nowNs() - recorder.nowNs(),
  };
}

function createEmptyExecution(
  cluster: Cluster,
  { invariantViolations }: EarlyStop,
  why: string,
): Execution {
  return {
    history: historyOf([]),
    statusSamples: [],
    mainEndNs: 0,
    unissued: 0,
    outside: [],
    facts: { ...cluster.facts, ...cluster.programs?.collectFacts() },
    phases: { ...noPhaseFinished, healing: finishPhase(why) },
    cutShort: 'ended before clients began',
    invariantViolations,
    thrown: cluster.thrown,
  };
}

function collectFacts(test: Test, cluster: Cluster): Execution['facts'] {
  const kubeletRestarts = cluster.listKubeletRestarts?.();
  return {
    ...cluster.facts,
    ...cluster.programs?.collectFacts(),
    ...(kubeletRestarts === undefined ? {} : { kubeletRestarts: [...kubeletRestarts] }),
    ...(test.cluster.keep ? { kept: cluster.facts.kept ?? listAddresses(cluster) } : {}),
  };
}

function describeServiceExits({ serviceExits = [] }: Monitoring): Execution['facts'] {
  if (serviceExits.length === 0) return {};
  return { serviceExits: serviceExits.map(({ service, code, atNs }) => ({ service, code, atNs })) };
}

/** Returns the addresses of a kept cluster, for use after the run. */
function listAddresses({ nodes }: Cluster): Record<NodeId, Record<string, string>> {
  const text = ({ host, port }: Address): string => `${host}:${port}`;
  const named = nodes.map(({ id, addresses }) => {
    const texts = Object.entries(addresses).map(([name, address]) => [name, text(address)]);
    return [id, Object.fromEntries(texts) as Record<string, string>] as const;
  });
  return Object.fromEntries(named);
}
