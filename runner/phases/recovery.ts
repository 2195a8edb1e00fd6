import { listFaultableRoles } from '../../core/system/roles.ts';
import type { PlannedFault, TimeRange } from '../../core/run/run.ts';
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
import { getNodeKind, type NodeKind } from '../../core/cluster/world-traits.ts';
import { createRecoveryVerdict, describeOutage } from './recovery-verdict.ts';
import { readAppliedTargets, waitForAppliedTargets, type AppliedTargets } from './catch-up.ts';
import { findLastFault } from './outages/late-faults.ts';
import type { OutageReport } from './outages/report.ts';
import { mustKeepDataOnDisk } from './stored-data.ts';

/** The result of the recovery check. */
export interface Recovery {
  readonly phases: Pick<PhaseOutcomes, 'healing' | 'resume' | 'finalReads'>;
  /** Whether every kind of operation succeeded again. Absent if the check did not get that far. */
  readonly recovery?: Verdict;
  readonly settling?: Settling | undefined;
  /** How a cluster that was ready failed to serve or to catch up. */
  readonly notServing?: OutageReport | undefined;
  /** When the workload ran on the healed cluster for the plan's `quietMs`. */
  readonly quiet?: TimeRange | undefined;
}

/** The main phase, as the recovery check needs it. */
export interface MainPhaseEnd {
  readonly driver: WorkloadDriver;
  readonly mainEndNs: number;
  /** Why the nodes did not become ready after the faults were healed, or null if they did. */
  readonly notRecovered: string | null;
  /** Present if a replay has already sent the operations that it lists for this check. */
  readonly resumed?: ResumeResult | undefined;
}

/** A success in the main phase counts if it came after the last fault, and this recently. */
const recentNs = 5e9;
const restartLoadMs = 1000;
const restartDowntimeMs = 200;

/** What the steps of the check share. */
interface RecoveryCheck extends MainPhaseEnd {
  readonly context: RunContext;
  readonly targets: AppliedTargets;
}

/** What the steps have found so far. */
interface RecoveryState {
  /** Why the nodes are not ready, or null if they are. */
  readonly notRecovered: string | null;
  /** The result of the wait for convergence before the restart of all nodes. */
  readonly beforeRestart?: FinalState | null;
  readonly restarted?: boolean;
  readonly resumed?: ResumeResult | undefined;
  readonly lag?: OutageReport | undefined;
  readonly quiet?: TimeRange | undefined;
}

type RecoveryStep = (check: RecoveryCheck, state: RecoveryState) => Promise<Partial<RecoveryState>>;

/**
 * Lists the steps before the final reads. Their order decides which bugs are found: a restart cures
 * a stuck process, and further updates can end the lag of a replica, so whatever they would hide is
 * checked first. The replicas of a protocol catch up later, for the comparison of their states.
 */
function listSteps(kind: NodeKind, restartsAll: boolean): readonly RecoveryStep[] {
  const service = [resumeOperations, restartStuckReplicas];
  switch (kind) {
    case 'real': {
      const restart = restartsAll ? [settle, catchUpWhileIdle, restartAllNodes] : [];
      return [...restart, ...service, catchUpAfterUpdates];
    }
    case 'program': {
      const restart = restartsAll ? [settle, restartAllNodes] : [];
      return [catchUpWhileIdle, ...restart, ...service, catchUpAfterUpdates];
    }
    case 'protocol':
      return [...(restartsAll ? [settle, restartAllNodes] : []), ...service];
  }
}

/**
 * Checks a healed cluster: restarts all nodes if the plan says so, continues the workload until
 * every kind of operation has succeeded again, and reads every key on every node.
 */
export async function checkRecovery(context: RunContext, main: MainPhaseEnd): Promise<Recovery> {
  const { test, meter, earlyStop } = context;
  const kind = getNodeKind(test.plan);
  meter.enter('final', context);
  const targets = kind === 'protocol' ? new Map() : await readAppliedTargets(context);
  const restartsAll =
    !earlyStop.signal.aborted &&
    test.plan.fullRestart === true &&
    context.cluster.restartObstacle === undefined &&
    (await mustKeepDataOnDisk(context));
  let state: RecoveryState = { notRecovered: main.notRecovered, resumed: main.resumed };
  for (const step of listSteps(kind, restartsAll)) {
    if (state.notRecovered !== null || earlyStop.violated()) break;
    state = { ...state, ...(await step({ ...main, context, targets }, state)) };
    const { beforeRestart } = state;
    if (beforeRestart != null && isStuck(beforeRestart.settling?.outcome))
      return summarize(context, state, beforeRestart);
  }
  if (earlyStop.violated()) return summarize(context, state);
  const { reads, settling: last } = await readFinalState(context, state.notRecovered === null);
  const settling = chooseSettling(state.beforeRestart?.settling, last);
  return summarize(context, state, { reads, ...(settling && { settling }) });
}

/** A phase that the check has not reached remains unfinished, so the run cannot be valid. */
function summarize(context: RunContext, state: RecoveryState, final?: FinalState): Recovery {
  const { test, earlyStop } = context;
  const { notRecovered, resumed, restarted = false, lag, quiet } = state;
  // After a violation, the run does not wait for the nodes to become ready.
  const healing =
    notRecovered === null && earlyStop.violated() ? unfinished : finishPhase(notRecovered);
  const phases = { healing, resume: unfinished, finalReads: unfinished };
  if (final === undefined) return { phases };
  const { reads, settling } = final;
  if (healing.status !== 'passed') return { phases, settling };
  const finalReads = finishPhase(describeUnread(reads));
  const isComplete = resumed?.isComplete === true && (restarted || test.plan.fullRestart !== true);
  if (resumed === undefined || (earlyStop.signal.aborted && !isComplete))
    return { phases: { ...phases, finalReads }, settling };
  const recovery = createRecoveryVerdict(context, { resumed, reads, restarted, settling });
  const resume = finishPhase(recovery.valid === 'valid' ? null : recovery.summary);
  const notServing = describeOutage(recovery, resumed) ?? lag;
  return { phases: { healing, resume, finalReads }, recovery, settling, notServing, quiet };
}

async function settle({ context }: RecoveryCheck): Promise<Partial<RecoveryState>> {
  return { beforeRestart: await settleBeforeRestart(context) };
}

/** After an interrupt this sends nothing, but the end of the main phase may be evidence enough. */
async function resumeOperations(
  { context, driver, mainEndNs }: RecoveryCheck,
  { resumed: earlier, restarted }: RecoveryState,
): Promise<Partial<RecoveryState>> {
  if (earlier !== undefined) return {};
  const sinceNs = Math.max(findLastFault(context).timeNs, mainEndNs - recentNs);
  // After a restart, the nodes are cold.
  const minMs = restarted === true ? 0 : (context.test.plan.quietMs ?? 0);
  const resumed = await resumeWorkload(context, driver, { stage: 'resume', sinceNs, minMs });
  return { resumed, ...(minMs > 0 && { quiet: resumed.steady }) };
}

/** A replay cannot send the updates that some replicas need, so it checks only after its own. */
async function catchUpWhileIdle(check: RecoveryCheck): Promise<Partial<RecoveryState>> {
  return check.context.test.plan.operations === undefined ? { lag: await catchUp(check) } : {};
}

async function catchUpAfterUpdates(
  check: RecoveryCheck,
  { resumed, lag }: RecoveryState,
): Promise<Partial<RecoveryState>> {
  return resumed?.isComplete === true && lag === undefined ? { lag: await catchUp(check) } : {};
}

/** Waits until every replica has applied what its leader had applied when the check began. */
function catchUp({ context, driver, targets }: RecoveryCheck): Promise<OutageReport | undefined> {
  const { test, recorder } = context;
  return waitForAppliedTargets(context, targets, async () => {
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

/**
 * Kills all nodes under load, when acknowledged writes are most likely to be unsaved, and starts
 * them again. Keys are read before the restart, which could repair diverged replicas, and after it
 * before any write, which could trigger a lazy recovery.
 */
async function restartAllNodes({
  context,
  driver,
}: RecoveryCheck): Promise<Partial<RecoveryState>> {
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
      minMs: Math.max(restartLoadMs, plan.quietMs ?? 0),
      // The result is awaited below.
      onSuccess: () => void startKilling().catch(() => undefined),
    });
  } finally {
    await killing;
  }
  const isFailing =
    (plan.operations === undefined && load.failing.length > 0) || load.failingNodes.length > 0;
  // A restart would hide that the workload does not succeed.
  if (killing === undefined && (isFailing || earlyStop.signal.aborted)) return { resumed: load };
  const notRecovered = (await startKilling()) ?? (await recoverWithRestarts(context));
  if (notRecovered !== null) {
    const advice = 'if it is not designed for that, set `fullRestart: false` in its definition';
    const why = `the cluster did not recover from a restart of all nodes (${advice}): ${notRecovered}`;
    return { restarted: true, notRecovered: why };
  }
  await readKeysOnEveryNode(context, { stage: 'readback', retry: true });
  return { restarted: true, ...(plan.quietMs !== undefined && { quiet: load.steady }) };
}

/**
 * Restarts the replicas of a system that no longer serves clients. They hold no state, and the final
 * reads can then check what they did to it before they got stuck. The run cannot become valid.
 */
async function restartStuckReplicas(
  { context }: RecoveryCheck,
  { resumed }: RecoveryState,
): Promise<Partial<RecoveryState>> {
  const { test, meter, earlyStop } = context;
  if (resumed === undefined || resumed.failing.length === 0) return {};
  const nodes = listFaultableRoles(test.plan).flatMap((role) =>
    role.kind === 'replicas' ? role.nodes : [],
  );
  if (nodes.length === 0 || test.plan.fullRestart !== true || earlyStop.signal.aborted) return {};
  meter.say('restarting the replicas, which no longer serve clients');
  await createRestart(context, { nodes }).run();
  await recoverWithRestarts(context);
  return {};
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
