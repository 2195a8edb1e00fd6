// Experiments on a simulated program without clients, whose results decide the timing of its runs.
import type { NodeId } from '../core/cluster/node-id.ts';
import type { Link, Node } from '../core/cluster/cluster.ts';
import type { StatusSample } from '../core/faults/nemesis.ts';
import type { MeasuredFailover } from '../core/run/run.ts';
import { countMinority, listRoles } from '../core/system/roles.ts';
import { type Observer, findLeader, isSettled, observe } from './observer.ts';
import type { ClusterContext } from './run-context.ts';
import { splitByShard } from './shards.ts';
import { isSimulatedProgram } from '../core/simulation/programs.ts';

export const maxWaitMs = 30_000;
const minPollMs = 20;
const elections = 5;
/** ZooKeeper, a small program for a JVM, restarts with about 4,400 requests and in over a CPU second. */
const costlyStartRequests = 4000;

interface Experiment extends ClusterContext {
  readonly observer: Observer;
}

/** At most one of the fields is present. */
export interface Elections {
  /** The median time from the isolation of a leader to its successor. */
  readonly electionMs?: number;
  readonly measuredFailover?: MeasuredFailover;
}

/** Isolates one leader after another. If the first is not replaced, tries whether a killed one is. */
export async function measureElections(context: ClusterContext): Promise<Elections> {
  await using observer = createObserver(context);
  const { cluster } = context;
  const experiment = { ...context, observer };
  const timesMs: number[] = [];
  context.meter.say('measuring elections');
  while (timesMs.length < elections) {
    const leader = await waitForSettledLeader(experiment);
    if (leader === undefined) break;
    await cluster.network.apply({ cut: listLinksOf(leader, cluster.nodes) });
    const timeMs = await timeSuccession(experiment, leader);
    await cluster.network.apply({ cut: [] });
    if (timeMs === undefined && timesMs.length === 0)
      return { measuredFailover: { outcome: await killLeader(experiment) } };
    if (timeMs === undefined) break;
    timesMs.push(timeMs);
  }
  const medianMs = timesMs.sort((one, other) => one - other)[timesMs.length >> 1];
  return medianMs === undefined ? {} : { electionMs: Number(medianMs.toPrecision(2)) };
}

/** A node of a pair cannot tell a cut from a crash of its peer, and rightly takes over only after the crash. */
async function killLeader(experiment: Experiment): Promise<'only-if-killed' | 'none'> {
  const { test, cluster, observer } = experiment;
  // The nodes may still be waiting for connections that the isolation has stalled.
  const leader = (await waitForSettledLeader(experiment)) ?? findFirstLeader(await observer.look());
  const node = cluster.nodes.find(({ id }) => id === leader);
  const role = listRoles(test.plan).find(({ nodes }) => nodes.includes(leader ?? ''));
  if (node === undefined || role === undefined || countMinority(role) === 0) return 'none';
  await node.kill();
  const timeMs = await timeSuccession(experiment, node.id);
  await node.start();
  return timeMs === undefined ? 'none' : 'only-if-killed';
}

/** Resolves with undefined if the cluster does not settle in time. */
async function waitForSettledLeader(experiment: Experiment): Promise<NodeId | undefined> {
  const { observer } = experiment;
  const settledMs = await timeUntil(experiment, async () => isSettled(await observer.look()));
  const leader = findFirstLeader(await observer.look());
  return settledMs === undefined ? undefined : leader;
}

function timeSuccession(experiment: Experiment, leader: NodeId): Promise<number | undefined> {
  return timeUntil(
    experiment,
    async () => findFirstLeader(await experiment.observer.look(), leader) !== undefined,
  );
}

function findFirstLeader(sample: StatusSample, except = ''): NodeId | undefined {
  const [shard] = splitByShard(sample).values();
  return shard && findLeader({ ...shard, statuses: { ...shard.statuses, [except]: null } });
}

/** Lists the links that isolate a node, in both directions. */
export function listLinksOf(node: NodeId, nodes: readonly Node[]): Link[] {
  return nodes
    .filter(({ id }) => id !== node)
    .flatMap(({ id }) => [
      { from: node, to: id },
      { from: id, to: node },
    ]);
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
  return isSimulatedProgram(node) ? node.countKernelRequests() : 0;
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
