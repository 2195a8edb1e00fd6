import type { Cluster } from '../../core/cluster/cluster.ts';
import { assertRunning } from '../../core/cluster/incarnation.ts';
import { messageOf } from '../../core/message-of.ts';
import type { StatusSample } from '../../core/faults/nemesis.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { NodeStatus } from '../../core/cluster/node-status.ts';
import { defaultStartTimeoutMs, getRestartTimeoutMs } from '../../core/cluster/world-traits.ts';
import { type Observer, isSettled, isSettledByMajority, observe } from '../observer.ts';
import { findExcuseToStayDown } from '../findings/judge.ts';
import { type RunContext, getCircumstances } from '../run-context.ts';
import {
  adviceOnStandbys,
  observeStandbyRoles,
  omitStandbys,
  sampleWithoutStandbys,
} from '../standbys.ts';
import { isSharded } from '../shards.ts';
import type { Test, RunListener } from '../test.ts';
import { waitForStep, type WaitContext } from './wait.ts';

const pollIntervalMs = 50;
/** In a pair, a node that is not ready this long after the other is presumed to be its standby. */
const standbyAfterNs = 10e9;

/** The nodes run, but did not become ready in time. */
export class NotReady extends Error {}

/** The cluster did not become ready because more than one node kept leading. */
export class SeveralLeaders extends NotReady {}

/** A listener that also learns why the start is not over yet. */
export interface ReadinessListener extends RunListener {
  /** Called after each poll with what is missing, and with the nodes that do not serve yet. */
  readonly onUnready?: (problem: string, nodes: readonly NodeId[]) => void;
  /** Allows undeclared standbys, and is called if there are any. The caller must verify a takeover. */
  readonly onStandbysPresumed?: () => void;
}

const interruptedMessage = 'ended by the user before clients began; there is nothing to check';

/** Awaits a step of the start. If the user has interrupted it, its error says that instead. */
export async function explainInterruption<Result>(
  step: Result,
  { signal }: RunListener,
): Promise<Awaited<Result>> {
  try {
    return await step;
  } catch (error) {
    throw signal?.aborted === true ? new Error(interruptedMessage, { cause: error }) : error;
  }
}

/**
 * Waits after the start until every node responds and all follow one leader. Rejects if a node
 * exits, on interruption, and at the deadline.
 */
export async function waitForReadiness(
  test: Pick<Test, 'system' | 'clock'>,
  cluster: Cluster,
  listener: ReadinessListener,
): Promise<void> {
  await waitUntilSettled(test, cluster, listener);
  if (cluster.endStart !== undefined) await cluster.endStart();
}

async function waitUntilSettled(
  { system, clock }: Pick<Test, 'system' | 'clock'>,
  cluster: Cluster,
  { signal, onUnready, onStandbysPresumed }: ReadinessListener,
): Promise<void> {
  const hasLeader = !system.traits.hasNoLeader;
  const timeoutMs = system.traits.startTimeoutMs ?? defaultStartTimeoutMs;
  const startNs = clock.nowNs();
  const nowNs = (): number => clock.nowNs() - startNs;
  const { traits } = system;
  await using observer = observe({
    cluster,
    system,
    clock,
    nowNs,
    intervalMs: pollIntervalMs,
    presumesStandbys: traits.needsBaseline,
  });
  let primaryReadyNs: number | undefined;
  for (;;) {
    const statusSample = await observer.look();
    if (signal?.aborted === true) throw new Error(interruptedMessage);
    if (isSettled(statusSample)) return;
    const isLate = nowNs() > timeoutMs * 1e6;
    const roles = observeStandbyRoles({ cluster, observer, traits });
    if (roles.length > 0 && isSettled(await omitStandbys(statusSample, roles, cluster))) {
      primaryReadyNs ??= nowNs();
      const presumed = roles.filter(({ hasStandbys }) => hasStandbys !== true);
      const isIdlePair =
        presumed.every(({ nodes }) => nodes.length === 2) &&
        traits.startTimeoutMs === undefined &&
        nowNs() - primaryReadyNs > standbyAfterNs;
      if (presumed.length === 0) return;
      if (onStandbysPresumed !== undefined && (isIdlePair || isLate)) {
        onStandbysPresumed();
        return;
      }
    }
    for (const node of cluster.nodes) {
      if (statusSample.statuses[node.id] === null) await assertRunning(node);
    }
    const wanted =
      hasLeader && reportsRoles(statusSample)
        ? `follow one leader${isSharded(statusSample) ? ' per shard' : ''}`
        : 'be ready';
    const output = describeUnreadyNodes(statusSample, observer, hasLeader);
    onUnready?.(
      `waiting for every node to ${wanted}; ${output}`,
      listUnavailableNodes(statusSample),
    );
    if (isLate) {
      const seconds = timeoutMs / 1000;
      const leaders = Object.values(statusSample.statuses).filter(
        (each) => each?.role === 'leader',
      );
      const Failure = leaders.length > 1 ? SeveralLeaders : NotReady;
      const aboutStandbys = primaryReadyNs === undefined ? '' : `; ${adviceOnStandbys}`;
      const advice = !system.traits.needsBaseline
        ? ''
        : `${aboutStandbys}; if they need longer, set \`startTimeoutMs\` in the system file`;
      throw new Failure(
        `expected every node to ${wanted} within ${seconds} s of the start, got: ${output}${advice}`,
      );
    }
    await clock.sleep(pollIntervalMs);
  }
}

/** Whether a node would have an excuse for staying down, so that the phases go on without it. */
export function mayLoseNodes(context: Pick<RunContext, 'test' | 'recorder' | 'start'>): boolean {
  return findExcuseToStayDown(getCircumstances(context)) !== undefined;
}

/** How long the nodes are polled after each pause of a long wait. */
const retryMs = 1000;

/** What a wait for recovery learns from the code that restarts nodes meanwhile. */
interface Supervision {
  /** Aborts, with the reason, if the cluster will not recover. */
  readonly signal: AbortSignal;
  /** False while a restarted node has been up too briefly to count. */
  readonly isStable: () => boolean;
}

/**
 * Waits until every node responds and all follow one leader. Resolves with null, or with the
 * problem at the deadline. Connections resume only at their next retransmission, so this can take
 * as long as the longest partition.
 */
export async function waitForRecovery(
  context: WaitContext & Pick<RunContext, 'cluster' | 'observer' | 'start'>,
  supervision?: Supervision,
): Promise<string | null> {
  const { test, cluster, recorder, observer } = context;
  const { traits } = test.system;
  const startNs = recorder.nowNs();
  const hasLeader = !traits.hasNoLeader;
  const isBack = mayLoseNodes(context) ? isSettledByMajority : isSettled;
  const last = await waitForStep(context, {
    async findMissing({ deadline }) {
      const sample = await sampleWithoutStandbys({ cluster, observer, traits });
      const isStable = deadline.hasPassed() || supervision?.isStable() !== false;
      return isBack(sample) && isStable ? null : sample;
    },
    toShortfall: (sample) =>
      isBack(sample)
        ? undefined
        : {
            scope: 'cluster',
            what: `the nodes were not all ready: ${formatSample(sample, hasLeader)}`,
          },
    pause: pollIntervalMs,
    timeoutMs: getRestartTimeoutMs(test.plan.world, traits),
    retryMs,
    isCheap: true,
    signal: supervision?.signal,
  });
  if (last === null) return null;
  if (supervision?.signal.aborted === true) return String(supervision.signal.reason);
  const seconds = Math.round((last.timeNs - startNs) / 1e9);
  const missing =
    hasLeader && observer.statusSamples.some(reportsRoles)
      ? 'did not follow one leader'
      : 'were not all ready';
  return `${seconds} s after all faults were healed, the nodes still ${missing} (${formatSample(last, hasLeader)})`;
}

function listUnavailableNodes({ statuses }: StatusSample): readonly NodeId[] {
  return Object.entries(statuses).flatMap(([id, status]) =>
    status === null || status.obstacle !== undefined ? id : [],
  );
}

/** Whether any node reports a role. Many systems have no leader. */
function reportsRoles({ statuses }: StatusSample): boolean {
  return Object.values(statuses).some(
    (status) => status !== null && status.role !== 'equal' && status.obstacle === undefined,
  );
}

/**
 * Formats a sample: `n1: follower, term 2, follows n2; n2: no answer`.
 */
function formatSample({ statuses }: StatusSample, hasLeader: boolean): string {
  const lines = Object.entries(statuses).map(
    ([id, status]) => `${id}: ${status === null ? 'no answer' : formatStatus(status, hasLeader)}`,
  );
  return lines.join('; ');
}

/**
 * Groups the nodes by why they are not ready, as in `n1, n2: GET /health: 503`. An error in the
 * system file affects them all.
 */
function describeUnreadyNodes(
  { statuses }: StatusSample,
  { silence }: Observer,
  hasLeader: boolean,
): string {
  const nodesBy = new Map<string, NodeId[]>();
  for (const [id, status] of Object.entries(statuses)) {
    const output = status === null ? messageOf(silence(id)) : formatStatus(status, hasLeader);
    nodesBy.set(output, [...(nodesBy.get(output) ?? []), id]);
  }
  return [...nodesBy].map(([output, nodes]) => `${nodes.join(', ')}: ${output}`).join('; ');
}

function formatStatus(
  { role, term, leader = 'none', obstacle: problem, shards }: NodeStatus,
  hasLeader: boolean,
): string {
  if (problem !== undefined) return problem;
  if (shards !== undefined) {
    const views = Object.entries(shards).map(
      ([name, shard]) => `${shard.leader ?? 'no known node'} leads ${name}`,
    );
    return views.join(', ') || 'knows no shard';
  }
  if (role === 'equal') return 'ready';
  return hasLeader ? `${role}, term ${term}, follows ${leader}` : 'not ready';
}
