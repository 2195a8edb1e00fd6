// Checks that every replica catches up after healing, by the applied indexes that the nodes report.
//
// Clients cannot see a follower that is stuck for good while the others form a quorum. Each member
// must therefore reach the index that its leader had at one moment after healing. That target is
// fixed, because a correct follower may always be a little behind a leader that keeps writing.
//
// Some followers learn of a commit only with the next entry, so clients must write again before a
// lag counts as an outage. But those writes can also repair a follower that would otherwise stay
// stuck. Before the first of them, a simulated cluster is therefore read without one of its current
// followers, so that its quorum needs the replica that lags.
//
// The states of a protocol's replicas are compared afterwards, so they must all reach the leader's
// current index, and without further writes.
import { hasQuiescence } from '../../core/cluster/cluster.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import { getNodeKind, getRestartTimeoutMs } from '../../core/cluster/world-traits.ts';
import type { StatusSample } from '../../core/faults/nemesis.ts';
import { signatures } from '../../core/verdict/signatures.ts';
import { findLeader, listLeaders } from '../observer.ts';
import type { RunContext } from '../run-context.ts';
import { splitByShard } from '../shards.ts';
import type { OutageReport } from './outages/report.ts';
import { readWithoutOneOf } from './outages/rolling-stop.ts';
import { type PhaseOutcome, finishPhase, unfinished } from './outcomes.ts';
import { mayLoseNodes } from './readiness.ts';
import { type Attempt, type Step, waitForStep } from './wait.ts';
import type { ObservedOutage } from '../findings/observation.ts';
import { listFailoverRoles } from '../../core/system/roles.ts';

/** By shard, the index that its leader had applied at some moment. */
export type AppliedTargets = ReadonlyMap<string, number>;

interface Lag {
  /** Absent if there is no leader to catch up with. */
  readonly node?: NodeId;
  readonly entries: number;
  readonly description: string;
}

interface CatchUp extends Omit<Step<string>, 'findMissing'> {
  readonly listLagging: (sample: StatusSample, attempt: Attempt) => Promise<Lag[]> | Lag[];
}

/** Resolves with a description of the replicas that lag at the deadline, or with null. */
function waitForReplicas(
  context: RunContext,
  { listLagging, ...step }: CatchUp,
): Promise<string | null> {
  let minEntries = Infinity;
  return waitForStep(context, {
    ...step,
    async findMissing(attempt) {
      const lagging = await listLagging(await context.observer.look(), attempt);
      // With one entry per message, a long log takes a long time.
      const entries = lagging.reduce((sum, lag) => sum + lag.entries, 0);
      if (entries < minEntries) attempt.deadline.renew();
      minEntries = Math.min(minEntries, entries);
      return lagging.length === 0 ? null : describeLag(lagging);
    },
  });
}

function describeLag(lagging: readonly Lag[]): string {
  return lagging.map(({ description }) => description).join('; ');
}

const signature = signatures.replicaBehind;
const pollIntervalMs = 250;
/**
 * Clients write again after this many polls (5 s). Sooner writes would hide a replica that cannot
 * catch up by itself, and later ones would prolong the runs of systems that replicate only with the
 * next write.
 */
const pollsPerUpdate = 20;

/** Notes how far the leaders are now. Empty if the nodes report no applied indexes. */
export async function readAppliedTargets({
  test,
  observer,
  waivers,
}: Pick<RunContext, 'test' | 'observer' | 'waivers'>): Promise<AppliedTargets> {
  const targets = new Map<string, number>();
  if (observer.reports?.hasIndexes !== true) {
    const { plan, system } = test;
    // The reports of a bundled database are not read, and its users cannot change that.
    const readsReports = system.driver.reportsLeader === true && observer.reports !== undefined;
    const isReplicated = readsReports && listFailoverRoles(plan).length > 0;
    if (isReplicated && plan.faults.length > 0)
      waivers.add('catchUp', {
        reason: 'the nodes report no applied index',
        remedy: 'let `leader` return it',
      });
    return targets;
  }
  for (const [name, shard] of splitByShard(await observer.look())) {
    const index = shard.statuses[findLeader(shard) ?? '']?.appliedIndex;
    if (index !== undefined) targets.set(name, index);
  }
  return targets;
}

/** Waits until every member has applied that much, and reports those that do not. */
export async function waitForAppliedTargets(
  context: RunContext,
  targets: AppliedTargets,
  sendUpdates: () => Promise<unknown>,
): Promise<OutageReport | undefined> {
  const { test, earlyStop, longWait } = context;
  if (targets.size === 0) return undefined;
  let idleLag: string | undefined;
  let withoutFollower: OutageReport | undefined;
  let isLate = false;
  let hasSentUpdates = false;
  const lag = await waitForReplicas(context, {
    async listLagging(sample, { count, deadline }) {
      const behind = listBehindTargets(sample, targets);
      if (behind.length > 0 && count === pollsPerUpdate && test.plan.operations === undefined) {
        idleLag = describeLag(behind);
        withoutFollower = await readWithoutOneOf(context, listCurrentFollowers(sample, behind));
      }
      isLate = deadline.hasPassed();
      return withoutFollower === undefined ? behind : [];
    },
    toShortfall: (found) => (hasSentUpdates ? { scope: 'node', what: found } : undefined),
    async pause({ count }) {
      if (isLate || count % pollsPerUpdate === 0) {
        await sendUpdates();
        hasSentUpdates = true;
      }
      await test.clock.sleep(pollIntervalMs);
    },
    timeoutMs: getRestartTimeoutMs(test.plan.world, test.system.traits),
    retryMs: mayLoseNodes(context) ? undefined : 0,
    signal: earlyStop.signal,
  });
  if (withoutFollower !== undefined) {
    const summary = `replicas had not caught up (${idleLag}), and ${withoutFollower.summary}`;
    return { ...withoutFollower, signature, summary };
  }
  if (lag !== null) {
    const seconds = Math.round((longWait?.elapsedMs ?? 0) / 1000);
    const summary = `${seconds} s after all faults were healed, replicas had not caught up (${lag})`;
    return { scope: 'node', signature, summary };
  }
  // A real replica may only have been slow.
  if (idleLag !== undefined && getNodeKind(test.plan) === 'program')
    longWait?.outages.push(observeIdleLag(idleLag));
  return undefined;
}

function observeIdleLag(lag: string): ObservedOutage {
  return {
    seen: { kind: 'outage', form: 'idle-lag' },
    signature: signatures.idleReplicaBehind,
    summary: `a replica still lagged after the healed cluster had been idle for ${(pollsPerUpdate * pollIntervalMs) / 1000} s (${lag})`,
  };
}

function listCurrentFollowers(sample: StatusSample, behind: readonly Lag[]): NodeId[] {
  const others = [...listLeaders(sample), ...behind.map(({ node }) => node)];
  return Object.keys(sample.statuses).filter((node) => !others.includes(node));
}

function listBehindTargets(sample: StatusSample, targets: AppliedTargets): Lag[] {
  return [...splitByShard(sample)].flatMap(([name, shard]) => {
    const target = targets.get(name) ?? 0;
    const members = shard.statuses[findLeader(shard) ?? '']?.members;
    const where = name === '' ? '' : ` in ${JSON.stringify(name)}`;
    return Object.entries(shard.statuses).flatMap(([node, status]) => {
      // A witness applies nothing, and a silent node is an outage of another kind.
      const index = status?.appliedIndex ?? Infinity;
      if (index >= target || members?.includes(node) === false) return [];
      const description = `${node} has applied ${index} of ${target}${where}`;
      return { node, entries: target - index, description };
    });
  });
}

/** The replicas of a protocol may take this long without progress. */
const atRest = { timeoutMs: 20_000, pollIntervalMs: 50 };

/**
 * Waits until all members of a simulated protocol have applied what the leader has committed, and
 * then has their states compared. The phase fails with the nodes that lag at the deadline.
 */
export async function compareStates(context: RunContext): Promise<PhaseOutcome> {
  const { test, cluster, earlyStop } = context;
  if (earlyStop.violated()) return unfinished;
  if (!hasQuiescence(cluster) || getNodeKind(test.plan) !== 'protocol') return finishPhase(null);
  // A node with a damaged disk may never catch up.
  const needsAll = !mayLoseNodes(context);
  const lag = await waitForReplicas(context, {
    listLagging: (sample) => (needsAll ? listBehindLeader(sample) : []),
    pause: atRest.pollIntervalMs,
    timeoutMs: atRest.timeoutMs,
  });
  if (lag !== null) {
    return finishPhase(
      `${atRest.timeoutMs / 1000} s after the last operation replicas had not caught up: ${lag}`,
    );
  }
  cluster.atRest();
  return finishPhase(null);
}

/** Lists the members that are not at the leader's index. Other nodes may lag indefinitely. */
function listBehindLeader(sample: StatusSample): Lag[] {
  const { statuses } = sample;
  // Without a leader there is no common log.
  if (Object.values(statuses).some((status) => status?.role === 'equal')) return [];
  const leader = statuses[findLeader(sample) ?? ''];
  if (leader == null) return [{ entries: Infinity, description: 'there is no leader' }];
  const { commitIndex, members = Object.keys(statuses) } = leader;
  return Object.entries(statuses).flatMap(([node, status]) => {
    const index = status?.appliedIndex;
    if (!members.includes(node) || index === commitIndex) return [];
    const description = `${node} has applied ${index ?? 'nothing'} of ${commitIndex}`;
    return { node, entries: Math.abs((commitIndex ?? Infinity) - (index ?? 0)), description };
  });
}
