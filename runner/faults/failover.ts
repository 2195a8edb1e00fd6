import type { Clock } from '../../core/time/clock.ts';
import { type HistoryEvent, isFaultEvent } from '../../core/history/event.ts';
import type { StatusSample } from '../../core/faults/nemesis.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { Role } from '../../core/system/roles.ts';
import type { SystemTraits } from '../../core/system/system.ts';
import { isUpdate, listReads } from '../clients/operation-kinds.ts';
import { type Observer, findLeader } from '../observer.ts';
import type { Recorder } from '../recorder.ts';
import { splitByShard } from '../shards.ts';

export interface FailoverContext {
  readonly observer: Observer;
  readonly clock: Clock;
  readonly recorder: Recorder;
  readonly signal: AbortSignal;
  /** The workload's read-only operations, if they are not called `read`. */
  readonly reads?: readonly string[] | undefined;
  readonly traits: SystemTraits;
}

/** The nodes that may be the one that accepts writes, the most likely first. */
export interface Writers {
  readonly candidates: readonly NodeId[];
  /** The nodes name their leader, so there is no need to guess. */
  readonly isLeader: boolean;
}

/** Another node has acknowledged a write that began after the isolation, or leads if clients only read. */
export interface Takeover {
  readonly to: NodeId;
  readonly afterMs: number;
}

const pollMs = 100;
/** Older writes say nothing more about who accepts them now, and may not be in memory. */
const maxRankedEvents = 100_000;
/** If no node leads or acknowledges a write in this time, all nodes are candidates. */
const maxWaitForWritesNs = 5e9;

/**
 * Finds the node that accepts writes: the leader if the nodes name one, otherwise by observation. If
 * followers forward writes, every node acknowledges them, and the leader does so fastest.
 */
export async function findWriters(
  nodes: readonly NodeId[],
  context: FailoverContext,
): Promise<Writers> {
  const { observer, clock, recorder, signal } = context;
  const endNs = clock.nowNs() + maxWaitForWritesNs;
  for (;;) {
    const leader = observer.leaders().find((node) => nodes.includes(node));
    if (leader !== undefined) return { candidates: [leader], isLeader: true };
    const recent = recorder.since(Math.max(0, recorder.countEvents() - maxRankedEvents));
    const candidates = rankWriters(recent, nodes, context);
    if (candidates.length > 0) return { candidates, isLeader: false };
    if (signal.aborted || clock.nowNs() > endNs) return { candidates: nodes, isLeader: false };
    await clock.sleep(pollMs, signal);
  }
}

/** Lists those of the nodes that acknowledged writes among these events, the fastest first. */
export function rankWriters(
  events: readonly HistoryEvent[],
  nodes: readonly NodeId[],
  context: FailoverContext,
): NodeId[] {
  const writes = areWritersHidden(context) ? [] : createWriteCollector(context)(events);
  const located = writes.flatMap(({ node, latencyNs }) =>
    node !== undefined && nodes.includes(node) ? { node, latencyNs } : [],
  );
  return [...Map.groupBy(located, ({ node }) => node)]
    .map(([node, own]) => ({ node, latencyNs: median(own.map((write) => write.latencyNs)) }))
    .sort((one, other) => one.latencyNs - other.latencyNs)
    .map(({ node }) => node);
}

/**
 * Whether the history cannot show which node applied a write, because the client or another role
 * chose that node.
 */
export function areWritersHidden({ traits }: Pick<FailoverContext, 'traits'>): boolean {
  const isHidden = ({ kind, hasClients }: Role): boolean => kind === 'quorum' && !hasClients;
  return traits.asksAllNodes || traits.roles?.some(isHidden) === true;
}

interface IsolatedNode {
  readonly node: NodeId;
  readonly isLeader: boolean;
  readonly nodes: readonly NodeId[];
  /** The last status sample before the isolation. */
  readonly before: StatusSample | undefined;
}

/** Waits until another node takes over from the isolated one. Resolves with null at `endNs`. */
export async function waitForTakeover(
  isolated: IsolatedNode,
  endNs: number,
  context: FailoverContext,
): Promise<Takeover | null> {
  const { observer, clock, recorder, signal } = context;
  const startNs = recorder.nowNs();
  const collect = createWriteCollector(context);
  let index = recorder.countEvents();
  let write: Write | undefined;
  const reads = listReads(context.reads);
  const hasUpdate = (events: Iterable<HistoryEvent>): boolean =>
    Iterator.from(events).some((event) => !isFaultEvent(event) && isUpdate(event, reads));
  // In a workload that only reads, as in an election, no write can confirm the successor.
  let needsWrite = !isolated.isLeader || hasUpdate(recorder.history().events());
  while (!signal.aborted && recorder.nowNs() < endNs) {
    await clock.sleep(pollMs, signal);
    const events = recorder.since(index);
    index += events.length;
    write ??= collect(events).find(
      ({ node }) => node === undefined || (node !== isolated.node && isolated.nodes.includes(node)),
    );
    needsWrite ||= hasUpdate(events);
    if (write === undefined && needsWrite) continue;
    if (!isolated.isLeader && write?.node !== undefined) {
      return { to: write.node, afterMs: (write.timeNs - startNs) / 1e6 };
    }
    // A driver may send a write to the old leader although its client is bound to another node.
    const successor = findSuccessor(isolated, observer.statusSamples.at(-1));
    if (successor !== undefined)
      return { to: successor, afterMs: (recorder.nowNs() - startNs) / 1e6 };
  }
  return null;
}

/** Finds another node that claims to lead a shard that the isolated node led. */
function findSuccessor(
  { node, before }: IsolatedNode,
  latest: StatusSample | undefined,
): NodeId | undefined {
  if (before === undefined || latest === undefined) return undefined;
  const shards = splitByShard(latest);
  const all = [...splitByShard(before)];
  // The leader may have changed since that sample.
  const led = all.filter(([, shard]) => findLeader(shard) === node);
  return (led.length > 0 ? led : all)
    .flatMap(([name]) => Object.values(shards.get(name)?.statuses ?? {}))
    .find((status) => status?.role === 'leader' && status.id !== node)?.id;
}

interface Write {
  /** The node that acknowledged it, unless the client chose the node. */
  readonly node: NodeId | undefined;
  readonly timeNs: number;
  readonly latencyNs: number;
}

/** Returns a function that finds acknowledged writes in consecutive parts of a history. */
function createWriteCollector(
  context: FailoverContext,
): (events: readonly HistoryEvent[]) => readonly Write[] {
  const reads = listReads(context.reads);
  const invokedNs = new Map<number, number>();
  return (events) =>
    events.flatMap((event) => {
      if (isFaultEvent(event)) return [];
      const { process, phase, timeNs } = event;
      if (phase === 'invoke') invokedNs.set(process, timeNs);
      const startNs = invokedNs.get(process);
      const node = event.raw?.answeredBy ?? event.node;
      if (phase !== 'ok' || startNs === undefined) return [];
      return isUpdate(event, reads) ? { node, timeNs, latencyNs: timeNs - startNs } : [];
    });
}

function median(values: readonly number[]): number {
  return values.toSorted((one, other) => one - other)[values.length >> 1] ?? 0;
}
