import { isFaultEvent } from '../../core/history/event.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { TimeRange } from '../../core/run/run.ts';
import { settleAll } from '../../core/concurrent/settle-all.ts';
import { blocksPeers } from '../../core/faults/fault-evidence.ts';
import { listReads } from '../clients/operation-kinds.ts';
import { getVisibilityOptions } from '../clients/visible-updates.ts';
import type { WorkSource } from '../clients/workers.ts';
import { type WorkloadDriver, createWorkloadDriver } from '../clients/workload-driver.ts';
import { createFaultLoop } from '../faults/fault-loop.ts';
import { findClientLeader, followLeader } from '../faults/follow-leader.ts';
import { areLinksUsed, idleLinks } from '../faults/link-use.ts';
import type { FaultLoopOptions } from '../faults/loop-options.ts';
import { Pace } from '../faults/pace.ts';
import { UpdatesInFlight } from '../faults/updates-in-flight.ts';
import { watchForViolation } from '../live-check.ts';
import { listExitedByDesign } from '../monitor.ts';
import { type RunContext, getCircumstances } from '../run-context.ts';
import { judge } from '../findings/judge.ts';
import type { ObservedOutage } from '../findings/observation.ts';
import { findStalledQuorum } from './outages/stalled-quorum.ts';
import { getRestartTimeoutMs, getNodeKind } from '../../core/cluster/world-traits.ts';
import { addEchoReads, createFreshReads, createRunControl } from './run-control.ts';
import { hasQuiescence } from '../../core/cluster/cluster.ts';
import { StandstillWatch, type WatchContext } from '../standstill/watch.ts';
import { getRecoveryPolicy } from '../recovery-policy.ts';
import { type MemoryWatch, watchMemory } from '../memory-watch.ts';

export interface MainPhase {
  /** When the main phase ended, in nanoseconds of the run's clock. */
  readonly mainEndNs: number;
  /** Operations of an open loop that were due but never sent. */
  readonly unissued: number;
  /** When a fault or a check held clients back. */
  readonly holds: readonly TimeRange[];
  /**
   * A fault that the cluster itself had to heal, and did not although no other fault was active.
   */
  readonly unhealed: string | null;
  /** Set if a fault waited in vain for the system to serve. */
  readonly stall: string | undefined;
  readonly driver: WorkloadDriver;
  /** Set if a majority did not serve after the last handover, although dtest waited with the cut in place. */
  readonly stalledQuorum: ObservedOutage | undefined;
  /** Whether a violation ended the phase. */
  readonly isDecided: boolean;
  /** Set if the phase ended early because the heap was filling up. It says so. */
  readonly outOfMemory: string | undefined;
  /** Knows whether the cluster has stopped serving before any fault. */
  readonly standstills: StandstillWatch;
}

/**
 * Runs the workload under faults until the time, the operation limit, a violation, a full heap or the
 * user ends it, then heals the faults.
 */
export async function runMainPhase(context: WatchContext): Promise<MainPhase> {
  const { test, recorder, observer, meter, earlyStop, listener } = context;
  const { plan } = test;
  const formerLeader = findClientLeader(plan);
  if (formerLeader !== undefined) await moveClients(context, formerLeader);
  const ended = new AbortController();
  const trackers = createTrackers(context);
  const run = createRunControl(context, ended.signal);
  const standstills = new StandstillWatch(context);
  const faults = createFaultLoop({
    ...getFaultLoopOptions(context),
    ...trackers,
    run,
    signal: ended.signal,
    isAtStandstill: () => standstills.find() !== undefined,
  });
  const driver = createWorkloadDriver(context, faults, run?.clients);
  const source = driver.main;
  const stop = (): void => {
    source.stop();
    ended.abort();
  };
  earlyStop.signal.addEventListener('abort', stop, { once: true });
  if (earlyStop.signal.aborted) stop();
  meter.enter('running', { recorder, observer, faults });
  void warnOfIdleLinks(context, ended.signal).catch(() => undefined);
  // The final pass over the nodes meets the same errors, and reports them.
  void standstills.run(ended.signal, stop).catch(() => undefined);
  let isDecided = false;
  const pauses = watchForViolation(context, ended.signal, () => {
    // Without its final operations, a queue would seem to have lost every element.
    const needsFinalPhase = test.workload.finalGenerator !== undefined;
    if (plan.failFast === true && !needsFinalPhase && getNodeKind(plan) === 'real') {
      earlyStop.onViolation();
      return;
    }
    isDecided = true;
    listener.onNote?.('found a violation; healing and reading back (--full-run would continue)');
    stop();
  });
  const injecting = faults.run();
  // A fault that cannot be healed ends the run: nothing after it could be checked.
  injecting.catch(stop);
  const heal = async (): Promise<string | null> => {
    stop();
    earlyStop.signal.removeEventListener('abort', stop);
    stabilizeNetwork(context);
    meter.enter('healing', { recorder, observer, faults });
    // Faults cannot be healed in a cluster that is out of control.
    await Promise.allSettled([injecting]);
    return earlyStop.explainLostControl() ?? injecting;
  };
  const memory = watchMemory(context, stop);
  const tracked = trackOperations(source, trackers, memory);
  const gated = run?.clients.wrap(tracked) ?? tracked;
  const isHeld = (): boolean => run?.clients.holds.at(-1)?.toMs === Infinity;
  const { working, reading } = sendOperations(
    context,
    gated,
    () => faults.isPartitioned() && !isHeld(),
  );
  const worked = working.then(() => {
    run?.progress.endWorkload();
    // Listed operations may be answered sooner than those of the record.
    return plan.operations ? faults.exactFaultsBegun.then(recorder.nowNs) : recorder.nowNs();
  });
  const examined = worked.then(() => findStalledQuorum(context, run?.progress, ended.signal));
  const [mainEndNs, stalledQuorum, unhealed] = await settleAll([
    worked,
    examined,
    examined.then(heal, heal),
    reading,
  ]);
  // A second long wait, after healing, could not change the verdict.
  if (stalledQuorum !== undefined)
    isDecided ||= judge(stalledQuorum.seen, getCircumstances(context)).status === 'violation';
  const dueNs = Math.min(mainEndNs, plan.timeMs * 1e6);
  const unissued = plan.rate > 0 && plan.ops === 0 ? source.overdue(dueNs) : 0;
  const stall = trackers?.pace.stall;
  const holds = [...(run?.clients.holds ?? []), ...pauses].sort((a, b) => a.fromMs - b.fromMs);
  const ending = { mainEndNs, unissued, holds, unhealed, isDecided, outOfMemory: memory.note };
  return { ...ending, stall, stalledQuorum, driver, standstills };
}

/** Starts the workers, with the reads that dtest adds. The last fresh read may end after the workers. */
function sendOperations(
  context: RunContext,
  source: WorkSource,
  needsFreshReads: () => boolean,
): Readonly<Record<'working' | 'reading', Promise<void>>> {
  const echoed = addEchoReads(context, source);
  const fresh = createFreshReads(context, echoed, needsFreshReads);
  const working = context.workers.work(fresh ?? echoed, context.recorder);
  return { working, reading: fresh?.run(working) ?? Promise.resolve() };
}

export function getFaultLoopOptions(context: RunContext): Omit<FaultLoopOptions, 'signal'> {
  const { test, cluster, observer, recorder, listener, start, logSampler } = context;
  return {
    faults: test.plan.faults,
    nodeKind: getNodeKind(test.plan),
    nemeses: start.nemeses,
    cluster,
    observer,
    clock: test.clock,
    recorder,
    interruption: listener.signal,
    reads: test.workload.reads,
    traits: test.system.traits,
    logSampler,
    admitAct: test.world.time?.admitAct,
    listExited: () => listExitedByDesign(context),
  };
}

/** The clients of the former leader must be on the same side of a fault as before. */
async function moveClients(
  { test, observer, workers }: RunContext,
  formerLeader: NodeId,
): Promise<void> {
  await observer.look();
  await workers.move(followLeader(formerLeader, observer.leaders(), test.plan));
}

/**
 * Stops the seed's background loss, reordering and stalls early in the recovery period. A protocol
 * guarantees progress only once messages arrive in time (Dwork, Lynch and Stockmeyer 1988).
 */
function stabilizeNetwork({ test, cluster }: RunContext): void {
  const { calmAfterMs } = getRecoveryPolicy(test);
  if (hasQuiescence(cluster)) test.clock.after(calmAfterMs, () => cluster.calm());
}

/** Reports each operation to the trackers, which use it to time faults, and to the watch of the memory. */
function trackOperations(
  source: WorkSource,
  trackers: ReturnType<typeof createTrackers>,
  memory: MemoryWatch,
): WorkSource {
  const update: WorkSource['update'] = (event) => {
    source.update(event);
    if (isFaultEvent(event)) return;
    trackers?.pace.add(event);
    trackers?.updates.add(event);
    memory.countEvent();
  };
  return { take: (worker) => source.take(worker), update };
}

/** Schedules and replays keep their times and targets. So does the simulator, which is never slow. */
function createTrackers({
  test,
  start,
  recorder: { nowNs },
}: RunContext): { readonly pace: Pace; readonly updates: UpdatesInFlight } | undefined {
  const { plan, clock, system, workload } = test;
  const isExplicit = (plan.nemesisFile ?? plan.nemesisSchedule ?? plan.operations) !== undefined;
  if (isExplicit || getNodeKind(plan) !== 'real' || plan.faults.length === 0) return undefined;
  const reads = listReads(workload.reads);
  return {
    pace: new Pace({
      nowNs,
      reads,
      visibility: getVisibilityOptions(plan, workload, start),
      deadlineMs: Math.max(
        getRestartTimeoutMs(plan.world, system.traits),
        getRecoveryPolicy(test).minProgressWaitMs,
      ),
    }),
    updates: new UpdatesInFlight({ clock, nowNs, reads }),
  };
}

/** Warns before the first partition if there is nothing to cut, so that the user need not wait for UNKNOWN. */
async function warnOfIdleLinks(
  { test: { plan, clock, nemeses }, cluster: { network }, listener }: RunContext,
  signal: AbortSignal,
): Promise<void> {
  // Idle links are normal on shared storage.
  if (plan.roles?.some((role) => role.hasStandbys) === true) return;
  const first = plan.faults.find(({ kind }) => blocksPeers(nemeses, kind));
  if (first === undefined || network.carried === undefined) return;
  await clock.sleep(first.atMs / 2, signal);
  if (!signal.aborted && !(await areLinksUsed(network))) listener.onNote?.(idleLinks);
}
