import type { Cluster } from '../../core/cluster/cluster.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import { worldTraits, getNodeKind } from '../../core/cluster/world-traits.ts';
import { signatures } from '../../core/verdict/signatures.ts';
import { verifyHealing } from '../faults/healing.ts';
import { type Recovery, checkRecovery, readBack } from './recovery.ts';
import { detectSplitBrain } from './split-brain.ts';
import { recoverWithRestarts } from '../faults/restarts.ts';
import { type RunContext, getCircumstances } from '../run-context.ts';
import type { MainPhase } from './main-phase.ts';
import { RecoveryWait } from './outages/long-wait.ts';
import { type OutageReport, observeOutages, observeProtocolOutage } from './outages/report.ts';
import { readWithStoppedNodes } from './outages/rolling-stop.ts';
import { listFailure, finishPhase, unfinished } from './outcomes.ts';
import type { ObservedOutage } from '../findings/observation.ts';
import { createRecoveryTimer } from './outages/recovery-timer.ts';
import { confirmStandstill, type StandstillContext } from '../standstill/confirm.ts';
import { isRunViolated } from '../live-check.ts';
import type { LongestRecovery } from '../../core/verdict/waiver.ts';
import { findExemptionToStayDown } from '../findings/judge.ts';
import { mayStopNodes, storesData } from './stored-data.ts';
import { examineFailover } from './outages/isolated-leader.ts';

/** The state of the cluster after the faults. */
export interface Aftermath extends Recovery {
  /** How the healed cluster, or a part of it, did not serve or catch up. */
  readonly outages?: readonly ObservedOutage[];
  /** Present if the run had faults, and the cluster has recovered from them. */
  readonly longestRecovery?: LongestRecovery | undefined;
  /** What the probes of the healed links found. */
  readonly facts: Cluster['facts'];
  /** Present if several nodes kept leading after all faults were healed. */
  readonly splitBrain?: Verdict | undefined;
}

/**
 * Verifies that the faults are gone, waits for the nodes, and checks that they serve again. If a
 * violation ended the main phase, it only reads the keys back.
 */
export async function recoverFromFaults(
  run: StandstillContext,
  main: MainPhase,
): Promise<Aftermath> {
  const { test, workers, earlyStop } = run;
  const { driver, mainEndNs, unhealed, isDecided } = main;
  const isWorthWaiting = !isDecided && unhealed === null;
  const standstill = isWorthWaiting ? await confirmStandstill(run, main) : {};
  if (standstill.outages !== undefined) return skipRecovery(run, standstill.outages);
  const recoveryTimer = isWorthWaiting ? createRecoveryTimer(run) : undefined;
  using longWait = isWorthWaiting ? new RecoveryWait({ ...run, recoveryTimer }) : undefined;
  const context = { ...run, longWait, recoveryTimer };
  const isHealed = (): boolean => unhealed === null && earlyStop.explainLostControl() === null;
  const healing = await verifyHealingIfPossible(context, unhealed);
  const notRecovered = await waitUntilHealthy(context, unhealed);
  await workers.awaitLateResponses(earlyStop.signal);
  const facts = { ...healing, ...(isHealed() && (await describeStoredData(context))) };
  if (isDecided) return { ...(await readBack(context, notRecovered)), facts };
  const resumed = test.plan.operations && standstill.resumed;
  const recovery = await checkRecovery(context, { driver, mainEndNs, notRecovered, resumed });
  if (!isHealed() || earlyStop.violated()) return { ...recovery, facts };
  const splitBrain =
    recovery.phases.healing.status === 'failed' ? await detectSplitBrain(context) : undefined;
  if (splitBrain !== undefined) return { ...recovery, facts, splitBrain };
  const isProtocol = getNodeKind(test.plan) === 'protocol';
  const found = isProtocol ? recovery.notServing : await findOutage(context, recovery);
  const outages = isProtocol ? observeProtocolOutage(found) : await observeOutages(context, found);
  const late = recoveryTimer?.listExceeded(found?.scope) ?? [];
  const hasRecovered = found === undefined && recovery.phases.resume.status === 'passed';
  const longestRecovery =
    hasRecovered && test.plan.faults.length > 0 ? recoveryTimer?.getLongest() : undefined;
  const exemption = findExemptionToStayDown(getCircumstances(context));
  if (exemption !== undefined) run.waivers.add('allNodesReturn', exemption);
  return { ...recovery, facts, outages: [...outages, ...late], longestRecovery };
}

/** A cluster that has stopped serving by itself has nothing to recover from, and cannot be read. */
async function skipRecovery(
  run: RunContext,
  outages: readonly ObservedOutage[],
): Promise<Aftermath> {
  const { plan, workload } = run.test;
  // Without the final reads, an element that is only late would count as lost.
  const isEventual = workload.guarantee?.(plan).mayHoldLater !== undefined;
  const isPremature = isEventual && !(await isRunViolated(run));
  return {
    phases: {
      healing: finishPhase(null),
      resume: finishPhase(signatures.clusterStandstill),
      finalReads: unfinished,
    },
    settling: isPremature ? { outcome: 'interrupted', afterMs: 0, polls: 0 } : undefined,
    facts: {},
    outages,
  };
}

/** Returns the first way in which the cluster failed to serve, and looks further if there was none. */
async function findOutage(
  context: RunContext,
  { phases, notServing }: Recovery,
): Promise<OutageReport | undefined> {
  const [summary] = [phases.healing, phases.finalReads].flatMap(listFailure);
  if (summary !== undefined && notServing?.scope !== 'cluster')
    return { scope: 'cluster', summary };
  if (notServing !== undefined || phases.resume.status !== 'passed') return notServing;
  return (await examineFailover(context)) ?? readWithStoppedNodes(context);
}

/** If a restart loses data, this fact tells a store in memory from one that saves too late. */
async function describeStoredData(context: RunContext): Promise<Cluster['facts']> {
  const restarts = mayStopNodes(context) || context.test.plan.fullRestart === true;
  return restarts && !(await storesData(context.cluster)) ? { storesNoData: true } : {};
}

async function verifyHealingIfPossible(
  { test, cluster, start, earlyStop }: Pick<RunContext, 'test' | 'cluster' | 'start' | 'earlyStop'>,
  unhealed: string | null,
): Promise<Cluster['facts']> {
  const { world, faults } = test.plan;
  if (!worldTraits[world].canProbeLinks || faults.length === 0 || unhealed !== null) return {};
  return verifyHealing(cluster, { plan: test.plan, nemeses: start.nemeses }).catch(
    (error: unknown) => {
      if (earlyStop.explainLostControl() === null) throw error;
      return {};
    },
  );
}

/**
 * Resolves with why the cluster did not become ready, or with null. After a violation it does not
 * wait.
 */
async function waitUntilHealthy(
  context: RunContext,
  unhealed: string | null,
): Promise<string | null> {
  const { earlyStop } = context;
  if (earlyStop.violated()) return null;
  return unhealed ?? earlyStop.explainLostControl() ?? recoverWithRestarts(context);
}
