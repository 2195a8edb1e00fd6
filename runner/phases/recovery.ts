import { listFaultableRoles } from '../../core/system/roles.ts';
import type { PlannedFault } from '../../core/run/run.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import { type FaultLoop, createFaultLoop } from '../faults/fault-loop.ts';
import { type KeyReadResult, readKeysOnEveryNode } from './key-reads.ts';
import { type PhaseOutcomes, finishPhase, unfinished } from './outcomes.ts';
import { withStartOrder } from '../faults/start-order.ts';
import { recoverWithRestarts } from '../faults/restarts.ts';
import { type ResumeResult, resumeWorkload } from './resume.ts';
import {
  type FinalState,
  type Settling,
  chooseSettling,
  isStuck,
  readFinalState,
  readWithoutDeadline,
  settleBeforeRestart,
} from './settle.ts';
import type { RunContext } from '../run-context.ts';
import type { WorkloadDriver } from '../clients/workload-driver.ts';
import { sampleStates } from '../leader-reports/idle-states.ts';
import { getNodeKind } from '../../core/cluster/world-traits.ts';
import { createRecoveryVerdict, describeOutage } from './recovery-verdict.ts';
import { readAppliedTargets, waitForAppliedTargets } from './catch-up.ts';
import { findLastFault } from './outages/late-faults.ts';
import type { OutageReport } from './outages/report.ts';
import { storesData } from './stored-data.ts';

/** The result of the recovery check. */
export interface Recovery {
  readonly phases: Pick<PhaseOutcomes, 'healing' | 'resume' | 'finalReads'>;
  /** Whether every kind of operation succeeded again. Absent if the check did not get that far. */
  readonly recovery?: Verdict;
  readonly settling?: Settling | undefined;
  /** How a cluster that was ready failed to serve or to catch up. */
  readonly notServing?: OutageReport | undefined;
}

/** The main phase, as the recovery check needs it. */
export interface MainPhaseEnd {
  readonly driver: WorkloadDriver;
  readonly mainEndNs: number;
  /** Why the nodes did not become ready after the faults were healed, or null if they did. */
  readonly notRecovered: string | null;
}

/** A success in the main phase counts if it came after the last fault, and this recently. */
const recentNs = 5e9;
const restartLoadMs = 1000;
const restartDowntimeMs = 200;

/**
 * Checks a healed cluster: restarts all nodes if the plan says so, continues the workload until
 * every kind of operation has succeeded again, and reads every key on every node.
 */
export async function checkRecovery(context: RunContext, main: MainPhaseEnd): Promise<Recovery> {
  const { test, recorder, meter, observer, earlyStop } = context;
  const { driver, mainEndNs } = main;
  let { notRecovered } = main;
  let resumed: ResumeResult | undefined;
  let restart: Restart | undefined;
  let early: FinalState | null = null;
  const isReady = (): boolean => notRecovered === null && !earlyStop.violated();
  const listPhases = (finished: Partial<Recovery['phases']>): Recovery['phases'] => ({
    // After a violation, the run does not wait for the nodes to become ready.
    healing: isReady() || notRecovered !== null ? finishPhase(notRecovered) : unfinished,
    resume: unfinished,
    finalReads: unfinished,
    ...finished,
  });
  meter.enter('final', { recorder, observer });
  const catchUp = await prepareCatchUp(context, driver);
  let lag: OutageReport | undefined;
  // Further updates can end the lag of a replica that would stay behind without them.
  if (isReady() && getNodeKind(test.plan) === 'program' && test.plan.operations === undefined)
    lag = await catchUp();
  if (isReady() && !earlyStop.signal.aborted && (await shouldRestart(context))) {
    early = await settleBeforeRestart(context);
    if (early !== null && isStuck(early.settling?.outcome)) {
      const finalReads = finishPhase(describeUnread(early.reads));
      return { phases: listPhases({ finalReads }), settling: early.settling };
    }
    // The restart would repair a replica that is stuck. A replay cannot send further updates.
    if (test.plan.operations === undefined) lag ??= await catchUp();
    restart = await restartAllNodes(context, driver);
    notRecovered = restart.notRecovered;
    if (!restart.isDone) resumed = restart.load;
  }
  // After an interrupt this sends nothing, but the end of the main phase may be evidence enough.
  if (isReady() && resumed === undefined) {
    const sinceNs = Math.max(findLastFault(context).timeNs, mainEndNs - recentNs);
    resumed = await resumeWorkload(context, driver, { stage: 'resume', sinceNs });
  }
  if (earlyStop.violated()) return { phases: listPhases({}) };
  if (isReady() && resumed !== undefined && resumed.failing.length > 0)
    await restartReplicas(context);
  if (isReady() && resumed?.isComplete === true) lag ??= await catchUp();

  const retry = notRecovered === null;
  const { reads, settling: last } = await readFinalState(context, retry);
  const settling = chooseSettling(early?.settling, last);
  if (!isReady() || resumed === undefined) return { phases: listPhases({}), settling };
  const finalReads = finishPhase(describeUnread(reads));
  const restarted = restart?.isDone === true;
  const isComplete = resumed.isComplete && (restarted || test.plan.fullRestart !== true);
  if (earlyStop.signal.aborted && !isComplete) {
    return { phases: listPhases({ finalReads }), settling };
  }
  const recovery = createRecoveryVerdict(context, { resumed, reads, restarted, settling });
  const resume = finishPhase(recovery.valid === 'valid' ? null : recovery.summary);
  const notServing = describeOutage(recovery, resumed) ?? lag;
  return { phases: listPhases({ resume, finalReads }), recovery, settling, notServing };
}

/** Returns a function that waits until every replica has applied what its leader has applied by now. */
async function prepareCatchUp(
  context: RunContext,
  driver: WorkloadDriver,
): Promise<() => Promise<OutageReport | undefined>> {
  const { test, recorder } = context;
  // `waitForReplicas` compares the states of a simulated protocol.
  if (getNodeKind(test.plan) === 'protocol') return () => Promise.resolve(undefined);
  const targets = await readAppliedTargets(context);
  return () =>
    waitForAppliedTargets(context, targets, async () => {
      if (test.plan.operations !== undefined) return;
      await resumeWorkload(context, driver, { stage: 'resume', sinceNs: recorder.nowNs() });
    });
}

/**
 * After a violation, only reads every key, which tells loss from lag. The recovery check remains
 * unfinished, so the run cannot be valid.
 */
export async function readBack(
  context: RunContext,
  notRecovered: string | null,
): Promise<Recovery> {
  context.meter.enter('final', context);
  // Convergence cannot change the verdict, but the late elements of a queue would count as missing.
  const read = context.test.workload.finalGenerator ? readFinalState : readWithoutDeadline;
  const { reads } = await read(context, notRecovered === null);
  const finalReads = finishPhase(describeUnread(reads));
  return { phases: { healing: finishPhase(notRecovered), resume: unfinished, finalReads } };
}

/** Nodes that keep their data in memory are expected to lose it if all of them stop. */
export async function shouldRestart({
  test,
  cluster,
}: Pick<RunContext, 'test' | 'cluster'>): Promise<boolean> {
  return test.plan.fullRestart === true && (await storesData(cluster));
}

interface Restart {
  /** False if the workload did not succeed beforehand. A restart would have hidden that failure. */
  readonly isDone: boolean;
  readonly load: ResumeResult;
  readonly notRecovered: string | null;
}

/**
 * Kills all nodes under load, when acknowledged writes are most likely to be unsaved, and starts
 * them again. Keys are read before the restart, which could repair diverged replicas, and after it
 * before any write, which could trigger a lazy recovery.
 */
async function restartAllNodes(context: RunContext, driver: WorkloadDriver): Promise<Restart> {
  const { test, recorder, meter, earlyStop } = context;
  const { plan } = test;
  meter.say('restarting all nodes');
  await readKeysOnEveryNode(context, { stage: 'readback', retry: true });
  await sampleStates(context);
  const kill = createRestart(context);
  let killing: Promise<string | null> | undefined;
  const startKilling = (): Promise<string | null> => (killing ??= kill.run());
  let load: ResumeResult;
  try {
    load = await resumeWorkload(context, driver, {
      stage: 'restart',
      sinceNs: recorder.nowNs(),
      minMs: restartLoadMs,
      // The result is awaited below.
      onSuccess: () => void startKilling().catch(() => undefined),
    });
  } finally {
    await killing;
  }
  const isFailing =
    (plan.operations === undefined && load.failing.length > 0) || load.failingNodes.length > 0;
  if (killing === undefined && (isFailing || earlyStop.signal.aborted)) {
    return { isDone: false, load, notRecovered: null };
  }
  const notRecovered = (await startKilling()) ?? (await recoverWithRestarts(context));
  if (notRecovered !== null) {
    const advice = 'if it is not designed for that, set `fullRestart: false` in its definition';
    const why = `the cluster did not recover from a restart of all nodes (${advice}): ${notRecovered}`;
    return { isDone: true, load, notRecovered: why };
  }
  await readKeysOnEveryNode(context, { stage: 'readback', retry: true });
  return { isDone: true, load, notRecovered };
}

/**
 * Restarts the replicas of a system that no longer serves clients. They hold no state, and the final
 * reads can then check what they did to it before they got stuck. The run cannot become valid.
 */
async function restartReplicas(context: RunContext): Promise<void> {
  const { test, meter, earlyStop } = context;
  const nodes = listFaultableRoles(test.plan).flatMap((role) =>
    role.kind === 'replicas' ? role.nodes : [],
  );
  if (nodes.length === 0 || test.plan.fullRestart !== true || earlyStop.signal.aborted) return;
  meter.say('restarting the replicas, which no longer serve clients');
  await createRestart(context, { nodes }).run();
  await recoverWithRestarts(context);
}

/** Creates a loop that kills all nodes, or the given ones, and starts them again. */
function createRestart(context: RunContext, targets: Pick<PlannedFault, 'nodes'> = {}): FaultLoop {
  const { test, cluster, recorder, observer, earlyStop } = context;
  const { plan, clock } = test;
  const { nemeses } = context.start;
  return createFaultLoop({
    faults: [
      { kind: 'kill', variant: 'all', atMs: 0, durationMs: restartDowntimeMs, draw: 0, ...targets },
    ],
    firstId: Math.max(plan.faults.length, findLastFault(context).maxId + 1),
    nemeses: new Map([...nemeses].map(([kind, each]) => [kind, withStartOrder(each, context)])),
    cluster,
    observer,
    clock,
    recorder,
    signal: earlyStop.signal,
    traits: test.system.traits,
  });
}

function describeUnread({ unread }: Pick<KeyReadResult, 'unread'>): string | null {
  if (unread.length === 0) return null;
  return `no node answered reads of key ${JSON.stringify(unread[0])} after all faults were healed, so what was written to it may be lost (keys: ${unread.length})`;
}
