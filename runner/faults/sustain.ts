import type { Clock } from '../../core/time/clock.ts';
import type { Node } from '../../core/cluster/cluster.ts';
import { isMonitored } from '../../core/cluster/incarnation.ts';
import type { CompleteNemesis } from '../../core/faults/complete-nemesis.ts';
import type { Fault } from '../../core/faults/nemesis.ts';
import type { Tally } from '../../core/cluster/real-node.ts';
import type { RunControl } from '../../core/faults/run-control.ts';
import { getRestartTimeoutMs } from '../../core/cluster/world-traits.ts';
import { type StandbyContext, sampleWithoutStandbys } from '../standbys.ts';
import { minUptimeMs } from '../verdict/incarnation-spans.ts';

interface SustainContext extends StandbyContext {
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly run?: RunControl | undefined;
}

const pollIntervalMs = 100;

/**
 * Waits for a fault's duration while running its `sustain` action, if it has one, and resolves with
 * that action's effect counters. It waits longer if the action does.
 */
export async function sustainFault(
  { fault, nemesis }: { readonly fault: Fault; readonly nemesis: CompleteNemesis },
  durationMs: number,
  context: SustainContext,
): Promise<Tally | undefined> {
  const { cluster, clock, signal } = context;
  const ended = new AbortController();
  const over = clock.sleep(durationMs, signal).then(() => ended.abort());
  const tally = await nemesis.sustain?.(fault, cluster, {
    clock,
    over,
    run: context.run,
    signal: ended.signal,
    waitUntilReady: (node, early) => waitUntilReady(node, context, early),
  });
  await over;
  return tally;
}

/** Restarts the targets of a fault that exit just after it was healed. */
export async function restartCrashedTargets(
  { targets }: Fault,
  context: SustainContext,
): Promise<void> {
  for (const node of context.cluster.nodes.filter(({ id }) => targets.includes(id))) {
    // If it does not start, the wait for recovery reports that.
    if (!(await waitUntilReady(node, context))) await node.start().catch(() => undefined);
  }
}

/** Lists the nodes whose latest process exited by itself before it had finished starting. */
export async function listFailedStarts(nodes: readonly Node[]): Promise<readonly Node[]> {
  const failed: Node[] = [];
  for (const node of nodes.filter(isMonitored)) {
    if (await node.isRunning()) continue;
    const last = (await node.incarnations()).at(-1);
    if (last?.exit === undefined) continue;
    const { endedAgoMs = 0, respondedAgoMs = endedAgoMs } = last;
    if (respondedAgoMs - endedAgoMs <= minUptimeMs) failed.push(node);
  }
  return failed;
}

async function waitUntilReady(
  node: Node,
  context: SustainContext,
  early?: AbortSignal,
): Promise<boolean> {
  const { cluster, clock, traits } = context;
  const lateNs = clock.nowNs() + getRestartTimeoutMs(cluster.world, traits) * 1e6;
  while (clock.nowNs() < lateNs && early?.aborted !== true && (await node.isRunning())) {
    const status = (await sampleWithoutStandbys(context)).statuses[node.id];
    if (status !== null && status?.obstacle === undefined) return true;
    await clock.sleep(pollIntervalMs);
  }
  return false;
}
