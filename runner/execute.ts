import type { Address, Cluster, Thrown } from '../core/cluster.ts';
import type { OpEvent } from '../core/event.ts';
import { type History, historyOf } from '../core/history.ts';
import type { Json } from '../core/json.ts';
import type { LoadBalancer } from '../core/load-balancer.ts';
import type { StatusSample } from '../core/nemesis.ts';
import { type NodeId, nodeIds } from '../core/node-id.ts';
import type { InvariantViolation } from '../core/invariant.ts';
import { type Role, listClientNodes } from '../core/roles.ts';
import type { RunStats } from '../core/run.ts';
import type { Verdict } from '../core/verdict.ts';
import { collectFaultNeeds, isStreamFault } from '../core/fault-needs.ts';
import { hasStorage } from '../core/real-node.ts';
import { worldTraits } from '../core/world-traits.ts';
import { onSingleObject } from '../workloads/single-object.ts';
import { assertFaultsSupported, runPreflight } from './faults/check-faults.ts';
import { withAdministration } from './faults/administrator.ts';
import { type StopConditions, createStopConditions } from './stop-conditions.ts';
import { type Observer, observe } from './observer.ts';
import { areLinksUsed } from './faults/link-use.ts';
import { verifyHealing } from './faults/healing.ts';
import { createKeyGuard } from './clients/key-guard.ts';
import { type FinalLogs, readLogs, saveLogsOnDispose } from './logs/read.ts';
import {
  type Monitor,
  type Monitoring,
  findExits,
  monitorCluster,
  unlessCrashed,
} from './monitor.ts';
import { createProgressMeter } from './progress.ts';
import { listViolatedAssumptions } from './faults/violated-assumptions.ts';
import { explainInterruption } from './phases/readiness.ts';
import { createRecorder } from './recorder.ts';
import { checkRecovery, readBack, shouldRestart } from './phases/recovery.ts';
import type { Settling } from './phases/settle.ts';
import { detectSplitBrain } from './phases/split-brain.ts';
import { mustServeEverything } from './phases/final-checks/applicability.ts';
import { waitForReplicas } from './phases/replica-catch-up.ts';
import { recoverWithRestarts } from './faults/restarts.ts';
import { placeNodes } from './distances.ts';
import { countInDoubt } from './in-doubt.ts';
import type { RunContext } from './run-context.ts';
import { observeStandbyRoles } from './standbys.ts';
import { checkStart } from './phases/start-check.ts';
import type { EventSink, RunListener, Test } from './test.ts';
import { findUnusedKeys } from './clients/unused-keys.ts';
import { createWorkers } from './clients/workers.ts';
import { runFinalChecks } from './phases/final-checks/final-checks.ts';
import { runMainPhase } from './phases/main-phase.ts';
import {
  type PhaseOutcome,
  type PhaseOutcomes,
  finishPhase,
  inapplicable,
  noPhaseFinished,
  unfinished,
} from './phases/outcomes.ts';

/** Everything that a test recorded, before it is checked. */
export interface Execution extends Monitoring {
  readonly history: History;
  readonly statusSamples: readonly StatusSample[];
  /** When the main phase ended, in nanoseconds of the run's clock. */
  readonly mainEndNs: number;
  /** Operations of an open loop that were due but never sent. */
  readonly unissued: number;
  /** The number of messages between nodes, if the world counts them. */
  readonly messages?: number | undefined;
  /** The number of requests that each node served, if they are counted. */
  readonly shares?: RunStats['shares'] | undefined;
  readonly inDoubt?: RunStats['inDoubt'] | undefined;
  /** How often Kubernetes restarted a container of a node. */
  readonly kubeletRestarts?: number | undefined;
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
  /** The assumptions of the system that the faults violated. */
  readonly outside: readonly string[];
  /**
   * Whether nothing was ever delivered over the links that faults can cut. False if that is
   * unknown.
   */
  readonly areLinksIdle?: boolean;
  /** The roles that were declared or presumed to consist of a primary and standbys. */
  readonly standbyRoles?: readonly Role[];
  /** Set if a fault waited in vain for the system to serve. */
  readonly stall?: string | undefined;
  /** Why the main phase ended early, or null if it did not. */
  readonly cutShort: string | null;
  /** The invariant violations that the world reported. */
  readonly invariantViolations: readonly InvariantViolation[];
  readonly thrown?: readonly Thrown[] | undefined;
}

export interface ExecutionListener extends RunListener {
  /** Called with what was recorded before the cluster stops, also if the harness has failed. */
  readonly onRecorded?: ((execution: Execution) => void) | undefined;
}

const inspectIntervalMs = 150;

/**
 * Executes a test: starts the cluster, checks the baseline, runs the workload under faults, heals
 * them, checks recovery, and stops the cluster. Rejects if the harness or its environment fails;
 * the events until then are in the sink, and nothing is left running.
 */
export async function executeTest(
  test: Test,
  sink: EventSink,
  listener: ExecutionListener,
): Promise<Execution> {
  const { system, clock } = test;
  const { onRecorded } = listener;
  const stopConditions = createStopConditions(test, listener);
  using meter = createProgressMeter(test, listener);

  meter.enter('starting');
  await using started = await explainInterruption(
    startCluster(test, { meter, stopConditions, listener }),
    listener,
  );
  const cluster = withAdministration(started, system, clock);
  await using logs = saveLogsOnDispose(cluster, test, listener.onLog);
  assertFaultsSupported(test, cluster);
  await using _system = { [Symbol.asyncDispose]: async () => system.driver.close?.() };

  const starting = checkStart(test, cluster, { listener, stopConditions, meter });
  let checked = test;
  if (worldTraits[cluster.world].hasRealProcesses) {
    // Also after a failed start, which the preparation for a fault may have caused.
    await Promise.allSettled([starting]);
    if (listener.signal?.aborted !== true) checked = await runPreflight(test, cluster, listener);
  }
  const { notReady, baseline, baselineEvents = [], presumesStandbys } = await starting;
  if (notReady !== null) {
    const crashes = await findExits(test, cluster.nodes);
    return { ...createEmptyExecution(cluster, stopConditions, notReady), baseline, crashes };
  }
  // A power failure should hit what clients wrote, not the installation.
  for (const { storage } of cluster.nodes.filter(hasStorage)) await storage.sync();

  const distances =
    test.plan.geography && (await placeNodes(cluster, test.plan.geography, listener));
  const isSingle = system.driver.ignoresKeys?.(test.workload.operations) === true;
  if (isSingle) checked = { ...checked, workload: onSingleObject(test.workload) };
  if (presumesStandbys === true) {
    checked = { ...checked, system: { ...system, traits: { ...system.traits, presumesStandbys } } };
  }
  const ready = { test: checked, cluster, listener, meter, stopConditions, logs, onRecorded };
  const execution = await runClients(ready, sink, baselineEvents);
  return { ...execution, baseline, facts: { ...execution.facts, ...distances } };
}

/** The part of the context that exists once the cluster is ready. */
type ReadyCluster = Pick<
  RunContext,
  'test' | 'cluster' | 'listener' | 'meter' | 'stopConditions'
> & { readonly logs: FinalLogs } & Pick<ExecutionListener, 'onRecorded'>;

/** Connects the clients to keys that are not in use, and runs the phases with them. */
async function runClients(
  ready: ReadyCluster,
  sink: EventSink,
  baselineEvents: readonly OpEvent[],
): Promise<Execution> {
  const { test, cluster, listener, stopConditions } = ready;
  const { plan, system, clock } = test;
  await using balancer = await test.openLoadBalancer?.(listClientNodes(system, cluster.nodes));
  const entry = balancer?.node ?? (await cluster.openEntry?.());
  const reachable = entry === undefined ? cluster : { ...cluster, nodes: [entry] };
  const { timeoutMs, settings, concurrency } = plan;
  const clientOptions = { cluster: reachable, system, clock, timeoutMs, settings };

  const search = findUnusedKeys({
    ...clientOptions,
    workload: test.workload,
    concurrency,
    onProgress: (message) => ready.meter.say(message),
  });
  const keys = await unlessCrashed(search, test, cluster);
  if ('crashes' in keys) {
    return { ...createEmptyExecution(cluster, stopConditions, 'a node crashed'), ...keys };
  }
  const { firstKey, readsAbsentKeys, isUnused } = keys;
  const guarded = readsAbsentKeys ? createKeyGuard(firstKey, isUnused) : undefined;
  await using workers = createWorkers({
    ...clientOptions,
    concurrency,
    firstKey,
    guarded,
    workload: test.workload,
  });
  // In real time, some clients take seconds to start, which must not count as the system's latency.
  if (test.world.time === undefined) await workers.connect();
  // Must finish before the workload, or a crash in its first operations would count as part of startup.
  const startupLogs = await readLogs(cluster.nodes, test);

  const recorder = createRecorder(sink, clock, stopConditions.see);
  // The run's clock starts after the baseline.
  for (const event of baselineEvents) recorder.append({ ...event, timeNs: 0 });
  await using observer = observe({
    cluster,
    system,
    clock,
    nowNs: recorder.nowNs,
    intervalMs: inspectIntervalMs,
    onSample: listener.onSample,
  });
  const context = { ...ready, recorder, observer, workers, readsAbsentKeys };
  using monitor = monitorCluster(context, startupLogs, ready.logs);
  try {
    const execution = await runPhases(context, balancer, monitor);
    ready.onRecorded?.(execution);
    return execution;
  } catch (error) {
    // If this fails too, the first error is the one to report.
    await collectAfterError(context, monitor).then(ready.onRecorded, () => undefined);
    throw error;
  }
}

/** Returns what was recorded before the harness failed, which may already prove a violation. */
async function collectAfterError(
  { test, cluster, recorder, observer, stopConditions }: RunContext,
  monitor: Monitor,
): Promise<Execution> {
  // Rejects if the disk is full, for which no node is to blame.
  await recorder.flush();
  const monitoring = await monitor.finish().catch((): Monitoring => ({}));
  const isEventual = test.workload.guarantee?.(test.plan).mayHoldLater !== undefined;
  return {
    ...createEmptyExecution(cluster, stopConditions, ''),
    ...monitoring,
    // The faults may not have been healed.
    crashes: (monitoring.crashes ?? []).map((crash) =>
      crash.failedAfterHealing ? { ...crash, excuse: 'refusing to start' } : crash,
    ),
    history: recorder.history(),
    statusSamples: observer.statusSamples,
    mainEndNs: Math.min(recorder.nowNs(), test.plan.timeMs * 1e6),
    outside: listViolatedAssumptions(test),
    phases: noPhaseFinished,
    settling: isEventual ? { outcome: 'interrupted', afterMs: 0, polls: 0 } : undefined,
    cutShort: 'ended by an error of the harness',
  };
}

/** Runs the workload under faults, heals them, waits for recovery, and performs the final reads. */
async function runPhases(
  context: RunContext,
  balancer: LoadBalancer | undefined,
  monitor: Monitor,
): Promise<Execution> {
  const { test, cluster, recorder, observer, meter, stopConditions } = context;
  const { mainEndNs, unissued, unhealed, stall, driver, isDecided } = await runMainPhase(context);
  const healing = await verifyHealingIfPossible(context, unhealed);
  const notRecovered = await waitUntilHealthy(context, unhealed);
  await context.workers.awaitLateResponses(stopConditions.signal);
  const { phases, recovery, settling } = isDecided
    ? await readBack(context, notRecovered)
    : await checkRecovery(context, { driver, mainEndNs, notRecovered });
  const isHealed = unhealed === null && stopConditions.explainLostControl() === null;
  const splitBrain =
    isHealed && !isDecided && phases.healing.status === 'failed'
      ? await detectSplitBrain(context)
      : undefined;
  const catchUp = stopConditions.violated()
    ? unfinished
    : finishPhase(await waitForReplicas(test, cluster, observer));

  await recorder.flush();
  const shares = await (balancer?.shares() ?? countRequestsByNode(observer));
  const inDoubt = await countInDoubt(observer);
  const messages = await cluster.network.messages?.();
  const areLinksIdle = !(await areLinksUsed(cluster.network));
  const monitoring = await monitor.finish();
  const { finalChecks, stuck } = await checkHealedCluster(context, { ...phases, catchUp });
  const storesNoData =
    isDecided && isHealed && test.plan.fullRestart && !(await shouldRestart(context));
  const lostControl = stopConditions.explainLostControl();
  meter.enter('stopping');
  return {
    history: recorder.history(),
    statusSamples: observer.statusSamples,
    mainEndNs,
    unissued,
    messages,
    shares,
    inDoubt,
    facts: { ...collectFacts(test, cluster), ...healing, ...(storesNoData && { storesNoData }) },
    phases: {
      ...phases,
      ...(lostControl === null ? {} : { healing: finishPhase(lostControl) }),
      catchUp,
      finalChecks,
    },
    recovery: stuck ?? recovery,
    settling,
    splitBrain,
    kubeletRestarts: cluster.listKubeletRestarts?.().length,
    outside: listViolatedAssumptions(test),
    areLinksIdle,
    stall,
    standbyRoles: observeStandbyRoles({ cluster, observer, traits: test.system.traits }),
    cutShort: isDecided ? 'ended at a violation (--full-run would continue)' : stopConditions.why(),
    invariantViolations: stopConditions.invariantViolations,
    thrown: cluster.thrown,
    ...monitoring,
  };
}

/** Runs the final checks, if the system has them and the earlier phases passed. */
async function checkHealedCluster(
  context: RunContext,
  { resume, finalReads, catchUp }: Omit<PhaseOutcomes, 'finalChecks'>,
): Promise<{ readonly finalChecks: PhaseOutcome; readonly stuck?: Verdict }> {
  if (!mustServeEverything(context.test) || resume === inapplicable) {
    return { finalChecks: inapplicable };
  }
  const isHealthy = [resume, finalReads, catchUp].every(({ status }) => status === 'passed');
  if (!isHealthy) return { finalChecks: unfinished };
  const stuck = await runFinalChecks(context);
  if (stuck !== null) return { finalChecks: finishPhase(stuck.summary), stuck };
  return { finalChecks: context.stopConditions.signal.aborted ? unfinished : finishPhase(null) };
}

async function verifyHealingIfPossible(
  { test, cluster, stopConditions }: RunContext,
  unhealed: string | null,
): Promise<Execution['facts']> {
  const { world, faults } = test.plan;
  if (!worldTraits[world].canProbeLinks || faults.length === 0 || unhealed !== null) return {};
  return verifyHealing(cluster, test).catch((error: unknown) => {
    if (stopConditions.explainLostControl() === null) throw error;
    return {};
  });
}

function createEmptyExecution(
  { facts, thrown }: Cluster,
  { invariantViolations }: StopConditions,
  why: string,
): Execution {
  return {
    history: historyOf([]),
    statusSamples: [],
    mainEndNs: 0,
    unissued: 0,
    outside: [],
    facts,
    phases: { ...noPhaseFinished, healing: finishPhase(why) },
    cutShort: 'ended before clients began',
    invariantViolations,
    thrown,
  };
}

function startCluster(
  { plan, system, world, cluster, nemeses }: Test,
  { meter, stopConditions, listener }: Pick<RunContext, 'meter' | 'stopConditions' | 'listener'>,
): Promise<Cluster> {
  // A world refuses to start if it cannot meet a need, which an optional fault must not cause.
  const needed = plan.faults.filter(({ isOptional }) => isOptional !== true);
  const planned = needed.map(({ kind }) => nemeses.get(kind));
  // Statement proxies work on every machine, but end with the run.
  const hasOptionalProxies =
    !cluster.keep && collectFaultNeeds(plan.faults.map(({ kind }) => nemeses.get(kind))).statements;
  return world.start({
    ...cluster,
    nodes: nodeIds(plan.nodes),
    system,
    settings: plan.settings,
    seed: plan.seed,
    ...(plan.conditions === undefined ? {} : { conditions: plan.conditions }),
    ...collectFaultNeeds(planned),
    ...(plan.geography && { linkFaults: true, linkImpairments: true, hasDistances: true }),
    ...(hasOptionalProxies && { statements: true }),
    needsStreams: plan.faults.some(isStreamFault),
    ...(plan.upgrade && { upgrade: plan.upgrade }),
    onProgress: (message) => meter.say(message),
    signal: listener.signal,
    onLog: listener.onLog,
    onWarning: (message) => listener.onNote?.(`warning: ${message}`),
    onControlLost: stopConditions.onControlLost,
    onInvariantViolation: stopConditions.onInvariantViolation,
  });
}

function collectFacts(test: Test, cluster: Cluster): Execution['facts'] {
  const kubeletRestarts = cluster.listKubeletRestarts?.();
  return {
    ...cluster.facts,
    ...(kubeletRestarts === undefined ? {} : { kubeletRestarts: [...kubeletRestarts] }),
    ...(test.cluster.keep ? { kept: cluster.facts.kept ?? listAddresses(cluster) } : {}),
  };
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

/**
 * Resolves with why the cluster did not become ready, or with null. After a violation it does not
 * wait.
 */
async function waitUntilHealthy(
  context: RunContext,
  unhealed: string | null,
): Promise<string | null> {
  const { stopConditions } = context;
  if (stopConditions.violated()) return null;
  return unhealed ?? stopConditions.explainLostControl() ?? recoverWithRestarts(context);
}

/**
 * Returns the number of requests that each node served; undefined if the nodes do not count them.
 */
async function countRequestsByNode(
  observer: Pick<Observer, 'statusSamples' | 'look'>,
): Promise<Readonly<Record<NodeId, number>> | undefined> {
  const counted = (statuses: Observer['statusSamples'][number]['statuses']): [NodeId, number][] =>
    Object.entries(statuses).flatMap(([id, status]) => {
      const own = status?.counters?.carriedOut;
      return own === undefined ? [] : [[id, own]];
    });
  // Other systems are not polled again.
  if (!observer.statusSamples.some(({ statuses }) => counted(statuses).length > 0))
    return undefined;
  return Object.fromEntries(counted((await observer.look()).statuses));
}
