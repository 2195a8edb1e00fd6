// The processes of the nodes, on the run's clock.

import type { Node } from '../../core/cluster/cluster.ts';
import { type Incarnation, type NodeExit, isMonitored } from '../../core/cluster/incarnation.ts';
import { maskData } from '../../core/secrets/mask.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';

/** One process of a node. */
export interface IncarnationSpan extends Pick<
  Incarnation,
  'exit' | 'exitAfterStop' | 'endlessShutdown'
> {
  readonly node: NodeId;
  readonly startNs: number;
  /** When it first responded to a status request. Absent if it never did. */
  readonly respondedNs?: number;
  /** Infinity if it ran until the end. */
  readonly endNs: number;
  readonly childCrashes?: readonly { readonly atNs: number; readonly exit: NodeExit }[];
  readonly gaps?: readonly Gap[];
}

/** Something that a process asked the simulator for in vain. */
export interface Gap {
  readonly what: string;
  /** When this process first met it. */
  readonly atNs: number;
  /** Whether a process of the same node had met it, and the cluster then passed the baseline. */
  readonly isOutlived: boolean;
}

/** A program may open its port, fail to join, and exit. It has started if it survives this long. */
export const minUptimeMs = 1000;

/** Whether a process got past its start. */
export function hasStarted({ respondedNs, endNs, exit }: IncarnationSpan): boolean {
  if (respondedNs === undefined) return false;
  return exit === undefined || endNs - respondedNs > minUptimeMs * 1e6;
}

/** Lists the processes of the monitored nodes. The run's clock starts after the baseline, and reads 0 until then. */
export async function listIncarnationSpans(
  nodes: readonly Node[],
  nowNs: () => number,
): Promise<IncarnationSpan[]> {
  const lists = nodes.filter(isMonitored).map(async (node) => {
    // What is later cut from a log, or has its digits replaced, could no longer be masked.
    const incarnations = maskData(await node.incarnations());
    return toIncarnationSpans(node.id, incarnations, nowNs());
  });
  return (await Promise.all(lists)).flat();
}

function toIncarnationSpans(
  node: NodeId,
  incarnations: readonly Incarnation[],
  nowNs: number,
): IncarnationSpan[] {
  const toNs = (agoMs: number): number => Math.round(nowNs - agoMs * 1e6);
  const outlived = new Set(
    incarnations
      .flatMap(({ gaps = [] }) => gaps)
      .flatMap(({ what, agoMs }) => (nowNs > 0 && toNs(agoMs) <= 0 ? what : [])),
  );
  return incarnations.map(
    ({ startedAgoMs, respondedAgoMs, endedAgoMs, childCrashes, gaps, ...exits }) => ({
      node,
      startNs: toNs(startedAgoMs),
      ...(respondedAgoMs !== undefined && { respondedNs: toNs(respondedAgoMs) }),
      endNs: endedAgoMs === undefined ? Infinity : toNs(endedAgoMs),
      ...exits,
      ...(childCrashes && {
        childCrashes: childCrashes.map(({ agoMs, exit }) => ({ atNs: toNs(agoMs), exit })),
      }),
      ...(gaps && {
        gaps: gaps.map(({ what, agoMs }) => ({
          what,
          atNs: toNs(agoMs),
          isOutlived: outlived.has(what),
        })),
      }),
    }),
  );
}
