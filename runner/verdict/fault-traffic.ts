// Counts what clients saw during each fault, and while none was active. It keeps no operation.
import type { NodeId } from '../../core/cluster/node-id.ts';
import { withoutLateResponse } from '../../core/history/event.ts';
import type { History } from '../../core/history/history.ts';
import { readOperations } from '../../core/history/read-history.ts';
import { isError } from '../../core/history/reason.ts';
import { createLatencies } from '../../core/math/latencies.ts';
import { type FaultWindow, covers } from '../faults/fault-windows.ts';

/** The operations that were sent to one node, and ended in some period. */
export interface NodeTraffic extends Record<'operations' | 'errors' | 'slow' | 'stalled', number> {
  readonly node: NodeId | undefined;
}

export interface FaultTraffic {
  readonly all: NodeTraffic[];
  /** Without the operations that an overlapping fault may have affected. */
  readonly own: NodeTraffic[];
}

export interface Traffic {
  /** While no fault was active. Followers may reject every operation, so the nodes are told apart. */
  readonly normal: readonly NodeTraffic[];
  during(window: FaultWindow): FaultTraffic;
}

/** An operation is slow if it takes this many times the normal 99th percentile. */
const slowFactor = 3;
/** An operation this slow was held up by a cut, and not by a busy machine. */
const minStallNs = 0.5e9;

/** Reads the history twice, if it has faults: what is slow depends on all operations without one. */
export function measureTraffic(
  history: History,
  windows: readonly FaultWindow[],
  isSimulated: boolean,
): Traffic {
  const findCovering = createWindowFinder(windows);
  const read = (): Iterable<Completion> =>
    windows.length === 0 ? [] : readCompletions(history, isSimulated);

  const normal: NodeTraffic[] = [];
  const latencies = createLatencies();
  for (const completion of read()) {
    if (findCovering(completion.timeNs).length > 0) continue;
    count(normal, completion, Infinity);
    if (completion.isOk) latencies.record(completion.latencyNs);
  }
  const p99Ns = latencies.count === 0 ? Infinity : latencies.percentileMs(99) * 1e6;

  const byWindow = new Map<FaultWindow, FaultTraffic & { readonly others: readonly FaultWindow[] }>(
    windows.map((window) => [
      window,
      { all: [], own: [], others: isSimulated ? [] : listOverlapping(window, windows) },
    ]),
  );
  for (const completion of read()) {
    for (const window of findCovering(completion.timeNs)) {
      const { all = [], own = [], others = [] } = byWindow.get(window) ?? {};
      count(all, completion, slowFactor * p99Ns);
      if (!others.some((other) => mayAffect(other, completion)))
        count(own, completion, slowFactor * p99Ns);
    }
  }
  return { normal, during: (window) => byWindow.get(window) ?? { all: [], own: [] } };
}

export function sumTraffic(
  nodes: readonly NodeTraffic[],
  field: Exclude<keyof NodeTraffic, 'node'>,
): number {
  return nodes.reduce((sum, each) => sum + each[field], 0);
}

/** Returns the faults of other kinds that were active at some time during this one. */
export function listOverlapping(window: FaultWindow, all: readonly FaultWindow[]): FaultWindow[] {
  return all.filter(
    (other) =>
      other.fault !== window.fault &&
      other.activeNs !== undefined &&
      other.beginNs <= window.endNs &&
      other.endNs >= window.beginNs,
  );
}

interface Completion {
  readonly timeNs: number;
  readonly latencyNs: number;
  readonly isOk: boolean;
  readonly isError: boolean;
  readonly node: NodeId | undefined;
}

/** On a real machine, a backlog that grows by itself must not pass for the effect of a fault. */
function* readCompletions(history: History, includesDelay: boolean): Generator<Completion> {
  for (const { invoke, complete } of readOperations(history)) {
    if (complete === undefined) continue;
    const seen = withoutLateResponse(complete);
    const { timeNs, phase } = seen;
    const latencyNs = timeNs - ((includesDelay ? invoke.dueNs : undefined) ?? invoke.timeNs);
    yield { timeNs, latencyNs, isOk: phase === 'ok', isError: isError(seen), node: invoke.node };
  }
}

function count(nodes: NodeTraffic[], completion: Completion, slowNs: number): void {
  const { node, latencyNs } = completion;
  let own = nodes.find((each) => each.node === node);
  if (own === undefined) {
    own = { node, operations: 0, errors: 0, slow: 0, stalled: 0 };
    nodes.push(own);
  }
  own.operations++;
  if (completion.isError) own.errors++;
  if (latencyNs > slowNs) own.slow++;
  if (latencyNs > Math.max(slowNs, minStallNs)) own.stalled++;
}

/** A node may need longer to recover than its fault's window lasts. */
function mayAffect(
  { beginNs, endNs, targets }: FaultWindow,
  { timeNs, latencyNs, node = '' }: Completion,
): boolean {
  return timeNs >= beginNs && (timeNs - latencyNs <= endNs || targets.includes(node));
}

/** A long run has thousands of faults, but consecutive operations meet only those of the same second. */
function createWindowFinder(windows: readonly FaultWindow[]): (timeNs: number) => FaultWindow[] {
  let fromNs = Infinity;
  let near: readonly FaultWindow[] = [];
  return (timeNs) => {
    if (timeNs < fromNs || timeNs > fromNs + 1e9) {
      fromNs = timeNs;
      near = windows.filter(({ beginNs, endNs }) => beginNs <= timeNs + 1e9 && endNs >= timeNs);
    }
    return near.filter((window) => covers(window, timeNs));
  };
}
