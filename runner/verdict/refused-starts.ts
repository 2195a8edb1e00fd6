/* Tells a node that refused to start while the cluster was disturbed from one that cannot recover. */
import type { FaultWindow } from '../faults/fault-windows.ts';
import type { Circumstances } from '../findings/observation.ts';
import { type IncarnationSpan, hasStarted } from './incarnation-spans.ts';

export interface RefusedStarts {
  /** Processes that exited at their start during a fault, or during the retries that followed. */
  readonly refused: ReadonlySet<IncarnationSpan>;
  /** Those of them that started after the last fault was healed, of nodes that never came back. */
  readonly final: ReadonlySet<IncarnationSpan>;
}

/** Finds the refused starts among the processes of all nodes, which are in order for each node. */
export function findRefusedStarts(
  incarnations: readonly IncarnationSpan[],
  context: Circumstances,
): RefusedStarts {
  const refused = new Set<IncarnationSpan>();
  const final = new Set<IncarnationSpan>();
  const healedNs = Math.max(0, ...context.windows.map(({ healNs, beginNs }) => healNs ?? beginNs));
  for (const own of Map.groupBy(incarnations, ({ node }) => node).values()) {
    let streak: IncarnationSpan[] = [];
    for (const incarnation of own) {
      if (hasStarted(incarnation)) streak = [];
      else if (incarnation.exit === undefined || incarnation.startNs <= 0) continue;
      else if (mustStart(incarnation, context)) continue;
      else if (streak.length > 0 || wasDisturbed(incarnation, incarnations, context)) {
        streak.push(incarnation);
        refused.add(incarnation);
      }
    }
    for (const incarnation of streak) if (incarnation.startNs > healedNs) final.add(incarnation);
  }
  return { refused, final };
}

/** Whether the process started under a fault that the system declares it survives. */
function mustStart(incarnation: IncarnationSpan, { system, windows }: Circumstances): boolean {
  return windows.some(
    (window) =>
      system.traits.mustSurvive.includes(window.fault) &&
      window.targets.includes(incarnation.node) &&
      overlaps(window, incarnation),
  );
}

/** Whether a peer was down or still starting, or a fault was active other than the node's own restart. */
function wasDisturbed(
  incarnation: IncarnationSpan,
  all: readonly IncarnationSpan[],
  { windows, nemeses }: Circumstances,
): boolean {
  const { node, startNs, endNs } = incarnation;
  const serving = all.filter(
    (other) => (other.respondedNs ?? Infinity) <= startNs && other.endNs >= endNs,
  );
  const servingNodes = new Set([node, ...serving.map((other) => other.node)]);
  if (all.some((other) => !servingNodes.has(other.node))) return true;

  const stops = all.filter((other) => other.node === node && other.exit === undefined);
  const isOwnRestart = (window: FaultWindow): boolean => {
    const { cutsLinks = false, impairsLinks = false } = nemeses.get(window.fault)?.requires ?? {};
    if (cutsLinks || impairsLinks || window.targets.some((target) => target !== node)) return false;
    return stops.some((stop) => stop.endNs >= window.beginNs && stop.endNs <= startNs);
  };
  return windows.some((window) => overlaps(window, incarnation) && !isOwnRestart(window));
}

function overlaps(window: FaultWindow, { startNs, endNs }: IncarnationSpan): boolean {
  return window.activeNs !== undefined && window.beginNs <= endNs && window.endNs >= startNs;
}
