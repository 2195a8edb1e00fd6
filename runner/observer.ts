import type { Clock } from '../core/time/clock.ts';
import type { Cluster, Node } from '../core/cluster/cluster.ts';
import type { StatusSample } from '../core/faults/nemesis.ts';
import type { NodeId } from '../core/cluster/node-id.ts';
import type { ShardStatus } from '../core/cluster/node-status.ts';
import type { NodeStatus, System } from '../core/system/system.ts';
import { isSharded, listShardSeries, splitByShard } from './shards.ts';
import type { ReportLog } from './leader-reports/report-log.ts';

/** Polls the status of the nodes: which one leads, in which term, and which respond. */
export interface Observer extends AsyncDisposable {
  /** All samples so far. One is added only if a role, term, leader or availability changed. */
  readonly statusSamples: readonly StatusSample[];
  /** Whether a node that does not respond may be a standby that the system did not declare. */
  readonly presumesStandbys?: boolean;
  /** Receives every response, if the system's reports are evidence. */
  readonly reports?: ReportLog | undefined;
  /** Returns the leaders in the latest sample: at most one, unless the cluster has shards. */
  leaders(): readonly NodeId[];
  /** Counts the shards on which these nodes have reported so far. */
  countShards(nodes: readonly NodeId[]): number;
  /**
   * Returns the voting members as the leader knows them; undefined if membership is fixed or there
   * is no leader.
   */
  members(): readonly NodeId[] | undefined;
  /** Returns the error of a node's last failed status request. */
  readonly silence: (node: NodeId) => unknown;
  /** Takes a sample immediately. */
  look(): Promise<StatusSample>;
  /** Asks one node outside the samples. Its report is evidence like any other. */
  readonly ask: (node: Node) => Promise<NodeStatus>;
  /** Takes no samples of its own for this long. */
  restFor(durationMs: number): void;
}

export interface ObserverOptions extends Pick<Observer, 'presumesStandbys' | 'reports'> {
  readonly cluster: Cluster;
  readonly system: System;
  readonly clock: Clock;
  /** The run's clock. */
  readonly nowNs: () => number;
  readonly intervalMs: number;
  /** Called with each new sample. It must not throw. */
  readonly onSample?: ((statusSample: StatusSample) => void) | undefined;
}

const ignore = (): void => undefined;

/** Starts polling the status of the nodes. */
export function observe(options: ObserverOptions): Observer {
  const { cluster, system, clock, nowNs, intervalMs, reports } = options;
  const statusSamples: StatusSample[] = [];
  let isEnded = false;
  let restsUntilNs = -Infinity;
  let wake = (): void => undefined;
  let latest: StatusSample | undefined;

  const shardsByNode = new Map<NodeId, readonly string[]>();
  const silences = new Map<NodeId, unknown>();
  const ask = (node: Node): Promise<NodeStatus> => {
    // A late response must not be credited to the node's next process.
    const start = node.getStart?.();
    const askedNs = nowNs();
    const asking = system.driver.inspect(node);
    if (reports !== undefined) {
      const add = (status: NodeStatus | null): void =>
        reports.add({ node: node.id, status, askedNs, answeredNs: nowNs(), start });
      asking.then(add, () => add(null));
    }
    if (start !== undefined) asking.then(() => start.recordResponse(), ignore);
    return asking;
  };
  const query = (node: Node): Promise<NodeStatus | null> =>
    ask(node).catch((error: unknown) => {
      silences.set(node.id, error);
      return null;
    });
  const look = async (): Promise<StatusSample> => {
    const answers = await Promise.all(cluster.nodes.map(query));
    const statuses: Record<NodeId, NodeStatus | null> = {};
    for (const [at, { id }] of cluster.nodes.entries()) statuses[id] = answers[at] ?? null;
    const statusSample = { timeNs: nowNs(), statuses };
    if (latest === undefined || hasChanged(statusSample, latest)) {
      for (const status of answers) {
        if (status?.shards !== undefined) shardsByNode.set(status.id, Object.keys(status.shards));
      }
      const kept = snapshot(statusSample);
      statusSamples.push(kept);
      options.onSample?.(kept);
    }
    latest = statusSample;
    return statusSample;
  };

  const rest = (): Promise<void> =>
    new Promise((resolve) => {
      const cancel = clock.after(Math.max(intervalMs, (restsUntilNs - nowNs()) / 1e6), resolve);
      wake = () => {
        cancel();
        resolve();
      };
    });
  // A function, because the signal may abort during an `await`.
  const isRunning = (): boolean => !isEnded;
  const watch = async (): Promise<void> => {
    while (isRunning()) {
      await look();
      if (isRunning()) await rest();
    }
  };
  const watching = watch();

  return {
    statusSamples,
    reports,
    presumesStandbys: options.presumesStandbys ?? false,
    leaders: () => (latest === undefined ? [] : listLeaders(latest)),
    countShards: (nodes) => new Set(nodes.flatMap((node) => shardsByNode.get(node) ?? [])).size,
    members: () => (latest === undefined ? undefined : findMembers(latest)),
    silence: (node) => silences.get(node),
    look,
    ask,
    restFor(durationMs) {
      restsUntilNs = nowNs() + durationMs * 1e6;
    },
    async [Symbol.asyncDispose]() {
      isEnded = true;
      wake();
      await watching;
    },
  };
}

/** Copies a sample. A simulated node may compute its counters only when they are read. */
function snapshot({ timeNs, statuses }: StatusSample): StatusSample {
  const entries = Object.entries(statuses);
  const copies = entries.map(([id, status]): [NodeId, NodeStatus | null] => {
    if (status?.counters === undefined) return [id, status];
    return [id, { ...status, counters: status.counters }];
  });
  return { timeNs, statuses: Object.fromEntries(copies) };
}

/** Returns the leader of every shard that has one. A node that leads several is listed once. */
export function listLeaders(statusSample: StatusSample): readonly NodeId[] {
  const shards = [...splitByShard(statusSample).values()];
  return [...new Set(shards.flatMap((shard) => findLeader(shard) ?? []))];
}

/**
 * Returns the leader of the highest term, because a deposed leader may still claim to lead. Split
 * the sample of a sharded cluster first.
 */
export function findLeader(statusSample: StatusSample): NodeId | undefined {
  let found: NodeStatus | undefined;
  for (const status of Object.values(statusSample.statuses)) {
    if (status?.role !== 'leader') continue;
    if (found === undefined || status.term > found.term) found = status;
  }
  return found?.id;
}

/** Counts the elections that were won after that of the first observed leader, in all shards. */
export function countElections(statusSamples: readonly StatusSample[]): number {
  return listShardSeries(statusSamples).reduce(
    (sum, series) => sum + countShardElections(series),
    0,
  );
}

function countShardElections(statusSamples: readonly StatusSample[]): number {
  const won = statusSamples.flatMap((statusSample) => {
    const leader = findLeader(statusSample);
    return leader === undefined ? [] : `${statusSample.statuses[leader]?.term ?? 0} ${leader}`;
  });
  return Math.max(0, new Set(won).size - 1);
}

/**
 * Returns the voting members as the leader knows them; undefined if membership is fixed or there is
 * no leader.
 */
export function findMembers(statusSample: StatusSample): readonly NodeId[] | undefined {
  const leader = findLeader(statusSample);
  return leader === undefined ? undefined : statusSample.statuses[leader]?.members;
}

/**
 * Whether every node responds and, if the system has leaders, all members follow the same one in
 * each shard.
 */
export function isSettled(statusSample: StatusSample): boolean {
  const reported = Object.values(statusSample.statuses);
  if (isSharded(statusSample)) {
    const isUp = (status: NodeStatus | null): boolean =>
      status !== null && status.role !== 'candidate' && status.obstacle === undefined;
    return reported.every(isUp) && [...splitByShard(statusSample).values()].every(isSettled);
  }
  const serves = (status: NodeStatus | null): boolean => status?.role === 'equal';
  // If no leader is reported, some nodes may serve clients while others redirect them.
  if (reported.some(serves))
    return reported.every((status) => serves(status) || status?.role === 'other');
  const leader = findLeader(statusSample);
  const members = findMembers(statusSample);
  // Some nodes report only that they are not the leader.
  const isInPlace = (status: NodeStatus | null): boolean =>
    status !== null &&
    (status.leader === leader || status.role === 'other' || members?.includes(status.id) === false);
  return leader !== undefined && Object.values(statusSample.statuses).every(isInPlace);
}

/** Whether the nodes that respond are a majority and follow the same leader. */
export function isSettledByMajority({ timeNs, statuses }: StatusSample): boolean {
  const all = Object.entries(statuses);
  const answering = all.filter(([, status]) => status !== null);
  const isMajority = 2 * answering.length > all.length;
  return isMajority && isSettled({ timeNs, statuses: Object.fromEntries(answering) });
}

function hasChanged({ statuses }: StatusSample, { statuses: before }: StatusSample): boolean {
  for (const id in statuses) if (differs(statuses[id] ?? null, before[id] ?? null)) return true;
  return false;
}

function differs(one: NodeStatus | null, other: NodeStatus | null): boolean {
  if (one === null || other === null) return one !== other;
  if (differsInRole(one, other)) return true;
  if (one.shards !== other.shards && differsInShards(one, other)) return true;
  return one.members !== other.members && String(one.members) !== String(other.members);
}

function differsInRole(one: ShardStatus, other: ShardStatus | undefined): boolean {
  return one.role !== other?.role || one.term !== other.term || one.leader !== other.leader;
}

function differsInShards(
  { shards = {} }: NodeStatus,
  { shards: others = {} }: NodeStatus,
): boolean {
  const own = Object.entries(shards);
  return (
    own.length !== Object.keys(others).length ||
    own.some(([name, shard]) => differsInRole(shard, others[name]))
  );
}
