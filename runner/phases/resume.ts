import type { HistoryEvent, OpName } from '../../core/history/event.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { TimeRange } from '../../core/run/run.ts';
import { chooseActiveWorkers, drainBacklog } from './drain-backlog.ts';
import { findLeader } from '../observer.ts';
import type { RunContext } from '../run-context.ts';
import type { WorkSource } from '../clients/workers.ts';
import type { ResumeStage, WorkloadDriver } from '../clients/workload-driver.ts';
import { mayLoseNodes } from './readiness.ts';
import { observeStandbyRoles } from '../standbys.ts';
import { type FailingNode, NodeService } from './node-service.ts';
import { getNodeKind, recoveryStepMs } from '../../core/cluster/world-traits.ts';
import { type Attempt, waitForStep } from './wait.ts';
import { Tally, persistentAfterNs, type FailingOperation } from './operation-tally.ts';

export interface ResumeOptions {
  readonly stage: ResumeStage;
  /** Only operations that were invoked at or after this time count. */
  readonly sinceNs: number;
  /** The workload runs at least this long. Default: 0. */
  readonly minMs?: number;
  /** Default: that of a step of the recovery check. */
  readonly timeoutMs?: number;
  /** Keeps the workload going for as long as it returns true. */
  readonly isPending?: () => boolean;
  /** Called when every kind has succeeded, while other operations are still in flight. */
  readonly onSuccess?: () => void;
}

export interface ResumeResult {
  readonly succeeded: readonly OpName[];
  readonly failing: readonly FailingOperation[];
  /** The nodes that no longer serve, for longer than an election can explain. */
  readonly failingNodes: readonly FailingNode[];
  /** Whether every node and kind of operation that succeeded earlier succeeded again. */
  readonly isComplete: boolean;
  /** When the workload ran for its `minMs`, if the cluster served it at once. */
  readonly steady?: TimeRange | undefined;
  /** How long the cluster was given. */
  readonly allowedMs: number;
  /** Whether that included the whole of the long wait. */
  readonly isWaitOver: boolean;
}

/** After this long, workers move to other nodes if there are not enough for all. */
const turnMs = 2000;
/**
 * If operations still fail after this long, the workload itself may be the cause. Clients that
 * retry faster than the cluster commits can keep a correct system from ever responding in time
 * (drain-backlog.ts).
 */
const overloadedAfterNs = 6e9;

/**
 * Continues the workload until every kind of operation that succeeded earlier succeeds again (a
 * mismatch counts) and every node serves again, the deadline passes or the run is aborted.
 * A replay does not stop on success.
 */
export async function resumeWorkload(
  context: RunContext,
  driver: WorkloadDriver,
  options: ResumeOptions,
): Promise<ResumeResult> {
  const { stage: name, sinceNs, minMs = 0, timeoutMs = recoveryStepMs, onSuccess } = options;
  const { test, recorder, workers, earlyStop } = context;
  const { tally, service } = countHistory(context, sinceNs);
  const startNs = recorder.nowNs();
  let endNs = startNs;
  // A replay sends all of its operations, since a later one may reproduce the failure.
  const isReplay = test.plan.operations !== undefined;
  // A generator need not use every node, so one turn must do for those that it does not ask.
  let isFirstTurn = true;
  const areNodesBack = (): boolean =>
    (isFirstTurn ? service.listPending() : service.listFailing()).length === 0 &&
    options.isPending?.() !== true;
  const isDone = (): boolean =>
    !isReplay && tally.isComplete() && areNodesBack() && recorder.nowNs() >= startNs + minMs * 1e6;

  let overloadedTurns = 0;
  let steady: TimeRange | undefined;
  const runTurn = async ({ deadline, isLook = false }: Attempt): Promise<'pending' | null> => {
    const turnStartNs = recorder.nowNs();
    endNs = turnStartNs + deadline.leftNs;
    const lengthMs = isFirstTurn ? Math.max(turnMs, 2 * minMs) : turnMs;
    const source = driver.resume(name, Math.min(endNs, turnStartNs + lengthMs * 1e6));
    let hasSent = false as boolean;
    const update = (event: HistoryEvent): void => {
      source.update(event);
      tally.add(event);
      service.add(event);
      hasSent = true;
      if (isDone() && isFirstTurn) steady ??= { fromMs: startNs / 1e6, toMs: event.timeNs / 1e6 };
      if (isDone()) onSuccess?.();
      if (isDone() || earlyStop.signal.aborted) source.stop();
    };
    const isActive = chooseActiveWorkers(context, overloadedTurns);
    const take: WorkSource['take'] = (worker) =>
      isActive(worker) ? source.take(worker) : Promise.resolve(null);
    await workers.work({ take, update }, recorder, name);
    isFirstTurn = false;
    addToLimit(context, { tally, service }, startNs);
    if (isReplay || isDone()) return null;
    if (isLook) return 'pending';
    // A custom generator may have ended, or have left the phase that had some kind of operation.
    const isFailing =
      tally.result(workers.nodes).failing.length > 0 || (hasSent && !areNodesBack());
    if (test.workload.hasCustomGenerator === true && !isFailing) return null;
    await workers.extendTimeout();
    await workers.rotate();
    // A source ends early if its next operation falls due after the turn.
    await test.clock.sleep(Math.max(0, turnMs - (recorder.nowNs() - turnStartNs) / 1e6));
    if (!tally.isComplete() && recorder.nowNs() - startNs >= overloadedAfterNs) {
      deadline.postpone(await drainBacklog(context));
      overloadedTurns++;
    }
    return isDone() ? null : 'pending';
  };
  if (!isDone() && !earlyStop.signal.aborted) {
    // One turn for each group of nodes, and one to replace the connections that have died meanwhile.
    const retryMs = (1 + Math.ceil(workers.nodes.length / test.plan.concurrency)) * turnMs;
    await waitForStep(context, {
      findMissing: runTurn,
      timeoutMs,
      retryMs,
      isCheap: true,
      signal: earlyStop.signal,
    });
  }
  await workers.awaitLateResponses(earlyStop.signal);
  const failingNodes = service.listFailing();
  const sample = context.observer.statusSamples.at(-1);
  return {
    ...tally.result(workers.nodes, sample && findLeader(sample)),
    failingNodes: failingNodes.filter(({ forMs }) => forMs * 1e6 >= persistentAfterNs),
    isComplete: tally.isComplete() && failingNodes.length === 0,
    allowedMs: (Math.max(endNs, isReplay ? recorder.nowNs() : 0) - startNs) / 1e6,
    steady,
    isWaitOver: context.longWait?.isOver === true,
  };
}

interface Counts {
  readonly tally: Tally;
  readonly service: NodeService;
}

/** Counts what has succeeded so far, for each kind of operation and for each node. */
function countHistory(context: RunContext, sinceNs: number): Counts {
  const { test, recorder, observer } = context;
  const tally = new Tally(sinceNs, test.workload.setup ?? []);
  const service = new NodeService(listNodesThatMustServe(context), () =>
    observer.statusSamples.at(-1),
  );
  for (const event of recorder.history().events()) {
    tally.add(event);
    service.add(event);
  }
  return { tally, service };
}

/** A turn goes on after a failure, so only the operations themselves tell how long an outage lasted. */
function addToLimit(
  { test, recorder, workers, recoveryTimer }: RunContext,
  { tally, service }: Counts,
  startNs: number,
): void {
  if (recoveryTimer === undefined) return;
  for (const { op, untilNs } of tally.listOutages(workers.nodes))
    recoveryTimer.add({ scope: 'cluster', what: `no ${op} succeeded` }, startNs, untilNs);
  for (const { node, forMs } of service.listFailing()) {
    // The node may have recovered while its last request was waiting for the timeout.
    const untilNs = Math.min(recorder.nowNs(), startNs + forMs * 1e6) - test.plan.timeoutMs * 1e6;
    recoveryTimer.add({ scope: 'node', what: `${node} did not serve` }, startNs, untilNs);
  }
}

/** A simulated protocol has final checks instead. */
function listNodesThatMustServe(context: RunContext): readonly NodeId[] {
  const { test, cluster, observer, workers } = context;
  if (getNodeKind(test.plan) === 'protocol' || mayLoseNodes(context)) return [];
  const roles = observeStandbyRoles({ cluster, observer, traits: test.system.traits });
  return workers.nodes.filter((node) => !roles.some(({ nodes }) => nodes.includes(node)));
}
