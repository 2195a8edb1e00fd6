// Experiments on a simulated program without clients, whose results decide the timing of its runs.
import type { NodeId } from '../core/cluster/node-id.ts';
import type { Node } from '../core/cluster/cluster.ts';
import { type Observer, findLeader, isSettled, observe } from './observer.ts';
import type { ClusterContext } from './run-context.ts';
import { splitByShard } from './shards.ts';

export const maxWaitMs = 30_000;
const minPollMs = 20;
const elections = 5;
/** ZooKeeper, a small program for a JVM, restarts with about 4,400 requests and in over a CPU second. */
const costlyStartRequests = 4000;

interface Experiment extends ClusterContext {
  readonly observer: Observer;
}

/** Returns the median time from the isolation of a leader to its successor, or undefined if none was seen. */
export async function measureElections(context: ClusterContext): Promise<number | undefined> {
  await using observer = createObserver(context);
  const timesMs: number[] = [];
  context.meter.say('measuring elections');
  while (timesMs.length < elections) {
    const timeMs = await timeElection({ ...context, observer });
    if (timeMs === undefined) break;
    timesMs.push(timeMs);
  }
  const medianMs = timesMs.sort((one, other) => one - other)[timesMs.length >> 1];
  return medianMs && Number(medianMs.toPrecision(2));
}

/** Returns undefined if the cluster does not settle or elect in time. */
async function timeElection(experiment: Experiment): Promise<number | undefined> {
  const { cluster, observer } = experiment;
  const findFirstLeader = async (except = ''): Promise<NodeId | undefined> => {
    const [shard] = splitByShard(await observer.look()).values();
    return shard && findLeader({ ...shard, statuses: { ...shard.statuses, [except]: null } });
  };
  const settledMs = await timeUntil(experiment, async () => isSettled(await observer.look()));
  const leader = await findFirstLeader();
  if (settledMs === undefined || leader === undefined) return undefined;
  const cut = cluster.nodes.flatMap(({ id }) =>
    id === leader
      ? []
      : [
          { from: leader, to: id },
          { from: id, to: leader },
        ],
  );
  await cluster.network.apply({ cut });
  const timeMs = await timeUntil(
    experiment,
    async () => (await findFirstLeader(leader)) !== undefined,
  );
  await cluster.network.apply({ cut: [] });
  return timeMs;
}

/** Returns the node whose start has cost the most, if that was much. Unlike CPU time, requests repeat exactly. */
export function findCostlyStart(nodes: readonly Node[]): Node | undefined {
  const [busiest] = nodes.toSorted((one, other) => countRequests(other) - countRequests(one));
  return busiest && countRequests(busiest) >= costlyStartRequests ? busiest : undefined;
}

/** Whether a restart is costly too. A first start may also have created a database. */
export async function isRestartCostly(context: ClusterContext, node: Node): Promise<boolean> {
  await using observer = createObserver(context);
  context.meter.say(`measuring a restart of ${node.id}`);
  await node.kill();
  await node.start();
  const isCostly = (): boolean => countRequests(node) >= costlyStartRequests;
  const isOver = async (): Promise<boolean> =>
    isCostly() || !(await node.isRunning()) || isSettled(await observer.look());
  await timeUntil(context, isOver);
  return isCostly();
}

function countRequests(node: Node): number {
  return node.countKernelRequests?.() ?? 0;
}

function createObserver({ cluster, test: { system, clock } }: ClusterContext): Observer {
  return observe({ cluster, system, clock, nowNs: () => clock.nowNs(), intervalMs: maxWaitMs });
}

/** Returns the time until a condition holds, to within a tenth, or undefined if it does not. */
async function timeUntil(
  { test: { clock }, earlyStop: { signal } }: ClusterContext,
  isDone: () => Promise<boolean>,
): Promise<number | undefined> {
  const startNs = clock.nowNs();
  const getElapsedMs = (): number => (clock.nowNs() - startNs) / 1e6;
  while (getElapsedMs() < maxWaitMs && !signal.aborted) {
    await clock.sleep(Math.max(minPollMs, getElapsedMs() / 10), signal);
    if (await isDone()) return getElapsedMs();
  }
  return undefined;
}
