import { type Cluster, hasQuiescence } from '../../core/cluster/cluster.ts';
import type { StatusSample } from '../../core/faults/nemesis.ts';
import { findLeader } from '../observer.ts';
import { mayLoseNodes } from './readiness.ts';
import type { Test } from '../test.ts';
import type { RunContext } from '../run-context.ts';
import { type PhaseOutcome, finishPhase, unfinished } from './outcomes.ts';
import { waitForStep } from './wait.ts';
import { getNodeKind } from '../../core/cluster/world-traits.ts';

/**
 * Replicas may take this long without progress. The time begins again whenever the total lag
 * reaches a new low.
 */
const restDeadlineMs = 20_000;
const pollIntervalMs = 50;
/**
 * The background faults end this long after the main phase. If they went on, a correct system whose
 * links keep losing heartbeats could be blamed for an outage.
 */
const calmAfterMs = 5000;

/**
 * Stops the seed's background loss, reordering and stalls early in the recovery period. A protocol
 * guarantees progress only once messages arrive in time (Dwork, Lynch and Stockmeyer 1988).
 */
export function stabilizeNetwork({ clock }: Test, cluster: Cluster): void {
  if (hasQuiescence(cluster)) clock.after(calmAfterMs, () => cluster.calm());
}

/**
 * In the simulator, waits until all members have applied what the leader has committed, and then
 * compares their states. The phase fails with the nodes that lag at the deadline.
 */
export async function waitForReplicas(context: RunContext): Promise<PhaseOutcome> {
  const { test, cluster, observer, earlyStop } = context;
  if (earlyStop.violated()) return unfinished;
  if (!hasQuiescence(cluster) || getNodeKind(test.plan) !== 'protocol') return finishPhase(null);
  // A node with a damaged disk may never catch up.
  const needsAll = !mayLoseNodes(context);
  let minLag = Infinity;
  const behind = await waitForStep(context, {
    async findMissing({ deadline }) {
      const statusSample = await observer.look();
      const lagging = listLaggingMembers(statusSample);
      if (lagging.length === 0 || !needsAll) return null;
      // With one entry per message, a long log takes a long time.
      const lag = measureLag(statusSample);
      if (lag < minLag) deadline.renew();
      minLag = Math.min(minLag, lag);
      return lagging;
    },
    pause: pollIntervalMs,
    timeoutMs: restDeadlineMs,
  });
  if (behind !== null) {
    return finishPhase(
      `${restDeadlineMs / 1000} s after the last operation replicas had not caught up: ${behind.join('; ')}`,
    );
  }
  cluster.atRest();
  return finishPhase(null);
}

/** Counts the entries that all nodes together have yet to apply. */
function measureLag(statusSample: StatusSample): number {
  const { statuses } = statusSample;
  const committed = statuses[findLeader(statusSample) ?? '']?.commitIndex ?? Infinity;
  const lags = Object.values(statuses).map((each) =>
    Math.abs(committed - (each?.appliedIndex ?? 0)),
  );
  return lags.reduce((sum, lag) => sum + lag, 0);
}

/** Describes each member that lags. Other nodes may lag indefinitely. */
function listLaggingMembers(statusSample: StatusSample): string[] {
  const { statuses } = statusSample;
  // Without a leader there is no common log.
  if (Object.values(statuses).some((status) => status?.role === 'equal')) return [];
  const leader = statuses[findLeader(statusSample) ?? ''];
  if (leader === undefined || leader === null) return ['there is no leader'];
  const members = new Set(leader.members ?? Object.keys(statuses));
  return Object.entries(statuses).flatMap(([id, status]) => {
    if (!members.has(id) || status?.appliedIndex === leader.commitIndex) return [];
    return [`${id} has applied ${status?.appliedIndex ?? 'nothing'} of ${leader.commitIndex}`];
  });
}
