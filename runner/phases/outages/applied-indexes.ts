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
import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { StatusSample } from '../../../core/faults/nemesis.ts';
import { findLeader, listLeaders } from '../../observer.ts';
import { type RunContext, getCircumstances } from '../../run-context.ts';
import { splitByShard } from '../../shards.ts';
import { getRecoveryTimeoutMs, getNodeKind } from '../../../core/cluster/world-traits.ts';
import { mayLoseNodes } from '../readiness.ts';
import type { RunFinding } from '../../../core/verdict/finding.ts';
import { judge } from '../../findings/judge.ts';
import { waitForStep } from '../wait.ts';
import type { OutageReport } from './report.ts';
import { readWithoutOneOf } from './rolling-stop.ts';

/** By shard, the index that its leader had applied at some moment. */
export type AppliedTargets = ReadonlyMap<string, number>;

interface Lag {
  readonly node: NodeId;
  readonly description: string;
}

const cause = 'a replica did not catch up after all faults were healed';
const pollIntervalMs = 250;
/**
 * Clients write again after this many polls (5 s). Sooner writes would hide a replica that cannot
 * catch up by itself, and later ones would prolong the runs of systems that replicate only with the
 * next write.
 */
const pollsPerUpdate = 20;

/** Notes how far the leaders are now. Empty if the nodes report no applied indexes. */
export async function readAppliedTargets({
  observer,
}: Pick<RunContext, 'observer'>): Promise<AppliedTargets> {
  const targets = new Map<string, number>();
  if (observer.reports?.hasIndexes !== true) return targets;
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
  const { test, observer, earlyStop, longWait } = context;
  if (targets.size === 0) return undefined;
  let idleLag: string | undefined;
  let withoutFollower: OutageReport | undefined;
  let isLate = false;
  const lag = await waitForStep(context, {
    async findMissing({ count, deadline }) {
      const sample = await observer.look();
      const behind = listLagging(sample, targets);
      if (behind.length === 0) return null;
      const found = behind.map(({ description }) => description).join('; ');
      if (count === pollsPerUpdate && test.plan.operations === undefined) {
        idleLag = found;
        withoutFollower = await readWithoutOneOf(context, listCurrentFollowers(sample, behind));
      }
      isLate = deadline.hasPassed();
      return withoutFollower === undefined ? found : null;
    },
    async pause({ count }) {
      if (isLate || count % pollsPerUpdate === 0) await sendUpdates();
      await test.clock.sleep(pollIntervalMs);
    },
    timeoutMs: getRecoveryTimeoutMs(test.plan.world, test.system.traits),
    retryMs: mayLoseNodes(context) ? undefined : 0,
    signal: earlyStop.signal,
  });
  if (withoutFollower !== undefined) {
    const summary = `replicas had not caught up (${idleLag}), and ${withoutFollower.summary}`;
    return { ...withoutFollower, cause, summary };
  }
  if (lag !== null) {
    const seconds = Math.round((longWait?.elapsedMs ?? 0) / 1000);
    const summary = `${seconds} s after all faults were healed, replicas had not caught up (${lag})`;
    return { scope: 'node', cause, summary };
  }
  // A real replica may only have been slow.
  if (idleLag !== undefined && getNodeKind(test.plan) === 'program')
    longWait?.findings.push(reportIdleLag(context, idleLag));
  return undefined;
}

function reportIdleLag(context: RunContext, lag: string): RunFinding {
  const seen = {
    kind: 'outage',
    scope: 'node',
    isLasting: false,
    hasEndedWithUpdates: true,
  } as const;
  return {
    kind: 'outage',
    cause: 'a replica did not catch up while the healed cluster was idle',
    summary: `a replica still lagged after the healed cluster had been idle for ${(pollsPerUpdate * pollIntervalMs) / 1000} s (${lag})`,
    ...judge(seen, getCircumstances(context)),
  };
}

function listCurrentFollowers(sample: StatusSample, behind: readonly Lag[]): NodeId[] {
  const others = [...listLeaders(sample), ...behind.map(({ node }) => node)];
  return Object.keys(sample.statuses).filter((node) => !others.includes(node));
}

function listLagging(sample: StatusSample, targets: AppliedTargets): Lag[] {
  return [...splitByShard(sample)].flatMap(([name, shard]) => {
    const target = targets.get(name) ?? 0;
    const members = shard.statuses[findLeader(shard) ?? '']?.members;
    const where = name === '' ? '' : ` in ${JSON.stringify(name)}`;
    return Object.entries(shard.statuses).flatMap(([node, status]) => {
      // A witness applies nothing, and a silent node is an outage of another kind.
      const index = status?.appliedIndex ?? Infinity;
      if (index >= target || members?.includes(node) === false) return [];
      return { node, description: `${node} has applied ${index} of ${target}${where}` };
    });
  });
}
